//go:build linux || darwin

package views

import "golang.org/x/sys/unix"

// revoke makes every access to mapped memory a fault. If that fails, SQLite's interrupt remains.
func revoke(memory []byte) { _ = unix.Mprotect(memory, unix.PROT_NONE) }
