package replication

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/raftlog"
)

// fsm passes committed entries to the machine. Raft calls ApplyBatch, Snapshot
// and Restore from one goroutine.
type fsm struct {
	// Set at creation, then only read.
	ctx     context.Context // ends when the node is closed
	machine Machine
	disk    *disk
	fatal   func(error)
	restart func(reason string)
	joined  func(raft.Configuration)                     // called with the members of each committed change
	applied func()                                       // called after the machine has applied entries
	answer  func(entry []byte, results []command.Result) // may answer the callers before Raft does; does not block
	start   uint64                                       // the index applied when the node was opened; Raft passes entries up to it again
	apply   stopwatch

	// Used only by Raft's goroutine for the FSM.
	handed uint64 // the last index that Raft has passed, applied or skipped
	over   error  // if set, nothing more is applied

	configurations configurations
}

var _ raft.BatchingFSM = (*fsm)(nil)

// Apply is not called, because ApplyBatch exists.
func (f *fsm) Apply(entry *raft.Log) any { return f.ApplyBatch([]*raft.Log{entry})[0] }

// ApplyBatch applies the entries that the machine does not have yet. Raft does
// not know what the machine has applied: after a start it begins at its own
// snapshot.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	f.waitSynced(logs[len(logs)-1].Index)
	answers := make([]any, len(logs))
	entries := make([]Entry, 0, len(logs))
	places := make([]int, 0, len(logs))
	done, _ := f.machine.Applied()
	for i, l := range logs {
		if l.Type == raft.LogConfiguration {
			members := raft.DecodeConfiguration(l.Data)
			f.configurations.add(l.Index, members)
			if l.Index > f.start {
				f.joined(members)
			}
		} else if l.Index > done && f.over == nil {
			if err := f.noHole(max(done, f.handed), l.Index); err != nil {
				f.end(err)
				break
			}
			entries = append(entries, Entry{l.Index, l.Term, l.Data})
			places = append(places, i)
		}
		f.handed = l.Index
	}
	var results [][]command.Result
	if len(entries) > 0 && f.over == nil {
		f.apply.start()
		var err error
		results, err = f.machine.Apply(entries)
		f.apply.stop()
		f.applied()
		if err == nil && len(results) != len(entries) {
			err = fmt.Errorf("the machine answered %d entries with %d results", len(entries), len(results))
		}
		if err != nil {
			f.end(applyError(entries[0].Index, entries[len(entries)-1].Index, err))
		}
	}
	for i := range answers {
		if f.over != nil {
			answers[i] = applied{err: f.over}
		}
	}
	if f.over == nil {
		for k, i := range places {
			answers[i] = applied{results: results[k]}
		}
		if len(entries) == 1 {
			f.answer(entries[0].Data, results[0])
		}
	}
	return answers
}

// noHole checks that no entry between two indexes is a command. Gaps are
// normal, because Raft does not pass its no-ops, but a command in a gap would
// be lost.
func (f *fsm) noHole(below, above uint64) error {
	for i := below + 1; i < above && !planted.Is(planted.ImageNotInPlace); i++ {
		_, kind, err := f.disk.entry(i)
		if err != nil {
			return firn.Errorf(firn.ErrDamaged, "the store has applied the log up to %d, the next entry handed over is %d, and entry %d in between cannot be read (%v); a node in a cluster repairs itself from the other nodes, but a single node must be restored from a backup", below, above, i, err)
		}
		if kind == raft.LogCommand {
			return firn.Errorf(firn.ErrDamaged, "the store has applied the log up to %d, the next entry handed over is %d, and entry %d in between is a command; a node in a cluster repairs itself from the other nodes, but a single node must be restored from a backup", below, above, i)
		}
	}
	return nil
}

func applyError(first, last uint64, err error) error {
	if errors.Is(err, command.ErrUnknownKind) {
		return firn.Errorf(firn.ErrUnsupported, "the log entries %d to %d include a change that this release does not support (%v), so the node stops; run it with the same release as the other nodes", first, last, err)
	}
	var known *firn.Error
	if errors.As(err, &known) {
		return known
	}
	return firn.Errorf(firn.ErrInternal, "apply entries %d to %d: %v", first, last, err)
}

// end stops applying and stops the node.
func (f *fsm) end(err error) {
	f.over = err
	f.fatal(err)
}

// Snapshot starts a snapshot, which needs a flush. Its index is the last one
// that Raft has passed. The record of a snapshot must never have a higher index
// than the machine. So there can be no snapshot right after a change of the
// configuration, which the machine does not see. It becomes possible with the
// next command.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if f.over != nil {
		return nil, f.over
	}
	if done, _ := f.machine.Applied(); f.handed > done {
		return nil, raft.ErrNothingNewToSnapshot
	}
	return &snapshot{f.machine, f.handed}, nil
}

// Restore is called after an image was received. The image is used when the
// replica is opened again. Entries that Raft passes until then are dropped.
func (f *fsm) Restore(image io.ReadCloser) error {
	if f.over == nil || f.over == errLost {
		f.over = errRestarting
		f.restart("received a full copy from another node")
	}
	return image.Close()
}

var errRestarting = firn.Errorf(firn.ErrUnavailable, "this replica restarts from a full copy")

// snapshot allows Raft to shorten its log. It contains no data, because the
// state is in the machine, which is flushed.
type snapshot struct {
	machine Machine
	index   uint64
}

// Persist flushes the machine. Only after that may a record say that the
// entries up to index are no longer needed.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if planted.Is(planted.ShortenedBeforeFlush) { // what is applied may not be on the disk yet
		sink.(*raftlog.Sink).Flushed()
		return sink.Close()
	}
	durable, _, err := s.machine.Flush()
	if err != nil {
		return fmt.Errorf("flush the store: %w", err)
	}
	if durable < s.index {
		return firn.Errorf(firn.ErrInternal, "the store was flushed up to %d, the snapshot is at %d", durable, s.index)
	}
	own, ok := sink.(*raftlog.Sink)
	if !ok {
		return fmt.Errorf("replication: a sink of type %T", sink)
	}
	own.Flushed()
	return sink.Close()
}

// Release does nothing, because a snapshot holds no resources.
func (s *snapshot) Release() {}

// configurations holds the committed configurations with the indexes of their
// entries. An image contains the newest one at or below its own index.
type configurations struct {
	mu   sync.Mutex
	list []configuration // in order of index
}

type configuration struct {
	index   uint64
	servers raft.Configuration
}

func (c *configurations) add(index uint64, servers raft.Configuration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := len(c.list); n == 0 || c.list[n-1].index < index {
		c.list = append(c.list, configuration{index, servers})
	}
}

// at returns the newest configuration at or below index.
func (c *configurations) at(index uint64) (configuration, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := len(c.list) - 1; i >= 0; i-- {
		if c.list[i].index <= index {
			return c.list[i], true
		}
	}
	return configuration{}, false
}
