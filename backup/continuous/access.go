package continuous

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// LaterAccess returns the users and roles at the end of each of the cluster's histories that has
// events after a point of this one. Each of lost says why some of their changes may be unknown.
func (s *Store) LaterAccess(ctx context.Context, after Point) (all [][]engine.Definition, lost []error, _ error) {
	for _, h := range append([]History{s.History}, s.relatives()...) {
		isLater := func(end Point) bool { return !end.Time.Before(after.Time) }
		if h.ID == s.ID {
			isLater = func(end Point) bool { return end.Position > after.Position }
		}
		r := &accessReader{store: &Store{History: h, bucket: s.bucket}}
		if err := r.read(ctx, isLater); err != nil {
			return nil, nil, err
		}
		if r.access != nil {
			all = append(all, r.access.Latest)
		}
		if r.lost != nil {
			lost = append(lost, r.lost)
		}
	}
	return all, lost, nil
}

// accessReader reads the users and roles of a history's newest intact base, and follows them through
// whatever can be read of the log after it.
type accessReader struct {
	store  *Store
	access *engine.Access // nil: no base was read
	lost   error
}

// tolerate keeps the error of an object that cannot be read, and returns any other.
func (r *accessReader) tolerate(err error) error {
	if !isUnreadable(err) && !errors.Is(err, firn.ErrInvalid) { // it needs another key
		return err
	}
	r.lost = cmp.Or(r.lost, err)
	return nil
}

func (r *accessReader) read(ctx context.Context, isLater func(end Point) bool) error {
	bases, err := r.store.Bases(ctx)
	if err != nil || len(bases) == 0 {
		return err
	}
	newest := bases[len(bases)-1]
	for _, b := range slices.Backward(bases) {
		log, end, err := r.listLog(ctx, b.Index)
		if err != nil {
			return err
		}
		m, err := r.store.Manifest(ctx, b)
		switch {
		case err != nil: // its name tells the time, but not the position
			end = Point{math.MaxUint64, later(end.Time, b.Taken.Add(time.Second))}
		case end.Position < m.Position:
			end = Point{m.Position, m.Time}
		}
		if b == newest && !isLater(end) {
			return nil
		}
		if err == nil {
			r.access, err = backup.ReadAccess(ctx, r.store, m)
		}
		if err == nil {
			if len(log) > 0 && log[len(log)-1].last >= newest.Index {
				r.lost = nil // the log has what the later bases have
			}
			return r.follow(ctx, b.Index, log)
		}
		if err := r.tolerate(err); err != nil {
			return err
		}
	}
	return nil
}

func (r *accessReader) listLog(ctx context.Context, index uint64) (log []logObject, end Point, _ error) {
	for o, err := range r.store.logAfter(ctx, index) {
		if err != nil {
			return nil, end, err
		}
		if log = append(log, o); o.marked {
			end = Point{o.position, record.Time(o.micros)}
		}
	}
	return log, end, nil
}

func (r *accessReader) follow(ctx context.Context, reached uint64, log []logObject) error {
	slices.SortStableFunc(log, func(a, b logObject) int { return cmp.Compare(a.first, b.first) }) // those of two leaders overlap
	hasGap := false
	for f := range (&Plan{store: r.store, log: log}).fetchLog(ctx) {
		if f.err != nil {
			if err := r.tolerate(f.err); err != nil {
				return err
			}
			continue
		}
		if f.first > reached+1 {
			hasGap = true
			gap := firn.Errorf(firn.ErrDamaged, "the log of the history %v lacks the entries %d to %d", r.store.ID, reached+1, f.first-1)
			r.lost = cmp.Or[error](r.lost, gap)
		}
		for _, e := range f.entries {
			if e.Index <= reached || len(e.Data) == 0 {
				continue
			}
			if entry, err := command.ParseEntry(e.Data); err == nil {
				r.access.Follow(entry, hasGap)
			} else if r.lost == nil {
				r.lost = r.store.errDamaged(r.store.logName(f.logObject), "%v", err)
			}
		}
		reached = max(reached, f.last)
	}
	return ctx.Err()
}
