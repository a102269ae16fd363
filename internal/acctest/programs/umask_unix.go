//go:build unix

package programs

import "syscall"

// resetUmask keeps t.TempDir from being group-writable, which a file store refuses.
func resetUmask() { syscall.Umask(0o022) }
