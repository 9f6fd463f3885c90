//go:build !unix

package diskfs

import "io/fs"

// sameFile need not compare anything, because Windows does not replace a file that is open.
func sameFile(_, _ fs.FileInfo) bool { return true }

func fileNumbers(string) (device, inode uint64) { return 0, 0 }
