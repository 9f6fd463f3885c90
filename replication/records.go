package replication

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// loadRecords reads what this node keeps in the log beside Raft's own data, and records its start.
func (n *Node) loadRecords() error {
	log := n.o.Log
	applied, _ := n.o.Machine.Applied()
	n.admission.log = log
	err := errors.Join(
		n.admission.load(),
		n.replicas.load(log),
		n.identity.load(&n.o),
		n.committed.load(log, applied),
		n.sightings.load(log, nameSightings),
		n.incidents.load(log, nameIncidents),
	)
	if err != nil {
		return err
	}
	if err := n.lineage.load(log, n.process); err != nil {
		return err
	}
	if n.lineage.record.Load().Outdated != "" {
		n.outdated.floor.Store(new(floor))
	}
	n.publishRecoveries()
	return nil
}

// noteStoring is called before entries are written, and adds the records that go with them.
func (n *Node) noteStoring(entries []*raft.Log) {
	n.identity.noteStored(entries)
	n.noteCommitted()
}

// noteApplied is called after the machine has applied entries.
func (n *Node) noteApplied() {
	n.identity.noteApplied()
	n.recent.add(n.o.Machine)
}

// saveRecords writes the records that wait for entries, if none come. Under load it does nothing,
// so the records cost no sync. It has a goroutine of its own, because the disk may be slow.
func (n *Node) saveRecords() {
	tick := time.NewTicker(n.o.Timing.Heartbeat / 3)
	defer tick.Stop()
	var before uint64
	for {
		select {
		case <-tick.C:
		case <-n.closing:
			return
		}
		n.noteCommitted()
		n.committed.noteTerms()
		last := n.raft.LastIndex()
		if last == before {
			n.writeRecords()
		}
		before = last
	}
}

func (n *Node) writeRecords() {
	if !n.space.full.Load() {
		_ = n.o.Log.WriteLater() // if this fails, the log stops the node
	}
}
