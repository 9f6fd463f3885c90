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

// checkFounding repeats that question for a cluster that was founded without an answer, or on a share
// that was not mounted. A cluster that is given another's bucket later only has wrong flags, and keeps
// accepting changes.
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
	hasWrittenThere := r.Settings.URL == l.Bucket.String() && len(r.Claims) > 0
	mayHavePredecessor := r.Unchecked || hasWrittenThere
	if !mayHavePredecessor || !r.FoundedBeside.IsZero() {
		return nil
	}
	earlier, err := ClusterIn(ctx, l.Bucket)
	if err != nil || earlier.IsZero() || earlier == r.Cluster || earlier == r.Unrelated {
		return err
	}
	if !r.Unchecked {
		if isPredecessor, err := l.hasEndedBeforeFirstEvent(ctx, earlier); err != nil || !isPredecessor {
			return err
		}
	}
	r.FoundedBeside = earlier
	return r.save(ctx, l.Engine, l.replica, l.term)
}

// hasEndedBeforeFirstEvent reports whether another cluster has uploaded nothing since this one has events.
func (e *env) hasEndedBeforeFirstEvent(ctx context.Context, cluster firn.ID) (bool, error) {
	if head, _ := e.Engine.Head(); head == 0 {
		return true, nil
	}
	first, err := e.Engine.TimeAt(1)
	if err != nil {
		return false, err
	}
	all, err := Histories(ctx, e.Bucket)
	for _, h := range all {
		if h.Cluster != cluster {
			continue
		}
		end, err := (&Store{History: h, bucket: e.Bucket}).newestEnd(ctx)
		if err != nil || later(h.Begun, end.modified).After(first) {
			return false, err
		}
	}
	return err == nil, err
}
