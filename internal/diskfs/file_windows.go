package diskfs

import (
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/windows"
)

// Open lets the file be renamed or removed while it is read. Package os forbids that for all hard
// links of the file, so no checkpoint could be removed while the store has its tables open.
func (privateFS) Open(name string, _ ...vfs.OpenOption) (vfs.File, error) {
	handle, err := openShared(name)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: name, Err: err}
	}
	return sharedFile{os.NewFile(uintptr(handle), name)}, nil
}

// openShared opens a file or a directory for reading.
func openShared(name string) (windows.Handle, error) {
	path, err := windows.UTF16PtrFromString(name)
	if err != nil {
		return windows.InvalidHandle, err
	}
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
	return windows.CreateFile(path, windows.GENERIC_READ, share, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_BACKUP_SEMANTICS, 0)
}

// sharedFile is a vfs.File. Pebble does not export its own.
type sharedFile struct{ *os.File }

func (sharedFile) Prefetch(_, _ int64) error    { return nil }
func (sharedFile) Preallocate(_, _ int64) error { return nil }
func (f sharedFile) SyncData() error            { return f.Sync() }
func (f sharedFile) SyncTo(int64) (bool, error) { return true, f.Sync() }

func (f sharedFile) Stat() (vfs.FileInfo, error) {
	info, err := f.File.Stat()
	return fileInfo{info}, err
}

type fileInfo struct{ os.FileInfo }

func (fileInfo) DeviceID() vfs.DeviceID { return vfs.DeviceID{} }

// sameFile need not compare anything, because Windows does not replace a file that is open for writing.
func sameFile(_, _ os.FileInfo) bool { return true }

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
