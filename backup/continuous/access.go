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

// HistoryEnds lists the cluster's histories that have a base.
func (s *Store) HistoryEnds(ctx context.Context) (all []backup.HistoryEnd, _ error) {
	for _, h := range append([]History{s.History}, s.relatives()...) {
		end, err := (&Store{History: h, bucket: s.bucket}).historyEnd(ctx)
		if err != nil {
			return nil, err
		}
		if end.ReadAccess != nil {
			all = append(all, end)
		}
	}
	return all, nil
}

func (s *Store) historyEnd(ctx context.Context) (end backup.HistoryEnd, _ error) {
	bases, err := s.Bases(ctx)
	if err != nil || len(bases) == 0 {
		return end, err
	}
	base, log := bases[len(bases)-1], []logObject{}
	end.History, end.Index = s.ID, base.Index
	named, modified := base.Taken, base.Taken
	for o, err := range s.logAfter(ctx, base.Index) {
		if err != nil {
			return end, err
		}
		log, end.Index = append(log, o), o.last
		named, modified = later(named, record.Time(o.micros)), later(modified, o.modified)
	}
	for o, err := range s.bucket.List(ctx, s.ID.String()+aliveDir, "") {
		if err != nil {
			return end, err
		}
		nanos, _ := strconv.ParseInt(path.Base(o.Name), 10, 64) // another object proves nothing
		named, modified = later(named, time.Unix(0, nanos)), later(modified, o.Modified)
	}
	// The names have only some of the times, and in a copy of a bucket all objects are new.
	end.Active = slices.MinFunc([]time.Time{modified, named.Add(aliveEvery)}, time.Time.Compare)
	end.ReadAccess = func(ctx context.Context) (*engine.Access, error) { return s.readAccess(ctx, base, log) }
	end.Successors, err = s.successors(ctx)
	return end, err
}

func (s *Store) readAccess(ctx context.Context, base Base, log []logObject) (*engine.Access, error) {
	m, err := s.Manifest(ctx, base)
	if err != nil {
		return nil, err
	}
	access, err := backup.ReadAccess(ctx, s, m)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(log, func(a, b logObject) int { return cmp.Compare(a.first, b.first) }) // those of two leaders overlap
	reached := base.Index
	for f := range (&Plan{store: s, log: log}).fetchLog(ctx) {
		if f.err != nil {
			return access, f.err
		}
		if f.first > reached+1 {
			return access, firn.Errorf(firn.ErrDamaged, "the log of the history %v lacks the entries %d to %d", s.ID, reached+1, f.first-1)
		}
		for _, e := range f.entries {
			if e.Index <= reached || len(e.Data) == 0 {
				continue
			}
			entry, err := command.ParseEntry(e.Data)
			if err != nil {
				return access, s.errDamaged(s.logName(f.logObject), "%v", err)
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
