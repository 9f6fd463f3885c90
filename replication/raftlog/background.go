package raftlog

import (
	"context"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/testing/planted"
)

// pendingWrite has the entries of StoreInBackground until they are synced. They
// follow the last entry of the log's state. If their write fails, they stay
// pending, so they never count as synced.
type pendingWrite struct {
	entries []*raft.Log
	synced  chan struct{} // closed when they are
}

func (p *pendingWrite) first() uint64 { return p.entries[0].Index }
func (p *pendingWrite) last() uint64  { return p.entries[len(p.entries)-1].Index }

// StoreInBackground is like StoreLogs, but returns before the entries are written.
// They can be read at once. The goroutine that writes them calls onStart first,
// and onDone with the result; neither may write to the log.
//
// Every other write waits for this one. So at most one frame is not synced, which
// is how a torn end is told from damage. And once a later term or a vote is
// stored, these entries are durable too.
func (l *Log) StoreInBackground(entries []*raft.Log, onStart func(), onDone func(error)) error {
	if len(entries) == 0 {
		return nil
	}
	p, err := l.beginEntries(entries)
	if err != nil {
		return err
	}
	pending := &pendingWrite{entries: entries, synced: make(chan struct{})}
	l.pending.Store(pending)
	go func() {
		defer l.end()
		onStart()
		err := l.writeEntries(p, entries)
		if err == nil {
			l.pending.Store(nil)
			close(pending.synced)
		}
		onDone(err)
	}()
	return nil
}

// LimitToSynced returns the index of a stored entry if it is synced, and otherwise
// the index of the last entry that is.
func (l *Log) LimitToSynced(index uint64) uint64 {
	if p := l.pending.Load(); p != nil {
		return min(index, p.first()-1)
	}
	return index
}

// WaitSynced waits until a stored entry is synced. It returns an error if the log
// fails or ctx ends before that.
func (l *Log) WaitSynced(ctx context.Context, index uint64) error {
	if planted.Is(planted.TwoWritesUnsynced) && l.begin() == nil { // one sync for all frames since the last one
		defer l.end()
		return diskfs.SyncData(l.segments[len(l.segments)-1].file)
	}
	p := l.pending.Load()
	if p == nil || index < p.first() {
		return nil
	}
	select {
	case <-p.synced:
		return nil
	case <-l.dead:
		return l.failure
	case <-ctx.Done():
		return ctx.Err()
	}
}
