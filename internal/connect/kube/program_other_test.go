//go:build !unix

package kube

// playProgram: the tests of credential programs are for systems with process groups.
func playProgram(string) int { return 1 }
