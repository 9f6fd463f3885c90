package continuous

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"
)

const deletingDir = "/deleting/"

// deleteDelay is how long an archived object stays after nothing needs it. If this cluster runs on a
// copy of a stopped cluster's disks, that one can start and object meanwhile.
func (e *env) deleteDelay() time.Duration {
	return min(24*time.Hour, e.keep())
}

// notice says since when an archived object is unneeded. It is in the bucket, so that the delay
// outlasts a leader. The time is in its name, because copying a bucket changes those of its objects.
type notice struct {
	object string
	since  time.Time
}

func (s *Store) noticeName(n notice) string {
	return s.ID.String() + deletingDir + n.since.UTC().Format(takenLayout) + "-" + path.Base(n.object)
}

func (s *Store) putNotice(ctx context.Context, n notice) error {
	return put(ctx, s.bucket, s.noticeName(n), []byte("{}\n"))
}

// notices lists the notices, the oldest first.
func (s *Store) notices(ctx context.Context) (all []notice, _ error) {
	prefix := s.ID.String() + deletingDir
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		when, object, _ := strings.Cut(strings.TrimPrefix(o.Name, prefix), "-")
		if since, err := time.Parse(takenLayout, when); err == nil {
			all = append(all, notice{s.ID.String() + layersDir + object, since})
		}
	}
	return all, nil
}

func (s *Store) removeNotices(ctx context.Context) error {
	return s.removeAll(ctx, s.ID.String()+deletingDir)
}

// isAboutToLose reports whether an archived object of this store has a notice, or may have one.
func (o *owner) isAboutToLose(ctx context.Context) bool {
	needed := namesOf(o.Engine.ArchivedObjects())
	if len(needed) == 0 {
		return false
	}
	slices.Sort(needed)
	notices, err := o.store.notices(ctx)
	return err != nil || slices.ContainsFunc(notices, func(n notice) bool {
		_, isNeeded := slices.BinarySearch(needed, n.object)
		return isNeeded
	})
}

// deleteAfterDelay gives unneeded objects a notice, and deletes those whose delay has passed. It
// removes the notices of all other objects.
func (c *collector) deleteAfterDelay(ctx context.Context, unneeded []string, notices []notice, delay time.Duration) error {
	now, since := c.Now(), map[string]time.Time{}
	for _, n := range notices {
		since[n.object] = n.since
	}
	var due []string
	waiting := map[string]bool{}
	for _, name := range unneeded {
		if _, isNoticed := since[name]; !isNoticed && delay > 0 {
			if err := c.lead.store.putNotice(ctx, notice{name, now}); err != nil {
				return err
			}
			since[name] = now
		}
		at := since[name].Add(delay)
		if delay == 0 || !now.Before(at) {
			due = append(due, name)
			continue
		}
		waiting[name] = true
		if c.deleteAt.IsZero() || at.Before(c.deleteAt) {
			c.deleteAt = at
		}
	}
	if len(due) > 0 {
		if err := c.lead.store.removeLayers(ctx, due); err != nil {
			return err
		}
		c.Logger.Info("deleted unused objects from the archive", "objects", len(due))
	}
	var ended []string
	for _, n := range notices {
		if !waiting[n.object] {
			ended = append(ended, c.lead.store.noticeName(n))
		}
	}
	if len(ended) == 0 {
		return nil
	}
	return c.Bucket.Delete(ctx, ended...)
}
