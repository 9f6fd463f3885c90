package replication

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/raftlog"
)

// disk is the layer between Raft and its log. It records when the current write
// began, because nobody else can see that while a write hangs. It also caches
// the term and type of the newest entries.
type disk struct {
	raft.LogStore

	kept        *raftlog.Log // the log itself, without the layers above it
	before      func()       // called before each write
	beforeStore func()       // see Options
	stored      func()       // called after each write of commands
	failed      func(error)
	uncovered   bool // see rules

	storing      func([]*raft.Log)              // called before each write of entries
	checkRemoval func(first, last uint64) error // called before entries are removed

	write      stopwatch
	background stopwatch // of a write that Raft does not wait for
	tail       tail

	raft atomic.Pointer[raft.Raft] // nil: Raft waits for every write
}

func (d *disk) StoreLog(entry *raft.Log) error { return d.StoreLogs([]*raft.Log{entry}) }

func (d *disk) StoreLogs(entries []*raft.Log) error {
	d.write.start()
	defer d.write.stop()
	if d.beforeStore != nil {
		d.beforeStore()
	}
	d.storing(entries)
	d.tail.add(entries)
	if d.mayOverlap(entries) {
		return d.storeInBackground(entries)
	}
	d.before()
	err := d.LogStore.StoreLogs(entries)
	d.wrote(entries, err)
	return err
}

// wrote reports the result of a write.
func (d *disk) wrote(entries []*raft.Log, err error) {
	if err != nil {
		d.failed(err)
	} else if slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type == raft.LogCommand }) {
		d.stored()
	}
}

func (d *disk) DeleteRange(first, last uint64) error {
	if err := d.checkRemoval(first, last); err != nil {
		return err
	}
	d.write.start()
	defer d.write.stop()
	d.before()
	err := d.LogStore.DeleteRange(first, last)
	if err != nil {
		d.failed(err)
	}
	return err
}

// entry returns an entry's term and type.
func (d *disk) entry(index uint64) (term uint64, kind raft.LogType, err error) {
	if e, ok := d.tail.get(index); ok {
		return e.term, e.kind, nil
	}
	e, err := d.kept.Entry(index)
	if err != nil {
		return 0, 0, err
	}
	return e.Term, e.Type, nil
}

// tail caches the term and type of the last written entries. Slot i%len
// contains entry i or another one. For a committed index, the content is always
// correct.
type tail struct {
	mu    sync.Mutex
	slots [1024]tailEntry
}

type tailEntry struct {
	index, term uint64
	kind        raft.LogType
}

func (t *tail) add(entries []*raft.Log) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range entries {
		t.slots[e.Index%uint64(len(t.slots))] = tailEntry{e.Index, e.Term, e.Type}
	}
}

func (t *tail) get(index uint64) (tailEntry, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.slots[index%uint64(len(t.slots))]
	return e, e.index == index && index != 0
}

// stopwatch records when the current operation began.
type stopwatch struct{ since atomic.Pointer[time.Time] }

func (s *stopwatch) start() {
	now := time.Now()
	s.since.Store(&now)
}

func (s *stopwatch) stop() { s.since.Store(nil) }
