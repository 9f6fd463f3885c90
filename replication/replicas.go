package replication

import "github.com/firndb/firn/replication/raftlog"

// replicas records which members only serve reads, as each of them reports. To
// Raft they are learners. The record is permanent, so that a read replica that
// is down is not shown as a learner that will become a voter.
type replicas struct{ memberFacts[bool] }

var nameReplicas = []byte("FirnReplicas") // the name under which the log stores them

func (r *replicas) load(log *raftlog.Log) error { return r.memberFacts.load(log, nameReplicas) }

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
