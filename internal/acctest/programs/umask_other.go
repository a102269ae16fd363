//go:build !unix

package programs

// resetUmask does nothing, because this platform has no umask.
func resetUmask() {}
