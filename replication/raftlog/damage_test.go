package raftlog

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
)

// One flipped bit anywhere in the files of a log, after its process was killed:
// it is refused, or it is right, never shorter. After a power cut the witness of
// the log's end may be missing; then damage in the last frame can take away what
// that one holds, and nothing more.
func TestFlippedBits(t *testing.T) {
	disk := vfs.NewCrashableMem()
	l, err := openStrict(dir, Options{FS: disk, OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 32 << 10})
	must(t, err)
	var before string // what the log held before the last frame
	for index := uint64(1); index <= 300; index++ {
		if index == 300 {
			before = contents(t, l)
		}
		e := entries(index, index, 1)
		e[0].Data = noise(300+int(index), index)
		must(t, l.StoreLogs(e))
	}
	want := contents(t, l)
	newest := l.segments[len(l.segments)-1]
	lastFrame, lastEnd := newest.run.offsets[len(newest.run.offsets)-1]-frameHeader, newest.end
	if len(newest.run.offsets) == 1 { // the entry shares its frame with the segment's first record
		lastFrame = firstFrame
	}
	for kind, unsynced := range map[string]int{"killed": 100, "power cut": 0} {
		crashed := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: unsynced, RNG: rand.New(rand.NewPCG(1, 1))})
		names, err := crashed.List(dir)
		must(t, err)
		for _, name := range names {
			if name == lockName || strings.HasSuffix(name, freeSuffix) {
				continue
			}
			path := crashed.PathJoin(dir, name)
			bytes := read(t, crashed, path)
			refused, right, shorter := 0, 0, 0
			flip := func(at int, bit byte) {
				fs := crashed.CrashClone(vfs.CrashCloneCfg{})
				flipped := append([]byte{}, bytes...)
				flipped[at] ^= bit
				write(t, fs, path, flipped)
				inLast := name == segmentName(newest.number) && int64(at) >= lastFrame && int64(at) < lastEnd
				switch got, err := whole(t, fs); {
				case err != nil && !errors.Is(err, firn.ErrDamaged):
					t.Errorf("%s: byte %d of %s: refused as %v, want damaged", kind, at, name, err)
				case err != nil:
					refused++
				case got == want:
					right++
				case got == before && inLast && unsynced == 0:
					shorter++
				default:
					t.Errorf("%s: byte %d of %d of %s: the log opens, and is wrong: %d bytes of %d", kind, at, len(bytes), name, len(got), len(want))
				}
			}
			for _, seed := range seeds(t) {
				rng := rand.New(rand.NewPCG(seed, 3))
				for range min(10, len(bytes)) {
					flip(rng.IntN(len(bytes)), 1<<rng.IntN(8))
				}
			}
			if name == segmentName(newest.number) {
				for at := lastFrame; at < lastEnd; at += 13 {
					flip(int(at), 4)
				}
			}
			t.Logf("%s, %s: %d refused, %d right, %d shorter", kind, name, refused, right, shorter)
		}
	}
	must(t, l.Close())
}

// whole opens a log and reads all of it.
func whole(t *testing.T, fs vfs.FS) (string, error) {
	t.Helper()
	l, err := openStrict(dir, Options{FS: fs, OnFatal: func(error) {}})
	if err != nil {
		return "", err
	}
	defer l.Close()
	return contents(t, l), nil
}

func read(t *testing.T, fs vfs.FS, path string) []byte {
	t.Helper()
	f, err := fs.Open(path)
	must(t, err)
	bytes, err := io.ReadAll(f)
	must(t, err)
	must(t, f.Close())
	return bytes
}

func write(t *testing.T, fs vfs.FS, path string, bytes []byte) {
	t.Helper()
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	must(t, err)
	_, err = f.Write(bytes)
	must(t, err)
	must(t, f.Sync())
	must(t, f.Close())
}

// raw adds a record with any value.
func (f *frame) raw(key, value []byte) {
	k, v := f.record(len(key), len(value))
	copy(k, key)
	copy(v, value)
}

