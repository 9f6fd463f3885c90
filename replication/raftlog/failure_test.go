package raftlog

import (
	"errors"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn"
)

// failing makes operations on some files fail once it is switched on.
type failing struct {
	on    atomic.Bool
	err   error
	kinds []errorfs.OpKind
	name  string // part of the file's name
}

func (*failing) String() string { return "failing" }

func (f *failing) MaybeError(op errorfs.Op) error {
	if !f.on.Load() || !strings.Contains(op.Path, f.name) {
		return nil
	}
	for _, kind := range f.kinds {
		if op.Kind == kind {
			return f.err
		}
	}
	return nil
}

var (
	writes = []errorfs.OpKind{errorfs.OpFileWrite, errorfs.OpFileWriteAt, errorfs.OpFileSync, errorfs.OpFileSyncData, errorfs.OpCreate}
	syncs  = []errorfs.OpKind{errorfs.OpFileSync, errorfs.OpFileSyncData}
)

// A write that fails is never answered with nil, neither is any after it, and
// whoever runs the log is told once. What was acknowledged before is there
// after a restart.
func TestFailingWrites(t *testing.T) {
	for _, c := range []struct {
		name string
		f    *failing
		want firn.Kind
	}{
		{"a full disk", &failing{err: syscall.ENOSPC, kinds: writes}, firn.ErrNoSpace},
		{"the segment's writes", &failing{err: syscall.EIO, name: segmentSuffix, kinds: writes[:2]}, firn.ErrUnavailable},
		{"the segment's syncs", &failing{err: syscall.EIO, name: segmentSuffix, kinds: syncs}, firn.ErrUnavailable},
		{"the next segment", &failing{err: syscall.EIO, name: newName, kinds: writes}, firn.ErrUnavailable},
		{"the next segment's name", &failing{err: syscall.EIO, kinds: []errorfs.OpKind{errorfs.OpRename}}, firn.ErrUnavailable},
		{"the witness", &failing{err: syscall.EIO, name: tailName, kinds: writes}, firn.ErrUnavailable},
	} {
		t.Run(c.name, func(t *testing.T) {
			disk := vfs.NewCrashableMem()
			var told atomic.Int32
			fatal := make(chan error, 1)
			l, err := openStrict(dir, Options{
				FS: errorfs.Wrap(disk, c.f), SegmentBytes: 64 << 10,
				OnFatal: func(err error) { told.Add(1); fatal <- err },
			})
			must(t, err)
			must(t, l.StoreLogs(entries(1, 3, 1)))
			must(t, l.SetUint64([]byte(nameCurrentTerm), 7))
			acknowledged := uint64(3)
			c.f.on.Store(true)
			var failure error
			for index := uint64(4); failure == nil && index < 5000; index++ {
				e := entries(index, index, 1)
				e[0].Data = noise(2000, index)
				if failure = l.StoreLogs(e); failure == nil {
					acknowledged = index
				}
			}
			if failure == nil {
				t.Fatal("no write has failed")
			}
			if !errors.Is(failure, c.want) {
				t.Errorf("the write failed with %v, want %v", failure, c.want)
			}
			if got := <-fatal; got != failure {
				t.Errorf("OnFatal was told %v, the write %v", got, failure)
			}
			c.f.on.Store(false) // the disk is well again; the log is not
			for name, err := range map[string]error{
				"an entry":    l.StoreLogs(entries(acknowledged+1, acknowledged+1, 1)),
				"a term":      l.SetUint64([]byte(nameCurrentTerm), 8),
				"half a vote": l.SetUint64([]byte(nameVoteTerm), 8),
				"a vote":      l.Set([]byte(nameVoteCand), []byte("a")),
				"a removal":   l.DeleteRange(acknowledged, acknowledged),
				"closing":     l.Close(),
			} {
				if err != failure {
					t.Errorf("%s after the failure: %v", name, err)
				}
			}
			if told.Load() != 1 {
				t.Errorf("OnFatal was called %d times", told.Load())
			}
			crashed := disk.CrashClone(vfs.CrashCloneCfg{})
			again, err := openStrict(dir, Options{FS: crashed, OnFatal: func(err error) { t.Error(err) }})
			must(t, err)
			defer again.Close()
			if got := bounds(t, again); got[0] != 1 || got[1] < acknowledged {
				t.Errorf("after a restart the log holds %v, acknowledged was %d", got, acknowledged)
			}
			if term, err := again.GetUint64([]byte(nameCurrentTerm)); term != 7 || err != nil {
				t.Errorf("after a restart the term is %d, %v", term, err)
			}
		})
	}
}

