package replication

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// deliveries records how a leader's entries and images get to each follower. Answers to
// heartbeats say nothing about that: a link may pass small packets and lose large ones.
type deliveries struct {
	timeout time.Duration // of a request that makes no progress

	mu sync.Mutex
	to map[raft.ServerID]*delivery
}

// delivery is the state of one follower in one term.
type delivery struct {
	term    uint64
	matched uint64 // its log is known to match the leader's up to here
	stored  uint64 // the highest end of its log that it has reported
	refused uint64 // the lowest previous index that it has refused; 0: none
	steps   uint64 // increases whenever one of these three has changed

	begun  time.Time // of the request in flight; zero: there is none
	wasted int       // slow requests that have failed since the last step

	beat     time.Time // of its last answer to a heartbeat
	returned time.Time // when it answered again after a silence; zero: a request has ended since
}

const (
	// After so many slow requests have failed in a row, another one is no progress.
	wastedMax = 2

	// The library pauses for up to 10.24 s between requests to a follower that was down.
	retryPauseMax = 11 * time.Second
)

// of returns a follower's state. The caller holds mu.
func (d *deliveries) of(id raft.ServerID, term uint64) *delivery {
	f := d.to[id]
	switch {
	case f == nil || f.term < term:
		f = &delivery{term: term}
		d.to[id] = f
	case f.term > term: // a request of an earlier leadership has ended late
		return new(delivery)
	}
	return f
}

// begin notes that a request with entries or an image is being sent.
func (d *deliveries) begin(id raft.ServerID, term uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.of(id, term).begun = time.Now()
}

// endEntries notes the result of an AppendEntries.
func (d *deliveries) endEntries(id raft.ServerID, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := d.of(id, args.Term)
	if !isBeat(args) {
		d.end(f, err)
	}
	if err != nil || resp.Term != args.Term {
		return
	}
	f.raise(&f.stored, resp.LastLog) // a slow disk stores entries after their request has timed out
	switch {
	case isBeat(args):
		now := time.Now()
		if now.Sub(f.beat) > d.timeout {
			f.returned = now
		}
		f.beat = now
	case resp.Success:
		f.raise(&f.matched, args.PrevLogEntry+uint64(len(args.Entries)))
	case f.refused == 0 || args.PrevLogEntry < f.refused: // the search for the last common entry continues
		f.refused = args.PrevLogEntry
		f.step()
	}
}

// endImage notes the result of an InstallSnapshot.
func (d *deliveries) endImage(id raft.ServerID, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := d.of(id, args.Term)
	d.end(f, err)
	if err == nil && resp.Success {
		f.raise(&f.matched, args.LastLogIndex)
	}
}

func (d *deliveries) end(f *delivery, err error) {
	if err != nil && d.isSlow(f) {
		f.wasted++
	}
	f.begun, f.returned = time.Time{}, time.Time{}
}

// isSlow reports whether the request in flight has outlived its time limit. Only the
// receiver's progress notes postpone that limit (see package peer), so its bytes arrive.
func (d *deliveries) isSlow(f *delivery) bool {
	return !f.begun.IsZero() && time.Since(f.begun) > d.timeout+d.timeout/4
}

// look returns a follower's steps so far. excused is true if it needs none at present: it has
// the entry with the given index, a slow request is reaching it, or it was not tried yet
// since it returned.
func (d *deliveries) look(id raft.ServerID, term, index uint64) (steps uint64, excused bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := d.of(id, term)
	receives := d.isSlow(f) && f.wasted < wastedMax
	untried := !f.returned.IsZero() && time.Since(f.returned) < retryPauseMax
	return f.steps, f.matched >= index || receives || untried
}

func (f *delivery) raise(index *uint64, to uint64) {
	if to > *index {
		*index = to
		f.step()
	}
}

func (f *delivery) step() { f.steps, f.wasted = f.steps+1, 0 }
