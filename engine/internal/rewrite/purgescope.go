package rewrite

import (
	"encoding/binary"
	"io"
	"math"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/internal/diskfs"
)

// tracked are the prefixes that grow with the store, and whose overwritten values leave no mark.
// They lose content only by a sweep, a cut, a deleted range or an erasure. After erasures alone,
// a purge rewrites just the tables with the keys that these have changed.
var tracked = []byte{keys.PrefixIDs, keys.PrefixRemoved, keys.PrefixTerm, keys.PrefixSchedule}

// purgedFile says that nothing but erasures has changed the tracked prefixes since their tables
// were clean, unless there was a later sweep.
//
//	swept     u64, big-endian: the newest scavenge that was swept then
//	checksum  u64, xxhash64 of it
//
// It is in Pebble's directory, so an image removes it. If it is missing or corrupt, the next
// purge only takes longer.
const purgedFile = "purged"

// erasedSchedules are the schedules whose old writes the next purge must remove from the files.
type erasedSchedules struct {
	mu        sync.Mutex
	schedules []replacedSchedule // since the last purge began
	complete  bool               // none was replaced before the store was opened
}

// replacedSchedule is where a schedule was set, and where an erasure has replaced its writes.
type replacedSchedule struct{ set, step firn.Position }

// NoteErasedSchedule tells the next purge that a step of an erasure replaces the writes of a schedule.
func (rw *Rewriter) NoteErasedSchedule(set, step firn.Position) {
	p := &rw.schedules
	p.mu.Lock()
	defer p.mu.Unlock()
	p.schedules = append(p.schedules, replacedSchedule{set, step})
}

// take returns the keys of the schedules that were replaced up to the head. Later steps
// may not be committed yet.
func (p *erasedSchedules) take(head firn.Position) (changed []pebbledb.KeyRange) {
	p.mu.Lock()
	defer p.mu.Unlock()
	add := func(first, last firn.Position) {
		lower, upper := schedules.PayloadRange(first, last)
		changed = append(changed, pebbledb.KeyRange{Start: lower, End: upper})
	}
	if !p.complete {
		add(0, math.MaxUint64)
	}
	p.complete = true
	p.schedules = slices.DeleteFunc(p.schedules, func(s replacedSchedule) bool {
		if s.step <= head {
			add(s.set, s.set)
		}
		return s.step <= head
	})
	return changed
}

// purgeScope is what one purge must rewrite of the tracked prefixes.
type purgeScope struct {
	swept   uint64              // when the purge began
	whole   bool                // any of their keys may have lost content
	changed []pebbledb.KeyRange // or else these, each within one prefix
}

// addKeysOf adds the tracked keys that a batch sets or deletes. s may be nil.
func (s *purgeScope) addKeysOf(b pebbledb.Batch) error {
	if s == nil || s.whole {
		return nil
	}
	return b.Each(func(_ pebbledb.Op, key []byte) {
		if slices.Contains(tracked, key[0]) {
			end := append(slices.Clone(key), 0)
			s.changed = append(s.changed, pebbledb.KeyRange{Start: end[:len(key)], End: end})
		}
	})
}

// beginPurge removes purgedFile, because the scope is lost if the purge is interrupted.
func (rw *Rewriter) beginPurge() (s *purgeScope, err error) {
	s = &purgeScope{swept: rw.SweptThrough.Load()}
	state := rw.State()
	return s, rw.WhileOpen(func() error {
		sweeping := uint64(state.ScavengedAt()) > s.swept
		s.whole = sweeping || !rw.wasPurged(s.swept)
		if err := rw.forgetPurged(); err != nil {
			return err
		}
		s.changed = rw.schedules.take(state.Progress.Head)
		return nil
	})
}

func purgedValue(swept uint64) []byte {
	b := binary.BigEndian.AppendUint64(nil, swept)
	return binary.BigEndian.AppendUint64(b, xxhash.Sum64(b))
}

func (rw *Rewriter) wasPurged(swept uint64) bool {
	f, err := rw.FS.Open(rw.FS.PathJoin(rw.DataDir, purgedFile))
	if err != nil {
		return false
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, 32))
	return err == nil && slices.Equal(b, purgedValue(swept))
}

func (rw *Rewriter) forgetPurged() error {
	if err := rw.removeFile(rw.FS.PathJoin(rw.DataDir, purgedFile)); err != nil {
		return err
	}
	return diskfs.SyncDir(rw.FS, rw.DataDir)
}

func (rw *Rewriter) notePurged(swept uint64) error {
	return diskfs.Write(rw.FS, rw.FS.PathJoin(rw.DataDir, purgedFile), purgedValue(swept))
}

// NoteEmpty spares a new store the long first purge.
func (rw *Rewriter) NoteEmpty() error {
	rw.schedules.complete = true
	return rw.notePurged(0)
}
