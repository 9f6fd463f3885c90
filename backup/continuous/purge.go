package continuous

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine"
)

// Purged says what a bucket still holds of the events that a purge has removed from the nodes.
type Purged struct {
	URL string

	// Until is when the last backup with them expires, if the bucket can be reached; zero: they
	// were dropped. It includes the time for which the provider keeps deleted objects.
	Until time.Time

	NotDropped string    // why they were not dropped, although that was asked for
	Others     []firn.ID // other histories in the bucket, whose backups never expire by themselves
}

// Purged is called on the leader, once its files are purged. It has a new base taken, so that the
// older ones can expire. With drop it waits for that base, and removes all before it, unless the
// bucket has trouble. It calls alive about once a second meanwhile.
func (b *Backer) Purged(ctx context.Context, drop bool, alive func()) Purged {
	done := Purged{URL: b.Bucket.String(), Until: b.Now().Add(b.expiresWithin())}
	l := b.leading()
	var err error = errNotLeading
	if l != nil && !drop {
		l.wantBase("of a purge")
	}
	b.RefreshOthers(ctx)
	done.Others, _ = b.HistoriesKeeping(time.Time{})
	if l != nil && drop {
		if err = l.awaitDrop(ctx, alive); err == nil {
			done.Until = time.Time{}
		} else { // they must expire instead
			l.wantBase("of a purge")
		}
	}
	if drop && err != nil {
		done.NotDropped = err.Error()
	}
	done.Until = b.keptUntil(ctx, done.Until)
	if l != nil && (!l.controlsExpiry() || l.refusesDeletions(ctx)) {
		done.Until = bucket.NoKnownEnd()
	}
	return done
}

// PurgedWithoutBucket is [Backer.Purged] for a leader that has no bucket; nil if its cluster has none.
func PurgedWithoutBucket(e *engine.Engine, drop bool) (*Purged, error) {
	s, err := Remembered(e)
	if err != nil || s.URL == "" {
		return nil, err
	}
	done := &Purged{URL: s.URL, Until: bucket.NoKnownEnd()} // nothing expires while it leads
	if drop {
		done.NotDropped = "the leader has no --bucket, although the cluster has one"
	}
	return done, nil
}

// controlsExpiry is false if the cluster has backups that stay until a person acts.
func (l *lead) controlsExpiry() bool {
	s, err := Remembered(l.Engine)
	isElsewhere := s.URL != "" && s.URL != l.Bucket.String()
	isContested := l.owner.refused() != nil || l.owner.objection() != nil
	return err == nil && !isElsewhere && !isContested && l.checkFlags() == nil && l.checkLocationConfirmed() == nil
}

// refusesDeletions asks the bucket briefly. If that fails, it goes by what the leader has seen.
func (l *lead) refusesDeletions(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, rulesWait)
	defer cancel()
	if l.hasBegun() && l.failure(shipping) == nil {
		_ = l.probeDeletion(ctx)
	}
	return l.deletionAdvice() != ""
}

// expiresWithin returns how long the bucket keeps what is purged at this moment.
func (e *env) expiresWithin() time.Duration {
	keep := e.keep()
	within := min(baseEvery, keep) + keep + min(checkEvery, keep) // if the leader changes first, the base is the next daily one
	retired, err := e.Engine.RetiredObjects()
	if mayArchive := e.ArchiveAfter > 0 || e.ArchiveAbove > 0; mayArchive || err != nil || len(retired) > 0 {
		within += e.deleteDelay()
	}
	return within
}

// uploadWait is how long a bucket may take for the last entries before it counts as away.
const uploadWait = 5 * time.Second

func (l *lead) awaitDrop(ctx context.Context, alive func()) error {
	// No object that stays may have entries from before the purge.
	limited, cancel := context.WithTimeout(ctx, uploadWait)
	defer cancel()
	if err := l.awaitUpload(limited); limited.Err() != nil {
		return firn.Errorf(firn.ErrUnavailable, "the latest entries were not uploaded to the bucket within %v; purge again when the backup has caught up", uploadWait)
	} else if err != nil {
		return err
	}
	done, drops := make(chan error, 1), l.drops
	for {
		select {
		case drops <- done:
			drops = nil
		case err := <-done:
			if errors.Is(err, context.Canceled) { // by the end of the term
				return errNotLeading
			}
			return err
		case <-time.After(time.Second):
			alive()
		case <-l.ended:
			return errNotLeading
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (m *maintainer) drop(ctx context.Context) error {
	if err := m.lead.owner.checkNotMoved(); err != nil {
		return err
	}
	if err := m.lead.owner.proveUncontested(ctx); err != nil {
		return err
	}
	if err := m.checkLocationConfirmed(); err != nil { // the backups with the purged events may be elsewhere
		return err
	}
	b, err := m.takeBase(ctx, "backups are dropped")
	if err != nil {
		return err
	}
	if err := m.removeBefore(ctx, b, m.Now().Add(unfinishedLasts)); err != nil { // also the files of unfinished bases, by any clock
		return err
	}
	err = m.objects.drop(ctx, b)
	if _, isIgnored := errors.AsType[notDeletedError](err); isIgnored || errors.Is(err, firn.ErrForbidden) {
		m.lead.noteRemoval(ctx, err)
	}
	return err
}