// A disk that has no room for the next segment stops nothing while the present one
// can grow.
func TestNoRoomAhead(t *testing.T) {
	f := &failing{err: syscall.ENOSPC, name: newName, kinds: writes}
	f.on.Store(true)
	disk := vfs.NewMem()
	opts := Options{FS: errorfs.Wrap(disk, f), SegmentBytes: 16 << 10, OnFatal: func(err error) { t.Error(err) }}
	f.on.Store(false)
	l, err := openStrict(dir, opts)
	must(t, err)
	f.on.Store(true)
	for index := uint64(1); index <= 1000; index++ {
		must(t, l.StoreLogs(entries(index, index, 1)))
	}
	if len(l.segments) != 1 {
		t.Errorf("%d segments on a full disk", len(l.segments))
	}
	f.on.Store(false)
	for index := uint64(1001); len(l.segments) == 1; index++ {
		must(t, l.StoreLogs(entries(index, index, 1)))
		if index > 1<<20 {
			t.Fatal("no next segment is made although there is room again")
		}
	}
	must(t, l.Close())
}

// The disk hangs: reading goes on, whoever wants to write too gets an answer once
// the log is closed, and closing ends.
func TestHangingDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hangs atomic.Bool
		goOn := make(chan struct{})
		fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if hangs.Load() && op.Kind == errorfs.OpFileSyncData {
				<-goOn
			}
			return nil
		}))
		l, err := openStrict(dir, Options{FS: fs, OnFatal: func(error) {}, CacheBytes: 1})
		must(t, err)
		must(t, l.StoreLogs(entries(1, 10, 1)))
		hangs.Store(true)
		written, voted := make(chan error, 1), make(chan error, 1)
		go func() { written <- l.StoreLogs(entries(11, 11, 1)) }()
		synctest.Wait()
		go func() { voted <- l.SetUint64([]byte(nameCurrentTerm), 3) }()
		synctest.Wait()
		if e, err := l.Entry(3); err != nil || e.Index != 3 {
			t.Errorf("reading while a write hangs: %v, %v", e, err)
		}
		if got := bounds(t, l); got != [2]uint64{1, 10} {
			t.Errorf("while a write hangs the log holds %v", got)
		}
		start := time.Now()
		if err := l.Close(); !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("closing: %v", err)
		}
		if took := time.Since(start); took > closeMaxDefault {
			t.Errorf("closing took %v", took)
		}
		if err := <-voted; !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("the vote that waited: %v", err)
		}
		if _, err := openStrict(dir, Options{FS: fs, OnFatal: func(error) {}}); !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("the directory can be opened while somebody may still write there: %v", err)
		}
		close(goOn)
		<-written
	})
}

// While a new log is made, each file operation fails in turn.
func TestMakingFails(t *testing.T) {
	for nth := int32(0); ; nth++ {
		inject := errorfs.OnIndex(nth)
		disk := vfs.NewCrashableMem()
		l, err := openStrict(dir, Options{FS: errorfs.Wrap(disk, errorfs.ErrInjected.If(inject)), OnFatal: func(error) {}})
		if err == nil {
			_ = l.Close()
			if inject.Index.Load() >= 0 {
				if nth < 20 {
					t.Errorf("only %d operations to fail", nth)
				}
				return // more than there are
			}
		}
		for _, kept := range []int{0, 100} {
			fs := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: rand.New(rand.NewPCG(1, 1))})
			l, err = openStrict(dir, Options{FS: fs, OnFatal: func(err error) { t.Error(err) }})
			if err != nil {
				t.Fatalf("operation %d failed; afterwards, with %d %% kept: %v", nth, kept, err)
			}
			must(t, l.Close())
		}
	}
}

