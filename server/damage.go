package server

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// Damage returns an error that describes damage to the node's store, or nil.
// The node serves the intact data, and refuses to serve damaged data.
func (n *Node) Damage() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.replica == nil {
		return nil
	}
	return n.replica.damage
}

func (n *Node) damageOf(r *replica) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return r.damage
}

// whole records that all of a replica's data was read and is intact, so damage
// that an earlier process recorded is repaired. It does nothing if the store
// could not be opened.
func (n *Node) whole(r *replica) error {
	if n.damageOf(r) == nil || r.lost != nil {
		return nil
	}
	r.raft.Damaged(nil)
	n.mu.Lock()
	r.damage = nil
	n.mu.Unlock()
	n.metrics.Damaged(false)
	return n.dir.forgetDamage()
}

// damaged records damage to a replica's store and starts the repair. It returns
// at once, because the caller may hold locks of Pebble.
func (n *Node) damaged(r *replica, err error) {
	n.log.Error("corruption found", "repair", "store", "error", err)
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.damage != nil {
		return
	}
	r.damage = err
	n.metrics.Damaged(true)
	if !n.closing {
		n.running.Go(func() { n.repair(r, err) })
	}
}

// judge acts on the report of a check of the whole store.
func (n *Node) judge(r *replica, report engine.Report) {
	if len(report.Faults) > 0 {
		n.damaged(r, errFaults(report.Faults))
	}
}

// errFaults describes the first fault. If that one is about a file, it adds the
// first one that has a position in the log.
func errFaults(faults []engine.Fault) error {
	text := place(faults[0])
	for _, f := range faults {
		if faults[0].Position == 0 && f.Position > 0 {
			text += "; and " + place(f)
			break
		}
	}
	return firn.Errorf(firn.ErrDamaged, "the store's files are corrupt, with %d faults: %s", len(faults), text)
}

func place(f engine.Fault) string {
	text := f.Text
	if f.Stream != "" {
		text += fmt.Sprintf(" (stream %s)", f.Stream)
	}
	if f.Position > 0 {
		text += fmt.Sprintf(" (position %d)", f.Position)
	}
	return text
}
