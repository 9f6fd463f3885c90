package replication

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/internal/trust"
)

// load reads what this node keeps in the log beside Raft's own data, and records its start.
func (v *vetter) load(n *Node) error {
	log := n.o.Log
	applied, _ := n.o.Machine.Applied()
	v.n, v.process, v.met, v.admission.log = n, firn.NewID(), make(map[string]trust.Standing), log
	err := errors.Join(
		v.admission.load(),
		v.identity.load(&n.o),
		v.committed.load(log, applied),
		v.sightings.load(log, nameSightings),
		v.incidents.load(log, nameIncidents),
		v.shown.load(log, nameShown),
	)
	if err != nil {
		return err
	}
	if err := v.lineage.load(log, v.admission.disk, v.process); err != nil {
		return err
	}
	if v.lineage.record.Load().Outdated != "" {
		v.outdated.floor.Store(new(trust.Floor))
	}
	v.publishRecoveries()
	return nil
}

// report returns what this node says about its directory in each status.
func (v *vetter) report() trust.Report {
	n := v.n
	applied, _ := n.o.Machine.Applied()
	return trust.Report{
		ID: n.o.ID, Peer: n.o.Port.Addr(), Knows: n.o.Machine.Knows(), Term: n.raft.CurrentTerm(), Applied: applied, Commit: n.commitIndex(),
		Disk: v.admission.disk, Process: v.process, Admitted: v.admission.admitted.Load() && !v.outdated.is(), Outdated: v.outdatedTrouble(),
	}
}

// addEvidence adds to a report what [vetter.meet] needs. It may read the log.
func (v *vetter) addEvidence(r *trust.Report) {
	identity := v.identity.claimed()
	last, _ := lastEntry(v.n.o.Log) // if this fails, the log stops the node
	v.noteCommitted()
	r.ClusterID, r.History, r.Start, r.Last, r.Tip = identity.Cluster, identity.History, v.lineage.run.Start, last, v.committed.newest()
	term, leads := v.n.leading()
	r.Leads = leads && term == r.Term
	r.Incidents, r.TermStart, r.SendsTerms = v.allIncidents().List(), v.committed.terms.Load().Last(), true
}

// noteStoring is called before entries are written, and adds the records that go with them.
func (v *vetter) noteStoring(entries []*raft.Log) {
	v.identity.noteStored(entries)
	v.noteCommitted()
}

// saveRecords writes the records that wait for entries, if none come. Under load it does nothing,
// so the records cost no sync. It has a goroutine of its own, because the disk may be slow.
func (v *vetter) saveRecords() {
	tick := time.NewTicker(v.n.o.Timing.Heartbeat / 3)
	defer tick.Stop()
	var before uint64
	for {
		select {
		case <-tick.C:
		case <-v.n.closing:
			return
		}
		v.noteCommitted()
		v.committed.noteTerms()
		last := v.n.raft.LastIndex()
		if last == before {
			v.writeRecords()
		}
		before = last
	}
}

func (v *vetter) writeRecords() {
	if !v.n.space.full.Load() {
		_ = v.n.o.Log.WriteLater() // if this fails, the log stops the node
	}
}
