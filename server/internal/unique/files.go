package unique

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/derived"
	"github.com/firndb/firn/internal/diskfs"
)

// copyKeys is how many keys a purge copies while builds wait.
const copyKeys = 4096

// flushAfter limits how much of the log the builds read again after a crash.
const flushAfter = time.Minute

var errFilesClosed = firn.Errorf(firn.ErrUnavailable, "the index of unique values is being closed or built again")

// files is the map of all builds, in a numbered directory. A purge copies it to the next number,
// because Pebble keeps deleted keys in its tables and its manifest for an unknown time.
type files struct {
	Disk

	writing sync.Mutex   // held for each write, and each step of a copy
	next    *derived.Map // the copy under way, which gets all writes too
	written time.Time    // of the first write since the last flush; zero: there was none

	using   sync.RWMutex // locked after writing
	current *derived.Map // nil: closed. Changing it needs both locks
	number  int
}

// Disk says where the index is kept.
type Disk struct {
	FS         vfs.FS
	Dir        string
	CacheBytes int64
}

func (d *Disk) exists() bool {
	_, err := d.FS.Stat(d.Dir)
	return !errors.Is(err, os.ErrNotExist)
}

// remove syncs, or a power cut could bring purged digests back.
func (d *Disk) remove(dir string) error {
	if err := d.FS.RemoveAll(dir); err != nil {
		return err
	}
	return diskfs.SyncDir(d.FS, d.FS.PathDir(dir))
}

func (d *Disk) numbered(number int) string { return d.FS.PathJoin(d.Dir, strconv.Itoa(number)) }

// openFiles keeps only the lowest number, because a higher one may be an unfinished copy.
func openFiles(d Disk) (*files, error) {
	if err := diskfs.MakeDir(d.FS, d.Dir); err != nil {
		return nil, err
	}
	names, err := d.FS.List(d.Dir)
	if err != nil {
		return nil, err
	}
	var numbers []int
	for _, name := range names {
		if number, err := strconv.Atoi(name); err == nil {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	f := &files{Disk: d}
	for i, number := range numbers {
		if i == 0 {
			f.number = number
		} else if err := d.remove(d.numbered(number)); err != nil {
			return nil, err
		}
	}
	if f.current, err = derived.Open(d.FS, d.numbered(f.number), d.CacheBytes); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *files) read(use func(*derived.Map) error) error {
	f.using.RLock()
	defer f.using.RUnlock()
	if f.current == nil {
		return errFilesClosed
	}
	return use(f.current)
}

func (f *files) get(key []byte) (value []byte, _ error) {
	err := f.read(func(m *derived.Map) (err error) {
		value, err = m.Get(key)
		return err
	})
	return value, err
}

// failure returns why the files cannot be used any longer, or nil.
func (f *files) failure() error { return f.read((*derived.Map).Err) }

func (f *files) write(changes ...derived.Change) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	if f.current == nil {
		return errFilesClosed
	}
	if f.next != nil && f.next.Write(changes) != nil {
		f.dropCopy()
	}
	if f.written.IsZero() {
		f.written = time.Now()
	}
	return f.current.Write(changes)
}

func (f *files) flushIfDue() error {
	f.writing.Lock()
	isDue := !f.written.IsZero() && time.Since(f.written) >= flushAfter
	if isDue {
		f.written = time.Time{}
	}
	f.writing.Unlock()
	if !isDue {
		return nil
	}
	return f.read((*derived.Map).Flush)
}

// builds returns those that have any key.
func (f *files) builds() (all []BuildID, _ error) {
	err := f.read(func(m *derived.Map) error {
		for from := []byte{}; ; from = all[len(all)-1].end() {
			before := len(all)
			err := m.From(from, func(key, _ []byte) bool {
				all = append(all, BuildID(key))
				return false
			})
			if err != nil || len(all) == before {
				return err
			}
		}
	})
	return all, err
}

// rewrite leaves no trace of the keys that were deleted before the call. Calls must not overlap.
func (f *files) rewrite(ctx context.Context) error {
	defer func() {
		f.writing.Lock()
		defer f.writing.Unlock()
		f.dropCopy()
	}()
	if err := f.beginCopy(); err != nil {
		return err
	}
	for from := []byte{}; from != nil; {
		err := ctx.Err()
		if err == nil {
			from, err = f.copyFrom(from)
		}
		if err != nil {
			return err
		}
	}
	return f.switchToCopy()
}

func (f *files) beginCopy() (err error) {
	f.writing.Lock()
	defer f.writing.Unlock()
	if f.current == nil {
		return errFilesClosed
	}
	if err := f.remove(f.numbered(f.number + 1)); err != nil {
		return err
	}
	f.next, err = derived.Open(f.FS, f.numbered(f.number+1), f.CacheBytes)
	return err
}

var errCopyDropped = errors.New("the copy of the index of unique values could not be written, or the index was closed")

// copyFrom copies some keys, and returns the next one, or nil at the end.
func (f *files) copyFrom(from []byte) (next []byte, _ error) {
	f.writing.Lock()
	defer f.writing.Unlock()
	if f.next == nil {
		return nil, errCopyDropped
	}
	var changes []derived.Change
	err := f.current.From(from, func(key, value []byte) bool {
		if len(changes) == copyKeys {
			next = bytes.Clone(key)
			return false
		}
		changes = append(changes, derived.Change{Key: bytes.Clone(key), Value: append([]byte{}, value...)})
		return true
	})
	if err != nil {
		return nil, err
	}
	return next, f.next.Write(changes)
}

func (f *files) switchToCopy() error {
	f.writing.Lock()
	defer f.writing.Unlock()
	if f.next == nil {
		return errCopyDropped
	}
	if err := f.next.Flush(); err != nil {
		return err
	}
	f.using.Lock()
	old := f.current
	f.current, f.next, f.number = f.next, nil, f.number+1
	f.using.Unlock()
	_ = old.Close() // its files are not needed
	return f.removeBefore(f.number)
}

// removeBefore also removes what an earlier purge has failed to remove.
func (f *files) removeBefore(number int) error {
	names, err := f.FS.List(f.Dir)
	for _, name := range names {
		if n, notNumber := strconv.Atoi(name); err == nil && notNumber == nil && n < number {
			err = f.remove(f.numbered(n))
		}
	}
	return err
}

// dropCopy needs writing. The next copy or start removes what it leaves.
func (f *files) dropCopy() {
	if f.next != nil {
		_ = f.next.Close()
		_ = f.remove(f.numbered(f.number + 1))
		f.next = nil
	}
}

func (f *files) close() error {
	f.writing.Lock()
	defer f.writing.Unlock()
	f.dropCopy()
	f.using.Lock()
	last := f.current
	f.current = nil
	f.using.Unlock()
	return last.Close()
}
