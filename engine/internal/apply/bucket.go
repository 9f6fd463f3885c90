package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

func (a *Applier) setBucketRecord(item *command.SetBucketRecord) error {
	if a.version < command.VersionBucketRecord {
		return firn.Errorf(firn.ErrInvalid, "a record of the bucket needs cluster version %d; upgrade and start every node first", command.VersionBucketRecord)
	}
	if item.Term != a.term || item.Replaces != a.bucket.Index {
		return firn.Errorf(firn.ErrUnavailable, "the leader or the cluster's bucket settings changed during the request; try again")
	}
	a.bucket = keys.BucketRecord{Index: a.index, Term: a.term, Data: string(item.Data)}
	return a.set(keys.Meta(keys.MetaBucket), a.bucket.Append(nil))
}

// recordTermEnd notes where the term of the bucket's record has ended. That shows, long after the
// Raft log is gone, which entries the leader of that term can have uploaded for this store.
func (a *Applier) recordTermEnd() error {
	if a.bucket.Index == 0 || a.bucket.TermEnd != 0 || a.bucket.Term == a.term {
		return nil
	}
	a.bucket.TermEnd = a.progress.Index
	return a.set(keys.Meta(keys.MetaBucket), a.bucket.Append(nil))
}