// What is wrong within valid frames is found too, and named.
func TestDamageIsNamed(t *testing.T) {
	entry := func(index uint64) []byte {
		e := entries(index, index, 1)[0]
		value := make([]byte, entryBytes(e))
		putEntry(entryKey(index), value, e)
		return value
	}
	for name, c := range map[string]struct {
		damage func(*frame)
		words  string
		kind   firn.Kind
	}{
		"an entry's byte":              {func(f *frame) { f.raw(entryKey(11), make([]byte, entryOverhead)) }, "entry 11: its checksum", firn.ErrDamaged},
		"an entry under another index": {func(f *frame) { f.raw(entryKey(11), entry(4)) }, "entry 11: its checksum", firn.ErrDamaged},
		"a missing entry":              {func(f *frame) { f.raw(entryKey(12), entry(12)) }, "entry 11: it is missing, the next one is 12", firn.ErrDamaged},
		"a missing beginning":          {func(f *frame) { f.setRemoved(1, 1) }, "entry 1: it is missing", firn.ErrDamaged},
		"a vote under another name": {func(f *frame) { f.raw([]byte("sLastVoteTerm"), seal([]byte("sCurrentTerm"), be(3))) },
			`the value "LastVoteTerm": its checksum`, firn.ErrDamaged},
		"a snapshot cut short": {func(f *frame) { f.set(keySnapshot, make([]byte, 20)) }, `the record "snapshot": too short`, firn.ErrDamaged},
		"a snapshot behind the log": {func(f *frame) { must(t, f.setRecord(keySnapshot, &recordedAt50)) },
			"entry 11: it is missing", firn.ErrDamaged},
		"a beginning in the middle": {func(f *frame) { must(t, f.putState(&state{}, 0)) }, `the record "b" at `, firn.ErrDamaged},
		"a removal cut short":       {func(f *frame) { f.set(keyRemoved, be(1)) }, "a removal of entries: its lengths", firn.ErrDamaged},
		"a record cut short":        {func(f *frame) { f.b = append(f.b, 0, 1, 0, 0) }, "too short", firn.ErrDamaged},
		"a key of a newer version":  {func(f *frame) { f.raw([]byte("zebra"), nil) }, `a key "zebra"`, firn.ErrUnsupported},
	} {
		t.Run(name, func(t *testing.T) {
			fs := vfs.NewMem()
			l, err := openStrict(dir, Options{FS: fs, OnFatal: func(err error) { t.Error(err) }})
			must(t, err)
			must(t, l.StoreLogs(entries(1, 10, 1)))
			must(t, l.begin())
			must(t, l.change(func(f *frame) error { c.damage(f); return nil }, func() {}))
			l.end()
			must(t, l.Close())
			_, err = openStrict(dir, Options{FS: fs, OnFatal: func(err error) { t.Error("OnFatal:", err) }})
			if !errors.Is(err, c.kind) || !strings.Contains(fmt.Sprint(err), c.words) {
				t.Errorf("%v, want %v with the words %q", err, c.kind, c.words)
			}
		})
	}
}

// A file that is missing is missed, whichever it is; one that was let go is not.
func TestMissingFiles(t *testing.T) {
	disk := vfs.NewCrashableMem()
	l, err := openStrict(dir, Options{FS: disk, OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 16 << 10})
	must(t, err)
	for index := uint64(1); index <= 200; index++ {
		must(t, l.StoreLogs(entries(index, index, 1)))
		if index%50 == 0 { // a segment a process
			must(t, l.Close())
			l, err = openStrict(dir, Options{FS: disk, OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 16 << 10})
			must(t, err)
		}
	}
	must(t, l.Close())
	names, err := disk.List(dir)
	must(t, err)
	tried := 0
	for _, name := range names {
		if _, ok := segmentNumber(name); !ok {
			continue
		}
		tried++
		fs := disk.CrashClone(vfs.CrashCloneCfg{})
		must(t, fs.Remove(fs.PathJoin(dir, name)))
		if got, err := whole(t, fs); !errors.Is(err, firn.ErrDamaged) {
			t.Errorf("without %s: %v, %d bytes", name, err, len(got))
		}
	}
	if tried < 5 {
		t.Errorf("only %d files", tried)
	}
}

// spoil changes a byte of an entry on the disk.
func spoil(t *testing.T, l *Log, index uint64) {
	t.Helper()
	s := l.holder(index)
	at, _ := s.run.place(index)
	_, err := s.file.WriteAt([]byte{0xff}, at+recordHeader+entryKeyBytes+3)
	must(t, err)
}

// Damage that comes while the log is open is found when the entry is read. From
// then on the log answers nothing: it does not vote.
func TestDamageWhileOpen(t *testing.T) {
	fatal := make(chan error, 1)
	l, err := openStrict(dir, Options{FS: vfs.NewMem(), OnFatal: func(err error) { fatal <- err }, CacheBytes: 1})
	must(t, err)
	must(t, l.StoreLogs(entries(1, 10, 1)))
	spoil(t, l, 5)
	_, err = l.Entry(5)
	if !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), "entry 5: its checksum") {
		t.Errorf("reading it: %v", err)
	}
	if got := <-fatal; got != err {
		t.Errorf("OnFatal was told %v", got)
	}
	for name, got := range map[string]error{
		"a vote's term":      l.SetUint64([]byte(nameVoteTerm), 4),
		"a vote's candidate": l.Set([]byte(nameVoteCand), []byte("a")),
		"an entry":           l.StoreLogs(entries(11, 11, 1)),
		"closing":            l.Close(),
	} {
		if got != err {
			t.Errorf("%s: %v, want the failure", name, got)
		}
	}
}

// Scrubbing reads what nobody reads any more, and ends a log that is damaged.
func TestScrub(t *testing.T) {
	fs, fatal := vfs.NewMem(), make(chan error, 1)
	l, err := openStrict(dir, Options{FS: fs, OnFatal: func(err error) { fatal <- err }})
	must(t, err)
	must(t, l.StoreLogs(entries(1, 100, 1)))
	must(t, l.Close())
	l, err = openStrict(dir, Options{FS: fs, OnFatal: func(err error) { fatal <- err }})
	must(t, err)
	count := 0
	must(t, l.Scrub(func(bytes int) error { count += bytes; return nil }))
	stop := errors.New("stop")
	if err := l.Scrub(func(int) error { return stop }); !errors.Is(err, stop) || count == 0 {
		t.Errorf("%d bytes were read; a pace that ends the reading: %v", count, err)
	}
	spoil(t, l, 50)
	err = l.Scrub(nil)
	if !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), segmentName(1)) {
		t.Errorf("scrubbing a damaged log: %v", err)
	}
	if got := <-fatal; got != err {
		t.Errorf("OnFatal was told %v", got)
	}
	if closing := l.Close(); closing != err {
		t.Errorf("closing: %v, want the failure", closing)
	}
}
