package diskfs

import (
	"io/fs"

	"golang.org/x/sys/windows"
)

// sameFile need not compare anything, because Windows does not replace a file that is open.
func sameFile(_, _ fs.FileInfo) bool { return true }

// fileNumbers returns zeros if it cannot tell.
func fileNumbers(path string) (device, inode uint64) {
	handle, err := openShared(path)
	if err != nil {
		return 0, 0
	}
	defer windows.CloseHandle(handle)
	var info windows.ByHandleFileInformation
	_ = windows.GetFileInformationByHandle(handle, &info) // an error leaves zeros
	return uint64(info.VolumeSerialNumber), uint64(info.FileIndexHigh)<<32 | uint64(info.FileIndexLow)
}
