//go:build !unix

package programs

// lock does nothing on this platform, so run the first tests with go test -p 1.
func lock(string) (unlock func(), err error) { return func() {}, nil }
