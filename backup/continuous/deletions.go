package continuous

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

// No setting in the S3 API shows a lock on a whole bucket, or a missing permission to delete. So the
// leader writes a probe, whose name is the time, and deletes it. A probe that stays tells later leaders
// for how long the bucket has refused.
const probesDir = "/probes/"

// refusedProbe is a probe that the bucket has not deleted.
type refusedProbe struct {
	cause error
	age   time.Duration
}

// probeDeletion finds out whether the bucket deletes a new object. After an error, the previous
// finding stays.
func (l *lead) probeDeletion(ctx context.Context) error {
	_, history := l.Engine.Identity()
	prefix := firn.ID(history).String() + probesDir
	if err := l.permit(ctx); err != nil {
		return err
	}
	refused, err := l.deleteProbes(ctx, prefix)
	if err == nil && refused == nil {
		refused, err = l.deleteNewProbe(ctx, prefix)
	}
	if err == nil {
		l.refusedProbe.Store(refused)
	}
	return err
}

func (l *lead) deleteNewProbe(ctx context.Context, prefix string) (*refusedProbe, error) {
	name := fmt.Sprint(prefix, l.Now().UnixNano())
	if err := put(ctx, l.Bucket, name, []byte("{}\n")); err != nil {
		return nil, err
	}
	_ = l.backer.Bucket.Delete(ctx, name) // one failure may be an outage, so the second attempt decides
	return l.deleteProbes(ctx, prefix)
}

// deleteProbes is not fenced, so that each failure is the bucket's.
func (l *lead) deleteProbes(ctx context.Context, prefix string) (refused *refusedProbe, _ error) {
	for o, err := range l.Bucket.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		if cause := l.backer.Bucket.Delete(ctx, o.Name); cause != nil {
			written, _ := strconv.ParseInt(path.Base(o.Name), 10, 64)
			refused = &refusedProbe{cause, l.Now().Sub(time.Unix(0, written))}
			break
		}
	}
	return refused, ctx.Err()
}

// removeAndConfirm is removeWhile with a second listing, because some servers acknowledge deletions
// that they do not make. What was uploaded meanwhile does not count.
func (s *Store) removeAndConfirm(ctx context.Context, prefix string, choose func(bucket.Object) (remove, more bool)) error {
	var lastName string
	var lastModified time.Time
	err := s.removeWhile(ctx, prefix, func(o bucket.Object) (remove, more bool) {
		if remove, more = choose(o); remove && more {
			lastName, lastModified = o.Name, later(lastModified, o.Modified)
		}
		return remove, more
	})
	if err != nil || lastName == "" {
		return err
	}
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil || o.Name > lastName {
			return err
		}
		if remove, _ := choose(o); remove && !o.Modified.After(lastModified) {
			return s.errNotDeleted(o.Name)
		}
	}
	return nil
}

// removeLayers deletes archived objects of this history, and confirms that with a listing.
func (s *Store) removeLayers(ctx context.Context, names []string) error {
	if err := s.bucket.Delete(ctx, names...); err != nil {
		return err
	}
	left, err := s.listLayers().of(ctx, s.ID)
	if err != nil {
		return err
	}
	for _, name := range names {
		if _, isListed := left[name]; isListed {
			return s.errNotDeleted(name)
		}
	}
	return nil
}

type notDeletedError struct{ error }

func (e notDeletedError) Unwrap() error { return e.error }

func (s *Store) errNotDeleted(name string) error {
	return notDeletedError{firn.Errorf(firn.ErrUnavailable, "the bucket has acknowledged the deletion of %s, but still lists it; try again, or ask the provider", s.url(name))}
}

// noteRemoval records the result of removing backups. A lock may cover them and not the probe.
func (l *lead) noteRemoval(ctx context.Context, err error) {
	if err == nil {
		l.failedRemoval.Store(nil)
		return
	}
	if errors.Is(err, firn.ErrDamaged) { // nothing was attempted
		return
	}
	if isReachable := l.probeDeletion(ctx) == nil; isReachable && l.refusedProbe.Load() == nil {
		l.failedRemoval.Store(&err)
	}
}

// deletionAdvice says why nobody knows when the bucket will delete an object; "" if that is known.
func (l *lead) deletionAdvice() string {
	const effect = "so erased data stays in it indefinitely, possibly beyond the dates reported for earlier erasures"
	if err := l.failedRemoval.Load(); err != nil {
		return fmt.Sprintf("the bucket has not deleted old backups (%v), %s: remove the lock or allow deletions, and retry --drop-backups if it failed", *err, effect)
	}
	refused := l.refusedProbe.Load()
	keeps, _ := l.providerKeeps()
	if refused == nil || isWithinLock(refused.age, keeps) {
		return ""
	}
	return fmt.Sprintf("the bucket refuses to delete objects (%v), %s: allow deletions, or state how long its lock lasts with --bucket-provider-keeps", refused.cause, effect)
}

func isWithinLock(age, lock time.Duration) bool { return lock > 0 && age-lock <= 24*time.Hour }
