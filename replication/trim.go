package replication

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/task"
)

// trimTask shortens the log. Raft itself never does (see rules.go): it counts
// entries, from the end of the log, and an entry may have a hundred bytes or
// megabytes. It also does not know which entries are still needed.
func (n *Node) trimTask() task.Task {
	every := max(n.o.Timing.Exchange/4, 10*time.Millisecond)
	// Replica task: Trims the Raft log. If it fails: The log grows.
	return task.Task{
		Name: "trim-log", Delay: every, Warning: "the Raft log was not shortened",
		Step: func(context.Context) (task.Next, error) {
			begun := n.o.Elapsed()
			err := n.trim()
			return task.After(every - (n.o.Elapsed() - begun)), err
		},
	}
}

// trim takes a snapshot if one is due, and removes entries if that frees enough.
func (n *Node) trim() error {
	if n.failure() != nil {
		return nil
	}
	if err := n.snapshot(); err != nil || n.isClosing() {
		return err
	}
	log := n.o.Log
	if _, _, waiting := log.Received(); waiting {
		return nil
	}
	first, last, err := bounds(log)
	if err != nil || last == 0 {
		return err
	}
	newest, _ := log.Snapshot()
	from := min(n.keepFrom(), newest.Index+1)
	least := n.o.Limits.SnapshotBytes
	if purge := n.purge.Load(); purge >= first {
		_, backup := n.backupFrom()
		from, least = max(from, min(purge+1, n.neededFrom(), backup, newest.Index+1)), 0
	}
	if from <= first || log.BytesFrom(first)-log.BytesFrom(from) < least {
		return nil
	}
	if err := n.disk.DeleteRange(first, from-1); err != nil {
		return err
	}
	n.log.Debug("the log was shortened", "first", from, "last", last)
	return nil
}

// snapshot takes a snapshot if the entries after the last one exceed the limit, or
// for PurgeLog.
func (n *Node) snapshot() error {
	newest, _ := n.o.Log.Snapshot()
	done, _ := n.o.Machine.Applied()
	purge := n.purge.Load()
	wanted := newest.Index < purge && purge < done
	if done <= newest.Index || !wanted && n.o.Log.IndexForBytes(n.o.Limits.SnapshotBytes) <= newest.Index+1 {
		return nil
	}
	err := await(n.ctx, n.raft.Snapshot())
	if err == raft.ErrNothingNewToSnapshot || n.isClosing() {
		return nil
	}
	return err
}

// keepFrom returns the first entry to keep. That is decided by size, unless a
// replica that is behind or the backup needs earlier ones. While the disk is short
// of space, such a replica has to wait, and the backup gets a gap.
func (n *Node) keepFrom() uint64 {
	usual := n.o.Log.IndexForBytes(n.o.Limits.TrailingBytes)
	if n.space.ample() {
		n.images.resume()
		backup, _ := n.backupFrom()
		return min(usual, n.neededFrom(), backup)
	}
	n.images.giveUp(usual, firn.Errorf(firn.ErrNoSpace, "node %s has %d bytes free, less than %d (twice its reserve), so it cannot keep the log for a full copy in progress; free disk space on it",
		n.o.ID, n.space.free.Load(), 2*n.space.reserve))
	return usual
}

// ShortOfSpace reports whether less than twice the reserve is free on the disk.
func (n *Node) ShortOfSpace() bool { return !n.space.ample() }

// spareBytes returns how much can be written until the disk is short of space.
func (n *Node) spareBytes() uint64 {
	return max(n.space.free.Load(), 2*n.space.reserve) - 2*n.space.reserve
}

// catchUpTime is how long a replica may apply nothing and still count as
// catching up.
const catchUpTime = time.Minute

// neededFrom returns the first entry that replicas need that are behind: those
// that are sent an image, by this node or another one, and those that catch up.
// Every node keeps these entries, because any may be the next leader.
func (n *Node) neededFrom() uint64 {
	from, ok := n.images.needed(func(id string) (uint64, bool) {
		p := n.exchange.peer(id)
		return p.report.Applied, p.up
	})
	if !ok {
		from = 1<<64 - 1
	}
	n.exchange.mu.Lock()
	defer n.exchange.mu.Unlock()
	for _, p := range n.exchange.peers {
		if !p.up {
			continue
		}
		for _, c := range p.report.Copies {
			if c.GivenUp == "" {
				from = min(from, c.Index)
			}
		}
		if time.Since(p.advanced) < catchUpTime {
			from = min(from, p.report.Applied)
		}
	}
	return from
}
