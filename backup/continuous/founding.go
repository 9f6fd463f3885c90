package continuous

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

// ClusterIn returns the cluster whose backups are in a bucket; zero if there are none. A node asks
// before it founds a cluster, because its directory may be empty by mistake.
func ClusterIn(ctx context.Context, b bucket.Bucket) (firn.ID, error) {
	all, err := Histories(ctx, b)
	if err != nil {
		return firn.ID{}, err
	}
	return clusterOf(ctx, b, all)
}

// checkFounding repeats that question for a cluster that was founded without an answer. A cluster that
// is given another's bucket later only has wrong flags, and keeps accepting changes.
func (l *lead) checkFounding(ctx context.Context) error {
	r, err := readRecord(l.Engine)
	if err != nil {
		return err
	}
	if l.IsUnchecked && r.index == 0 {
		r.Unchecked = true
		if err := r.save(ctx, l.Engine, l.replica, l.term); err != nil {
			return err
		}
		return l.checkFounding(ctx)
	}
	if !r.Unchecked || !r.FoundedBeside.IsZero() {
		return nil
	}
	earlier, err := ClusterIn(ctx, l.Bucket)
	if err != nil || earlier.IsZero() || earlier == r.Cluster {
		return err
	}
	r.FoundedBeside = earlier
	return r.save(ctx, l.Engine, l.replica, l.term)
}
