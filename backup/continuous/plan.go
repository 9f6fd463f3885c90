package continuous

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/diskfs"
)

// Plan is how a store is restored: from a base, and the objects of the log after it.
type Plan struct {
	Base  *backup.Manifest
	At    firn.Point // to which the result is cut back; zero: it is not
	To    Point      // where the base and the log end
	Index uint64     // of their last entry

	LogObjects int
	LogBytes   int64

	// Faults names the damage that made it choose an older base.
	Faults []string

	store *Store
	older string // the base before Base; "": there is none
	log   []logObject

	isSingle bool
}

// Plan finds the way to a position or a moment, or for the zero point to the end. If base is
// not "", it begins with the base of that name, and for the zero point also ends there.
//
// Errors: ErrNotFound for a point after the end; ErrDamaged names a missing object, and the last
// point that can still be restored.
func (s *Store) Plan(ctx context.Context, at firn.Point, base string) (*Plan, error) {
	if at.Kind() == firn.PointStart || at.Kind() == firn.PointRevision {
		return nil, firn.Errorf(firn.ErrInvalid, "cannot restore as of %v; use a position or a time", at)
	}
	bases, err := s.Bases(ctx)
	if err != nil {
		return nil, err
	}
	if len(bases) == 0 {
		return nil, firn.Errorf(firn.ErrNotFound, "the history %v in %s has no finished base backup, so nothing can be restored from it", s.ID, s.bucket)
	}
	p := &planner{Store: s, bases: bases, at: at, toEnd: at.IsZero() || at.Kind() == firn.PointEnd}
	if base == "" {
		plan, err := p.choose(ctx)
		if err != nil {
			return nil, err
		}
		return plan, s.checkOneWriter(ctx, plan.lastPosition())
	}
	i := slices.IndexFunc(bases, func(b Base) bool { return b.Name == base })
	if i < 0 {
		return nil, firn.Errorf(firn.ErrNotFound, "the history %v has no backup %.100q; list the backups with firn backup list %s", s.ID, base, s.bucket)
	}
	plan, err := p.begin(ctx, i)
	if err != nil || at.IsZero() {
		return plan, err
	}
	if err := p.follow(ctx, plan); err != nil {
		return nil, err
	}
	return plan, s.checkOneWriter(ctx, plan.lastPosition())
}

// lastPosition returns a position after which the restored store has no event of the backup.
func (p *Plan) lastPosition() firn.Position {
	if p.At.Kind() == firn.PointPosition {
		return p.At.Position()
	}
	return p.To.Position
}

// IsSingle reports whether the history has only single backups, so that no cluster is known to have
// this bucket.
func (p *Plan) IsSingle() bool { return p.isSingle }

// planner finds a plan.
type planner struct {
	*Store
	bases  []Base
	at     firn.Point
	toEnd  bool
	faults []string
}

// choose begins with the newest base before the point. If there is none, or the log after it has
// a gap, a later base is cut back instead.
func (p *planner) choose(ctx context.Context) (*Plan, error) {
	var before, later []int
	for i, b := range slices.Backward(p.bases) {
		if len(before) > 0 || p.isBefore(ctx, b) {
			before = append(before, i)
		} else {
			later = append([]int{i}, later...)
		}
	}
	var failure error
	for n, candidates := range [][]int{before, later} {
		for _, i := range candidates {
			plan, err := p.begin(ctx, i)
			if errors.Is(err, firn.ErrDamaged) {
				p.faults = append(p.faults, err.Error())
				continue
			}
			if err == nil {
				err = p.follow(ctx, plan)
			}
			if err == nil || !errors.Is(err, firn.ErrDamaged) && !errors.Is(err, firn.ErrNotFound) {
				return plan, err
			}
			if failure = err; n == 0 { // an earlier base would need the same log
				break
			}
		}
	}
	switch {
	case len(p.faults) == 0:
		return nil, failure
	case failure == nil:
		return nil, firn.Errorf(firn.ErrDamaged, "%s; no base backup is intact, so nothing can be restored", p.faults[0])
	}
	return nil, firn.Errorf(firn.ErrDamaged, "%s; and %v", p.faults[0], failure)
}

// isBefore reports whether a base was taken before the point. One that cannot be read counts as
// such, and fails when it is tried.
func (p *planner) isBefore(ctx context.Context, b Base) bool {
	switch p.at.Kind() {
	case firn.PointMoment:
		return !b.Taken.After(p.at.Moment())
	case firn.PointPosition:
		m, err := p.head(ctx, b)
		return err != nil || m.Position <= p.at.Position()
	}
	return true
}

