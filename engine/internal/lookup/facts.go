package lookup

import (
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
)

// Facts caches answers that limits need again and again, and that never change while a store is
// open. It is safe for concurrent use. A nil *Facts keeps nothing.
type Facts struct {
	slots func() []atomic.Pointer[fact] // a fact replaces the one with the same slot
}

type fact struct {
	question
	answer uint64
}

type question struct {
	kind   questionKind
	stream string
	number uint64
}

type questionKind uint64

const (
	timeOfPosition questionKind = iota
	timeOfRevision
	nextAtPosition
)

// factBytes is about what a fact takes, with its slot and a name of usual length.
const factBytes = 112

// NewFacts returns a cache that takes no memory until it is used.
func NewFacts(bytes int64) *Facts {
	return &Facts{sync.OnceValue(func() []atomic.Pointer[fact] { return make([]atomic.Pointer[fact], bytes/factBytes+1) })}
}

func (f *Facts) get(q question, find func() (uint64, error)) (uint64, error) {
	if f == nil {
		return find()
	}
	const spread = 0x9e3779b97f4a7c15
	slots := f.slots()
	slot := &slots[(xxhash.Sum64String(q.stream)+(q.number<<2|uint64(q.kind))*spread)>>16%uint64(len(slots))]
	if known := slot.Load(); known != nil && known.question == q {
		return known.answer, nil
	}
	answer, err := find()
	if err == nil {
		q.stream = strings.Clone(q.stream)
		slot.Store(&fact{q, answer})
	}
	return answer, err
}

// cachedTimeOf is timeOf through the cache. Searches for moments that are close ask for the same positions.
func (l *Reader) cachedTimeOf(p firn.Position) (int64, error) {
	micros, err := l.State.Facts.get(question{kind: timeOfPosition, number: uint64(p)}, func() (uint64, error) {
		micros, err := l.timeOf(p)
		return uint64(micros), err
	})
	return int64(micros), err
}

// TimeOfRevision returns the time of an event in µs. The stream must have the revision.
func (l *Reader) TimeOfRevision(stream string, revision uint64) (int64, error) {
	micros, err := l.State.Facts.get(question{timeOfRevision, stream, revision}, func() (uint64, error) {
		n, err := l.Node(stream, revision)
		return uint64(n.Time), err
	})
	return int64(micros), err
}

// cachedNextAt is NextAt through the cache.
func (l *Reader) cachedNextAt(stream string, p firn.Position) (uint64, error) {
	if l.Steps != nil { // Apply's reader lacks the runs of the current batch
		return l.NextAt(stream, p)
	}
	p = min(p, l.State.Progress.Head)
	if tail := l.State.Tail; p >= tail.First && tail.Indexed() {
		if places, _ := tail.Places(stream); len(places) == 0 {
			p = tail.First - 1 // so that the answer outlasts appends to other streams
		}
	}
	return l.State.Facts.get(question{nextAtPosition, stream, uint64(p)}, func() (uint64, error) { return l.NextAt(stream, p) })
}
