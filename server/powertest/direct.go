package powertest

import (
	"hash/crc32"
	"math/rand/v2"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

const sectorBytes = 512

// OpenDirect refuses about a third of the files, so that buffered writes are tested too.
func (d *disk) OpenDirect(name string) (diskfs.DirectFile, error) {
	if crc32.ChecksumIEEE([]byte(name))%3 == 0 {
		return nil, syscall.EINVAL
	}
	f, err := d.OpenReadWrite(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	return directFile{f.(*file)}, nil
}

// directFile makes a synced write in two operations. Between them, only some of its
// sectors are written.
type directFile struct{ *file }

func (f directFile) WriteAt(p []byte, offset int64) (int, error) {
	if (offset|int64(len(p)))%diskfs.BlockBytes != 0 {
		return 0, syscall.EFAULT // not EINVAL, which the log would work around
	}
	dice := rand.New(rand.NewPCG(uint64(offset), uint64(crc32.ChecksumIEEE(p))))
	n, err := f.write("write", p, func(p []byte) (int, error) {
		for at := 0; at < len(p); at += sectorBytes {
			if dice.IntN(2) == 0 {
				continue
			}
			if _, err := f.File.WriteAt(p[at:at+sectorBytes], offset+int64(at)); err != nil {
				return at, err
			}
		}
		return len(p), nil
	})
	if err != nil {
		return n, err
	}
	return n, f.sync(func() error {
		if _, err := f.File.WriteAt(p, offset); err != nil {
			return err
		}
		return f.File.SyncData()
	})
}
