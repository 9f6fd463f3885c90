package continuous

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/ancestry"
	"github.com/firndb/firn/internal/task"
)

// otherHistories is what a node has last seen of its cluster's other histories. No node deletes their
// backups, because one of them may turn out to be the only way back.
type otherHistories struct {
	rivals []rival
	all    []otherHistory
}

type otherHistory struct {
	id firn.ID

	// since is the earliest time at which it has copied the store; zero if that is not known.
	since time.Time
}

// watchOthers runs on every node, so that one without a leader knows them too.
func (b *Backer) watchOthers(ctx context.Context) (task.Next, error) {
	_, history := b.Engine.Identity()
	if firn.ID(history).IsZero() {
		return task.Skip(b.tick()), nil
	}
	b.tryToOpen(ctx)
	if err := b.LookForReplacement(ctx, history); err != nil {
		return task.Next{}, err
	}
	return task.After(b.claimsEvery() * 3), b.listOthers(ctx)
}

// tryToOpen finds out whether this node could back up. One success counts for good, so that outages of the
// bucket move no leadership.
func (b *Backer) tryToOpen(ctx context.Context) {
	if b.hasOpened.Load() {
		return
	}
	cluster, history := b.Engine.Identity()
	_, err := openToWrite(ctx, b.Bucket, History{Cluster: cluster, ID: history})
	b.hasOpened.Store(err == nil || errors.Is(err, firn.ErrDamaged)) // the leader writes a missing marker
	b.hasTriedToOpen.Store(true)
}

func (b *Backer) isShutOut() bool { return b.hasTriedToOpen.Load() && !b.hasOpened.Load() }

// shutOutWarnings names the nodes that could not take the backup over.
func (b *Backer) shutOutWarnings() (all []string) {
	const problem = " cannot open the bucket, so it leads last; give it the same --bucket-key, endpoint and credentials as the leader"
	if b.isShutOut() {
		all = append(all, "this node"+problem)
	}
	for _, m := range b.replica.Members() {
		if m.report().IsShutOut {
			all = append(all, "the member "+m.ID+problem)
		}
	}
	return all
}

// RefreshOthers asks the bucket briefly. If that fails, what was last seen counts.
func (b *Backer) RefreshOthers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_ = b.listOthers(ctx)
}

// listOthers keeps the last result after an error.
func (b *Backer) listOthers(ctx context.Context) error {
	cluster, own := b.Engine.Identity()
	all, err := Histories(ctx, b.Bucket)
	if err != nil {
		return err
	}
	var found otherHistories
	if found.rivals, err = b.findRivals(ctx, all); err != nil {
		return err
	}
	holds, err := holdsOn(ctx, b.Bucket, own) // a restored store that has not run has only that
	if err != nil {
		return err
	}
	for _, h := range all {
		if h.Cluster != cluster || h.ID == own || slices.Contains(holds, h.ID) {
			continue
		}
		other := otherHistory{h.ID, h.Begun}
		if ancestry.Descends(own, h.ID) { // what it had purged itself has left with its expired bases
			bases, err := (&Store{History: h, bucket: b.Bucket}).Bases(ctx)
			if err != nil {
				return err
			}
			if len(bases) > 0 {
				other.since = bases[0].Taken
			}
		}
		found.all = append(found.all, other)
	}
	for _, id := range holds {
		found.all = append(found.all, otherHistory{id: id})
	}
	b.others.Store(&found)
	return nil
}

func (b *Backer) knownRivals() []rival {
	if known := b.others.Load(); known != nil {
		return known.rivals
	}
	return nil
}

// HistoriesKeeping returns the other histories whose backups may have what was purged at some time, or
// is not purged yet if that is zero. isKnown is false if this node has never listed them.
func (b *Backer) HistoriesKeeping(purged time.Time) (ids []firn.ID, isKnown bool) {
	known := b.others.Load()
	if known == nil {
		return nil, false
	}
	for _, h := range known.all {
		if purged.IsZero() || !h.since.After(purged) {
			ids = append(ids, h.id)
		}
	}
	return ids, true
}
