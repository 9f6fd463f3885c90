package raftlog

import (
	"bytes"
	"math/rand/v2"
	"syscall"
	"testing"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/diskfs"
)

// sectorFS makes direct writes one sector at a time, in random order.
type sectorFS struct {
	*vfs.MemFS
	rng     *rand.Rand
	between func() error // called after each sector
}

type sectorFile struct {
	vfs.File
	fs *sectorFS
}

func newSectorFS(t *testing.T, between func() error) *sectorFS {
	return &sectorFS{vfs.NewCrashableMem(), rand.New(rand.NewPCG(seeds(t)[0], 6)), between}
}

func (fs *sectorFS) OpenDirect(name string) (diskfs.DirectFile, error) {
	f, err := fs.OpenReadWrite(name, vfs.WriteCategoryUnspecified)
	return sectorFile{f, fs}, err
}

func (f sectorFile) WriteAt(b []byte, at int64) (int, error) {
	const sector = 512
	if (uintptr(at)|uintptr(len(b))|uintptr(unsafe.Pointer(&b[0])))%blockBytes != 0 {
		return 0, syscall.EFAULT
	}
	for _, i := range f.fs.rng.Perm(len(b) / sector) {
		_, _ = f.File.WriteAt(b[i*sector:][:sector], at+int64(i*sector))
		_ = f.Sync()
		if err := f.fs.between(); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

// A torn write does not harm the acknowledged entries that share its first block.
func TestTornDirectWrite(t *testing.T) {
	var crashes []*vfs.MemFS
	fs := newSectorFS(t, nil)
	fs.between = func() error {
		crashes = append(crashes, fs.CrashClone(vfs.CrashCloneCfg{}))
		return nil
	}
	l := open(t, fs)
	for i, size := range []int{10, 700, 3000, 9000, 10, 500} {
		before := contents(t, l)
		crashes = nil
		must(t, l.StoreLog(&raft.Log{Index: uint64(i + 1), Term: 1, Data: noise(size, 1)}))
		if len(crashes) == 0 {
			t.Fatal("the write was not direct")
		}
		for k, left := range crashes {
			if got := contents(t, open(t, left)); got != contents(t, l) && (got != before || k == len(crashes)-1) {
				t.Fatalf("after %d sectors of entry %d the log holds\n%s", k+1, i+1, got)
			}
		}
	}
}

func TestDirectWriteIsRefused(t *testing.T) {
	tries := 0
	fs := newSectorFS(t, func() error { tries++; return syscall.EINVAL })
	l := open(t, fs)
	must(t, l.StoreLogs(entries(1, 2, 1)))
	must(t, l.StoreLogs(entries(3, 4, 1)))
	if got := contents(t, open(t, fs.CrashClone(vfs.CrashCloneCfg{}))); got != contents(t, l) || tries != 1 {
		t.Errorf("after %d direct writes the log holds\n%s", tries, got)
	}
}

// On the machine's own disk, reads through the page cache see what was written past it.
func TestDirectWritesOnDisk(t *testing.T) {
	l, err := Open(t.TempDir(), Options{FS: diskfs.Private, OnFatal: func(error) {}, SegmentBytes: 32 << 10, CacheBytes: 1})
	must(t, err)
	defer l.Close()
	var previous []byte
	for i, size := range []int{10, 10, 5000, 9000, 10, 20000, 10, frameKept + 1, 10, 10} {
		data := noise(size, uint64(i))
		must(t, l.StoreLog(&raft.Log{Index: uint64(i + 1), Term: 1, Data: data}))
		if e, err := l.Entry(uint64(i)); i > 0 && (err != nil || !bytes.Equal(e.Data, previous)) {
			t.Fatalf("entry %d has changed: %v", i, err)
		}
		previous = data
	}
}