// While a log is opened, each file operation fails in turn. Open says so, or
// the log works.
func TestOpenFails(t *testing.T) {
	for nth := int32(0); ; nth++ {
		disk := vfs.NewCrashableMem()
		l, err := openStrict(dir, Options{FS: disk, OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 8 << 10})
		must(t, err)
		for index := uint64(1); index <= 20; index++ {
			must(t, l.StoreLog(entries(index, index, 1)[0]))
		}
		snapshotAt(t, l, 10, 1)
		must(t, l.DeleteRange(1, 10))
		want := contents(t, l)
		must(t, l.Close())

		inject := errorfs.OnIndex(nth)
		l, err = openStrict(dir, Options{FS: errorfs.Wrap(disk, errorfs.ErrInjected.If(inject)), OnFatal: func(error) {}, SegmentBytes: 8 << 10})
		if err == nil {
			if got, err := dumpOf(l); err == nil && got != want { // it may fail in the background
				t.Fatalf("operation %d failed: the log holds\n%s", nth, got)
			}
			_ = l.Close()
			if inject.Index.Load() >= 0 {
				if nth < 30 {
					t.Errorf("only %d operations to fail", nth)
				}
				return // more than there are
			}
		}
		restarted := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))})
		l, err = openStrict(dir, Options{FS: restarted, OnFatal: func(err error) { t.Error(err) }})
		if err != nil {
			t.Fatalf("operation %d failed; afterwards: %v", nth, err)
		}
		if got := contents(t, l); got != want {
			t.Fatalf("operation %d failed; afterwards the log holds\n%s", nth, got)
		}
		must(t, l.Close())
	}
}

// A signal may interrupt a sync on some file systems. That is no failure.
func TestInterruptedSync(t *testing.T) {
	interrupted := false
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind != errorfs.OpFileSyncData || !strings.Contains(op.Path, segmentSuffix) {
			return nil
		}
		if interrupted = !interrupted; interrupted {
			return syscall.EINTR
		}
		return nil
	}))
	l := open(t, fs)
	must(t, l.StoreLogs(entries(1, 3, 1)))
	must(t, l.StoreLogs(entries(4, 5, 1)))
}

func TestOnlyEncodingCountsAsProgress(t *testing.T) {
	var log atomic.Pointer[Log]
	var operations atomic.Int32
	advances := func(l *Log) bool {
		before := l.EncodingProgress()
		return l.EncodingProgress() != before
	}
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if l := log.Load(); l != nil && strings.HasSuffix(op.Path, segmentSuffix) {
			if operations.Add(1); advances(l) {
				t.Errorf("a hang in operation %v would count as progress", op.Kind)
			}
		}
		return nil
	}))
	l, err := openStrict(dir, Options{FS: fs, OnFatal: func(error) {}})
	must(t, err)
	defer l.Close()
	batch := entries(1, 10, 1)
	p, err := l.beginEntries(batch)
	must(t, err)
	defer l.end()
	l.mu.Lock() // holds the write up before it reaches the disk
	written := make(chan error)
	go func() { written <- l.writeEntries(p, batch) }()
	for !advances(l) {
		runtime.Gosched()
	}
	log.Store(l)
	l.mu.Unlock()
	must(t, <-written)
	if operations.Load() == 0 || advances(l) {
		t.Errorf("after %d operations, the log shows progress: %t", operations.Load(), advances(l))
	}
}
