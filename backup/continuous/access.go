package continuous

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// Tail is a history's newest base, and the log after it.
type Tail struct {
	History    firn.ID
	Index      uint64    // of the last entry
	Active     time.Time // when its cluster last uploaded, or left a sign of life
	Successors []firn.ID // the history that has claimed the bucket from it, the next that did, and so on

	store *Store
	base  Base
	log   []logObject
}

// Tails lists those of the cluster's histories that have a base.
func (s *Store) Tails(ctx context.Context) (all []*Tail, _ error) {
	for _, h := range append([]History{s.History}, s.relatives()...) {
		t := &Tail{History: h.ID, store: &Store{History: h, bucket: s.bucket}}
		bases, err := t.store.Bases(ctx)
		if err != nil {
			return nil, err
		}
		if len(bases) == 0 {
			continue
		}
		if err := t.list(ctx, bases[len(bases)-1]); err != nil {
			return nil, err
		}
		if t.Successors, err = t.store.successors(ctx); err != nil {
			return nil, err
		}
		all = append(all, t)
	}
	return all, nil
}

func (t *Tail) list(ctx context.Context, base Base) error {
	t.base, t.Index = base, base.Index
	named, modified := base.Taken, base.Taken
	for o, err := range t.store.logAfter(ctx, base.Index) {
		if err != nil {
			return err
		}
		t.log, t.Index = append(t.log, o), o.last
		named, modified = later(named, record.Time(o.micros)), later(modified, o.modified)
	}
	for o, err := range t.store.bucket.List(ctx, t.History.String()+aliveDir, "") {
		if err != nil {
			return err
		}
		nanos, _ := strconv.ParseInt(path.Base(o.Name), 10, 64) // another object proves nothing
		named, modified = later(named, time.Unix(0, nanos)), later(modified, o.Modified)
	}
	// The names have only some of the times, and in a copy of a bucket all objects are new.
	t.Active = slices.MinFunc([]time.Time{modified, named.Add(aliveEvery)}, time.Time.Compare)
	return nil
}

// ReadAccess returns the users and roles at the end. If the log is corrupt, it returns the error with
// those up to there.
func (t *Tail) ReadAccess(ctx context.Context) (*engine.Access, error) {
	m, err := t.store.Manifest(ctx, t.base)
	if err != nil {
		return nil, err
	}
	access, err := backup.ReadAccess(ctx, t.store, m)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(t.log, func(a, b logObject) int { return cmp.Compare(a.first, b.first) }) // those of two leaders overlap
	reached := t.base.Index
	for f := range (&Plan{store: t.store, log: t.log}).fetchLog(ctx) {
		if f.err != nil {
			return access, f.err
		}
		if f.first > reached+1 {
			return access, firn.Errorf(firn.ErrDamaged, "the log of the history %v lacks the entries %d to %d", t.History, reached+1, f.first-1)
		}
		for _, e := range f.entries {
			if e.Index <= reached || len(e.Data) == 0 {
				continue
			}
			entry, err := command.ParseEntry(e.Data)
			if err != nil {
				return access, t.store.errDamaged(t.store.logName(f.logObject), "%v", err)
			}
			access.Follow(entry)
		}
		reached = max(reached, f.last)
	}
	return access, ctx.Err()
}

// successors follows the markers of claims, which outlast the removal of a history.
func (s *Store) successors(ctx context.Context) (all []firn.ID, _ error) {
	for {
		w, err := s.writers(ctx)
		next := w.replacement().By
		if err != nil || next.IsZero() || slices.Contains(all, next) {
			return all, err
		}
		all, s = append(all, next), &Store{History: History{ID: next}, bucket: s.bucket}
	}
}