func (p *planner) begin(ctx context.Context, i int) (*Plan, error) {
	m, err := p.Manifest(ctx, p.bases[i])
	if err != nil {
		return nil, err
	}
	plan := &Plan{Base: m, To: Point{m.Position, m.Time}, Index: m.Index, Faults: p.faults, store: p.Store}
	plan.isSingle = !slices.ContainsFunc(p.bases, func(b Base) bool { return !b.Single })
	if !p.toEnd {
		plan.At = p.at
	}
	if i > 0 {
		plan.older = p.bases[i-1].Name
	}
	return plan, backup.CheckComplete(ctx, p.Store, m)
}

// holds reports whether a store that ends at a point has everything up to the one that is wanted.
func (p *planner) holds(end Point) bool {
	if p.at.Kind() == firn.PointMoment {
		return end.Time.After(p.at.Moment())
	}
	return !p.toEnd && end.Position >= p.at.Position()
}

// follow adds the log after the base, as far as it is needed.
func (p *planner) follow(ctx context.Context, plan *Plan) error {
	if p.holds(plan.To) {
		return nil
	}
	var unmarked []logObject
	var resumes uint64 // the first index after a gap; 0: there is no gap
	reached := plan.Base.Index
	for o, err := range p.logAfter(ctx, reached) {
		if err != nil {
			return err
		}
		if o.first > reached+1 { // a later object, of another leader, may begin earlier
			if resumes == 0 || o.first < resumes {
				resumes = o.first
			}
			continue
		}
		if o.last <= reached && (!o.marked || len(unmarked) == 0) {
			continue
		}
		if reached, resumes, unmarked = o.last, 0, append(unmarked, o); !o.marked {
			continue
		}
		plan.add(unmarked)
		if unmarked = nil; p.holds(plan.To) {
			return nil
		}
	}
	takenAfter := p.at.Kind() == firn.PointMoment && !plan.Base.Local && !plan.Base.Taken.Before(p.at.Moment())
	switch {
	case resumes > 0 && !takenAfter:
		return firn.Errorf(firn.ErrDamaged, "the log lacks the entries %d to %d: the object %s is missing, or the backup had a gap there; %s",
			reached+1, resumes-1, p.url(fmt.Sprintf("%v%s%020d-*", p.ID, logDir, resumes-1)), lastGood(plan.To))
	case p.toEnd || takenAfter:
		return nil
	}
	return firn.Errorf(firn.ErrNotFound, "the backup ends at %v and does not cover %v; restore it without --at, or as of an earlier point", plan.To, p.at)
}

// add adds objects, of which the last is marked.
func (p *Plan) add(objects []logObject) {
	for _, o := range objects {
		p.log, p.LogObjects, p.LogBytes = append(p.log, o), p.LogObjects+1, p.LogBytes+o.bytes
		p.To, p.Index = Point{o.position, record.Time(o.micros)}, o.last
	}
}

func (p Point) String() string {
	if p.Position == 0 || p.Time.IsZero() {
		return fmt.Sprint("position ", p.Position)
	}
	return fmt.Sprintf("position %d (%s)", p.Position, timeText(p.Time))
}

func lastGood(p Point) string {
	if p.Position == 0 {
		return "no event before it can be restored"
	}
	return fmt.Sprintf("the last point that can still be restored is %v, with --at %d", p, p.Position)
}

// Fill writes the base into a directory. It calls progress with numbers of bytes.
func (p *Plan) Fill(ctx context.Context, dir string, progress func(done, total uint64)) error {
	total := uint64(p.Base.StoreBytes())
	err := backup.Extract(ctx, p.store, p.Base, diskfs.Private, dir, func(done int64) { progress(uint64(done), total) })
	switch at := p.At.String(); {
	case !errors.Is(err, firn.ErrDamaged):
		return err
	case p.older == "":
		return firn.Errorf(firn.ErrDamaged, "%v; it belongs to the base backup %s, and there is no older one", err, p.Base.Name)
	case at == "":
		return firn.Errorf(firn.ErrDamaged, "%v; start from the previous base backup: --backup %s --at end", err, p.older)
	default:
		return firn.Errorf(firn.ErrDamaged, "%v; start from the previous base backup: --backup %s --at %s", err, p.older, at)
	}
}
