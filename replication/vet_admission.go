package replication

import (
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/internal/trust"
	"github.com/firndb/firn/replication/raftlog"
)

// admission keeps the records of [trust.Disks], and whether this directory may take part in Raft.
type admission struct {
	// Set by Open, then only read.
	log  *raftlog.Log
	disk firn.ID

	admitted atomic.Bool
	disks    memberFacts[firn.ID]
	retired  memberFacts[trust.Retired]
}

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

func (a *admission) records() trust.Disks {
	return trust.Disks{Own: a.disk, Recorded: a.disks.all(), Retired: a.retired.all()}
}

// record records a member's disk, unless it is refused.
func (a *admission) record(id string, disk firn.ID, admitted, votes bool) (recorded bool, refused string) {
	if known := a.records(); known.Recorded[id] != disk && known.Refusal(id, disk, admitted, votes) == "" {
		a.retire(id)
	}
	stored := a.disks.update(func(disks map[string]firn.ID) {
		if refused = a.records().Refusal(id, disk, admitted, votes); refused == "" {
			disks[id] = disk
		}
	})
	return stored && refused == "", refused
}

// retire notes that a member's recorded disk is about to be forgotten.
func (a *admission) retire(id string) {
	if disk := a.disks.get(id); !disk.IsZero() {
		a.retired.update(func(all map[string]trust.Retired) { all[id] = all[id].With(disk) })
	}
}

// forgetRemovedDisks deletes the records of nodes that an applied change of the
// members does not name. After a crash old changes are applied again, so those
// who are members now keep theirs.
func (v *vetter) forgetRemovedDisks(applied raft.Configuration) {
	r := v.n.transport.raft.Load()
	if r == nil {
		return // Raft is being created
	}
	keep := slices.Concat(applied.Servers, r.GetConfiguration().Configuration().Servers)
	isGone := func(id string) bool {
		return !slices.ContainsFunc(keep, func(s raft.Server) bool { return string(s.ID) == id })
	}
	for _, id := range slices.Sorted(maps.Keys(v.admission.disks.all())) {
		if isGone(id) {
			v.admission.retire(id)
		}
	}
	v.admission.disks.forget(isGone)
	v.incidents.update(func(all map[string]trust.Incident) {
		maps.DeleteFunc(all, func(_ string, i trust.Incident) bool { return i.Kind != trust.KindRecovery && isGone(i.Node) })
	})
}

// refusalRounds is the number of exchanges after which a node accepts that it is refused.
const refusalRounds = 5

// heed acts on a member's word about this node's disk, and returns since when it refuses it.
// added says that the leader has this node as a member without a vote.
func (v *vetter) heed(r trust.Refusal, added bool) time.Time {
	n := v.n
	r.Excused = added || v.admission.admitted.Load()
	since, err := trust.Heed(n.o.ID, r, time.Now(), refusalRounds*n.o.Timing.Exchange)
	if r.Since.IsZero() && !since.IsZero() {
		n.log.Warn("a member refused this node; this is temporary if the node was removed and has rejoined", "by", r.By, "reason", r.Why)
	}
	_ = v.stopFor(err)
	return since
}

// seekAdmission opens the gate once enough voters have recorded this disk.
func (v *vetter) seekAdmission() {
	a := &v.admission
	if a.admitted.Load() || !v.view().HasWitnesses() {
		return
	}
	if err := a.log.SetUint64(nameAdmitted, 1); err != nil {
		return // the log stops the node
	}
	a.admitted.Store(true)
	v.n.transport.admit(gateAdmission)
	v.n.log.Info("a quorum has recorded this node's disk; the node is admitted to the cluster", "disk", a.disk)
}
