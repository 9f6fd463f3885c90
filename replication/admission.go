package replication

import (
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/planted"
	"github.com/firndb/firn/replication/raftlog"
)

// admission prevents a member from returning with an empty disk. Such a member
// has forgotten its votes, so it could vote twice in a term. It has also lost
// entries that it acknowledged, and a majority may rely on them.
//
// Every directory gets an id when it is first used. Members tell each other
// their ids, and each permanently records the first id that it gets from a
// member. A new directory takes no part in Raft (its gate is closed) until a
// majority of the members has recorded its id, and no member refuses it because
// it has recorded another id. A node that is still refused after some seconds
// stops with an error that explains this. When a member is removed, its record
// is deleted, so that its name can join again.
type admission struct {
	// Set by Open, then only read.
	log  *raftlog.Log
	disk firn.ID

	admitted atomic.Bool
	disks    memberFacts[firn.ID]
}

// The names under which the log stores these records, next to Raft's own.
var (
	nameDisk     = []byte("FirnDisk")
	nameAdmitted = []byte("FirnAdmitted")
	nameDisks    = []byte("FirnDisks")
)

// load reads the records. A directory that is used for the first time gets its
// id.
func (a *admission) load() error {
	if err := a.disks.load(a.log, nameDisks); err != nil {
		return firn.Errorf(firn.ErrDamaged, "the members' disks in the Raft log cannot be read: %v", err)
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
	stored := a.disks.update(func(disks map[string]firn.ID) {
		known := disks[id]
		if known != disk && !known.IsZero() && votes && !admitted && !planted.Is(planted.EmptyDiskVotes) { // it returns without its data
			refused = "it is a member whose disk was another one (" + known.String() + ", now " + disk.String() + ")"
		} else if known != disk {
			disks[id] = disk
		}
	})
	return stored && refused == "", refused
}

// seekAdmission opens the gate once a majority of the voters has recorded this
// disk.
func (n *Node) seekAdmission() {
	a := &n.admission
	if a.admitted.Load() {
		return
	}
	voters, knowing := 0, 0
	for _, m := range n.memberList() {
		if !m.Voter {
			continue
		}
		voters++
		p := n.exchange.peer(m.ID)
		if p.up && !p.refusedSince.IsZero() {
			return // see heed
		}
		if m.ID == n.o.ID || p.up && p.knows {
			knowing++
		}
	}
	if voters == 0 || knowing < voters/2+1 {
		return
	}
	if err := a.log.SetUint64(nameAdmitted, 1); err != nil {
		return // the log stops the node
	}
	a.admitted.Store(true)
	n.transport.admit(gateAdmission)
	n.log.Info("this node's disk is known to a majority; it takes part from now on", "disk", a.disk)
}
