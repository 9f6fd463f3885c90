package replication

import (
	"errors"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/raftlog"
)

// admission prevents a member from returning with an empty disk. Such a member
// has forgotten its votes, so it could vote twice in a term. It has also lost
// entries that it acknowledged, and a majority may rely on them.
//
// Every directory gets an id when it is first used. Members tell each other
// their ids, and each permanently records the first id that it gets from a
// member. A new directory takes no part in Raft (its gate is closed) until
// enough voters have recorded its id, and no member refuses it because it has
// recorded another id. A node that is still refused after some seconds
// stops with an error that explains this. When a member is removed, its record
// is deleted, so that its name can join again. Its old disk is then refused in the
// place of the new one, although it was admitted once.
type admission struct {
	// Set by Open, then only read.
	log  *raftlog.Log
	disk firn.ID

	admitted atomic.Bool
	disks    memberFacts[firn.ID]
	retired  memberFacts[[retiredMax]firn.ID] // the earlier disks of each name, the newest first
}

const retiredMax = 4

// The names under which the log stores these records, next to Raft's own.
var (
	nameDisk     = []byte("FirnDisk")
	nameAdmitted = []byte("FirnAdmitted")
	nameDisks    = []byte("FirnDisks")
	nameRetired  = []byte("FirnRetiredDisks")
)

// load reads the records. A directory that is used for the first time gets its
// id.
func (a *admission) load() error {
	if err := errors.Join(a.disks.load(a.log, nameDisks), a.retired.load(a.log, nameRetired)); err != nil {
		return err
	}
	if done, err := a.log.GetUint64(nameAdmitted); err != nil {
		return err
	} else if done != 0 {
		a.admitted.Store(true)
	}
	b, err := a.log.Get(nameDisk)
	if err == nil && len(b) == len(a.disk) {
		copy(a.disk[:], b)
		return nil
	}
	a.disk = firn.NewID()
	return a.log.Set(nameDisk, a.disk[:])
}

// judge reports whether a member's disk is the recorded one. It records the
// disk if there is no record yet, if the member has no vote and so can do no
// harm, or if a majority has admitted the disk.
func (a *admission) judge(id string, disk firn.ID, admitted, votes bool) (recorded bool, refused string) {
	if known := a.disks.get(id); known != disk && a.refuses(id, disk, admitted, votes) == "" {
		a.retire(id)
	}
	stored := a.disks.update(func(disks map[string]firn.ID) {
		if refused = a.refuses(id, disk, admitted, votes); refused == "" {
			disks[id] = disk
		}
	})
	return stored && refused == "", refused
}

// recordFirstDisk records the disk of an older release from its answer, while the cluster looks new to
// both. That member may vote and then miss the cluster's id before it asks this node. Only the record then
// tells it from a node of another cluster. Later answers prove too little: the others may refuse that disk.
func (n *Node) recordFirstDisk(r *report) {
	looksNew := !n.identity.isKnown() && r.Term <= 1
	if !looksNew || r.keepsIdentity() {
		return
	}
	if _, isMember := n.member(r.ID); !isMember {
		return
	}
	n.admission.disks.update(func(disks map[string]firn.ID) {
		if disks[r.ID].IsZero() {
			disks[r.ID] = r.Disk
		}
	})
}

// refuses returns why judge would refuse a disk, or "".
func (a *admission) refuses(id string, disk firn.ID, admitted, votes bool) string {
	known := a.disks.get(id)
	isAnother := known != disk && !known.IsZero()
	if !isAnother || !votes || planted.Is(planted.EmptyDiskVotes) { // it returns without its data
		return ""
	}
	if a.isRetired(id, disk) {
		return "its disk " + disk.String() + " was replaced by " + known.String()
	}
	if admitted {
		return ""
	}
	return "it is a member whose disk has changed (was " + known.String() + ", now " + disk.String() + ")"
}

func (a *admission) isRetired(id string, disk firn.ID) bool {
	retired := a.retired.get(id)
	return !disk.IsZero() && slices.Contains(retired[:], disk)
}

// retire notes that a member's recorded disk is about to be forgotten.
func (a *admission) retire(id string) {
	disk := a.disks.get(id)
	a.retired.update(func(all map[string][retiredMax]firn.ID) {
		if earlier := all[id]; !disk.IsZero() && earlier[0] != disk {
			copy(earlier[1:], earlier[:])
			earlier[0] = disk
			all[id] = earlier
		}
	})
}

// forgetRemovedDisks deletes the records of nodes that an applied change of the
// members does not name. After a crash old changes are applied again, so those
// who are members now keep theirs.
func (n *Node) forgetRemovedDisks(applied raft.Configuration) {
	r := n.transport.raft.Load()
	if r == nil {
		return // Raft is being created
	}
	keep := slices.Concat(applied.Servers, r.GetConfiguration().Configuration().Servers)
	isGone := func(id string) bool {
		return !slices.ContainsFunc(keep, func(s raft.Server) bool { return string(s.ID) == id })
	}
	for _, id := range slices.Sorted(maps.Keys(*n.admission.disks.stored.Load())) {
		if isGone(id) {
			n.admission.retire(id)
		}
	}
	n.admission.disks.forget(isGone)
	n.incidents.update(func(all map[string]incident) {
		maps.DeleteFunc(all, func(_ string, i incident) bool { return i.Kind != incidentRecovery && isGone(i.Node) })
	})
}

// hasWitnesses reports whether a majority of the voters has recorded this disk,
// and none refuses it.
//
// Two majorities may have only this node in common, and it does not remember an
// earlier disk. So once there has been an election, the other witnesses must be
// half of the voters or more. Then one of them has also recorded the earlier disk.
func (n *Node) hasWitnesses() bool {
	voters, self, others, voted := 0, 0, 0, false
	for _, m := range n.memberList() {
		if !m.Voter {
			continue
		}
		voters++
		p := n.exchange.peer(m.ID)
		voted = voted || p.report.Term > 1
		switch {
		case m.ID == n.o.ID:
			self = 1
		case p.up && !p.refusedSince.IsZero():
			return false // see heed
		case p.up && p.knows:
			others++
		}
	}
	if voted && 2*others < voters && !planted.Is(planted.EmptyDiskVotes) {
		return false
	}
	return self+others > voters/2
}

// seekAdmission opens the gate once enough voters have recorded this disk.
func (n *Node) seekAdmission() {
	a := &n.admission
	if a.admitted.Load() || !n.hasWitnesses() {
		return
	}
	if err := a.log.SetUint64(nameAdmitted, 1); err != nil {
		return // the log stops the node
	}
	a.admitted.Store(true)
	n.transport.admit(gateAdmission)
	n.log.Info("a quorum has recorded this node's disk; the node is admitted to the cluster", "disk", a.disk)
}
