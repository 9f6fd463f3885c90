package replication

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/raftlog"
)

// replicas records which members only serve reads, as each of them reports. To
// Raft they are learners. The record is permanent, so that a read replica that
// is down is not shown as a learner that will become a voter.
type replicas struct{ memberFacts[bool] }

var nameReplicas = []byte("FirnReplicas") // the name under which the log stores them

func (r *replicas) load(log *raftlog.Log) error {
	if err := r.memberFacts.load(log, nameReplicas); err != nil {
		return firn.Errorf(firn.ErrDamaged, "the read replicas in the Raft log cannot be read: %v", err)
	}
	return nil
}

// note records what a member has reported about itself.
func (r *replicas) note(id string, replica bool) {
	r.update(func(ids map[string]bool) {
		if replica {
			ids[id] = true
		} else {
			delete(ids, id)
		}
	})
}
