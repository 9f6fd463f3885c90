package schema

import (
	"io"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// tempFiles is SQLite's access to files. It keeps temporary ones in the node's directory,
// without a name, and within a limit. What grows needs the admission of the disk's guard.
type tempFiles struct {
	vfs.VFSFilename
	name   string // under which SQLite finds it
	dir    func() (string, error)
	disk   *DiskGuard
	margin int64 // see [DiskGuard.Admit]
	max    int64
	used   atomic.Int64

	// writing is for connections that write. It has a limit of its own, which queries cannot use up.
	writing *tempFiles
}

var tempFilesMade atomic.Uint64

func registerTempFiles(dir func() (string, error), disk Disk, bytesMax int64) *tempFiles {
	guard := &DiskGuard{Disk: disk}
	register := func(margin int64, writing *tempFiles) *tempFiles {
		t := &tempFiles{VFSFilename: vfs.Find("").(vfs.VFSFilename), dir: dir, disk: guard, margin: margin, max: bytesMax, writing: writing}
		t.name = "firn" + strconv.FormatUint(tempFilesMade.Add(1), 10)
		vfs.Register(t.name, t)
		return t
	}
	return register(BuildMarginBytes, register(WriteMarginBytes, nil))
}

func (t *tempFiles) unregister() {
	vfs.Unregister(t.name)
	vfs.Unregister(t.writing.name)
}

func (t *tempFiles) OpenFilename(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	if name.String() != "" {
		return t.openNamed(name, flags)
	}
	dir, err := t.dir()
	if err != nil {
		return nil, flags, err
	}
	f, err := diskfs.NewScratch(dir)
	if err != nil {
		return nil, flags, err
	}
	return &tempFile{Scratch: f, all: t}, flags, nil
}

func (t *tempFiles) openNamed(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	f, opened, err := t.VFSFilename.OpenFilename(name, flags)
	switch onlyReads := t.writing != nil; {
	case err != nil || onlyReads:
	case flags&vfs.OPEN_WAL != 0:
		f, err = newWALFile(f, t.disk)
	case strings.HasSuffix(name.String(), DraftSuffix):
		f = draftFile{f, t.disk}
	case flags&vfs.OPEN_MAIN_DB != 0:
		if file, ok := f.(osFile); ok {
			f = mainFile{file, t.disk}
		}
	}
	return f, opened, err
}

// tempFile belongs to one connection, so it needs no locks, and no syncs.
type tempFile struct {
	*diskfs.Scratch
	all  *tempFiles
	size int64
}

func (f *tempFile) WriteAt(p []byte, offset int64) (int, error) {
	if end := offset + int64(len(p)); end > f.size {
		if err := f.all.disk.Admit(end-f.size, f.all.margin); err != nil {
			return 0, err
		}
		if f.resize(end) > f.all.max {
			return 0, sqlite3.FULL
		}
	}
	return f.all.disk.write(f.File, p, offset)
}

// resize returns the size of all temporary files.
func (f *tempFile) resize(size int64) int64 {
	grown := size - f.size
	f.size = size
	return f.all.used.Add(grown)
}

func (f *tempFile) Truncate(size int64) error {
	if size >= f.size {
		return nil
	}
	f.resize(size)
	return f.File.Truncate(size)
}

func (f *tempFile) Close() error {
	f.resize(0)
	return f.Scratch.Close()
}

func (f *tempFile) Size() (int64, error)                          { return f.Seek(0, io.SeekEnd) }
func (*tempFile) Sync(vfs.SyncFlag) error                         { return nil }
func (*tempFile) Lock(vfs.LockLevel) error                        { return nil }
func (*tempFile) Unlock(vfs.LockLevel) error                      { return nil }
func (*tempFile) CheckReservedLock() (bool, error)                { return false, nil }
func (*tempFile) SectorSize() int                                 { return 0 }
func (*tempFile) DeviceCharacteristics() vfs.DeviceCharacteristic { return 0 }
