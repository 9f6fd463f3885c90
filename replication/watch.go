package replication

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// refusal records since when a leader has refused everything because of a
// transfer of leadership. The library may not notice that the transfer has
// ended, and then refuses forever.
type refusal struct{ stopwatch }

func (r *refusal) note(err error) {
	if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		r.stop()
		return
	}
	now := time.Now()
	r.since.CompareAndSwap(nil, &now)
}

// patience counts how many checks in a row have found the same operation
// running. It counts checks instead of time, because a process that was paused
// or starved has not seen its disk hang.
type patience struct {
	of    *stopwatch
	since *time.Time
	looks int

	progress func() uint64 // a change starts the count again; may be nil
	steps    uint64        // its last result
}

// look is count, and gives an operation that is still running its turns on a core before the next check.
func (p *patience) look() int {
	if p.count() > 0 {
		sleep.LetOthersRun()
	}
	return p.looks
}

// count returns how many checks have found the current operation running.
func (p *patience) count() int {
	since, before := p.of.since.Load(), p.steps
	if p.progress != nil {
		p.steps = p.progress()
	}
	if since == nil || since != p.since || p.steps != before {
		p.since, p.looks = since, 0
		return 0
	}
	p.looks++
	return p.looks
}

// watch stops the node when a write or an apply hangs. Otherwise a leader with
// a hanging disk or machine would stay the leader forever, because it still
// sends heartbeats.
//
// Some time before that, a leader stops communicating, so that the others elect
// a new one. If its disk recovers, this has only cost an election, not a node.
func (n *Node) watch() {
	const looks, silent = 16, 12
	limit := n.o.Timing.Stall
	tick := time.NewTicker(limit / looks)
	defer tick.Stop()
	write := patience{of: &n.disk.write, progress: n.o.Log.EncodingProgress}
	background := patience{of: &n.disk.background, progress: n.o.Log.EncodingProgress}
	apply, refusing := n.newApplyWatch(), patience{of: &n.refusal.stopwatch}
	for {
		select {
		case <-tick.C:
		case <-n.closing:
			return
		}
		writes := max(write.look(), background.look())
		applies, applyErr := apply.check(looks, limit)
		if stalled := max(writes, applies) >= silent; !stalled {
			n.transport.admit(gateStall)
		} else if _, leads := n.leading(); leads {
			n.transport.bar(gateStall)
		}
		if writes >= looks {
			n.fatal(firn.Errorf(firn.ErrUnavailable, "a write to the Raft log has not ended for %v; check the disk, then start the node again", limit))
		}
		if applyErr != nil {
			n.fatal(applyErr)
		}
		// If the log fails while Raft reads it or writes its term, Raft's goroutine
		// ends. Without this check, entries in flight would never be answered.
		if _, err := n.o.Log.LastIndex(); err != nil {
			n.diskFailed(err)
		}
		if time.Duration(refusing.look())*(limit/looks) >= n.o.Timing.Refusal {
			n.watchRefusal()
		}
	}
}

// watchRefusal stops a leader that has refused appends for too long. To check
// whether it still does, it requests a change of the members that is
// impossible, because it refers to a configuration that does not exist. So the
// check writes nothing.
func (n *Node) watchRefusal() {
	if _, leads := n.leading(); !leads {
		n.refusal.note(nil)
		return
	}
	probe := n.raft.DemoteVoter("", 1<<63, n.o.Timing.Heartbeat)
	err := probe.Error()
	n.refusal.note(err)
	if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		n.fatal(firn.Errorf(firn.ErrUnavailable, "this node leads and has refused every append for more than %v, because a transfer of leadership did not end; start it again", n.o.Timing.Refusal))
	}
}
