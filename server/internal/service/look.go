package service

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/snapshot/history"
)

const (
	looksMax    = 8               // at a time; others wait
	lookTimeMax = 1 * time.Minute // for one look
	clockSlack  = 5 * time.Second // how far a caller's clock may be ahead of this node's
)

// look is one call that looks into a stream's past. Fold, upcasters and engine
// stay the same until it ends.
type look struct {
	service *Service
	engine  *engine.Engine
	offers  *offers // nil: this node does not lead
	shapes  *shapes
	fold    *snapshot.Declared
	stream  string
	limit   *timeLimit
	job     *cores.Job
	first   *engine.Loading // its first load, with which the others must agree

	byOccurrence  bool
	watchesBucket bool // its context may have hooks for waits for the bucket
	hasArchive    bool // a layer had been archived when it got its slot
}

// look waits for a free slot, then calls see. The context of see ends with ctx,
// or when the time limit is reached.
func (s *Service) look(ctx context.Context, q *firn.StateQuery, see func(ctx context.Context, l *look) error) error {
	if err := q.Check(); err != nil {
		return err
	}
	if err := s.checkPast(q.At); err != nil && !q.Occurred { // events can be dated ahead
		return err
	}
	r, err := s.consistent(ctx, q.Consistency)
	if err != nil {
		return err
	}
	s.reads.Add(1)
	l := &look{service: s, engine: r.Engine, shapes: s.shapes.of(r.Engine), stream: q.Stream, byOccurrence: q.Occurred}
	if l.fold, err = l.shapes.fold(q.Stream, q.Fold); err != nil {
		return err
	}
	return l.run(ctx, s.looks, see)
}

// run is [Service.look] once the fold is known.
func (l *look) run(ctx context.Context, slots cores.Slots, see func(ctx context.Context, l *look) error) error {
	l.offers = l.service.offersFor(l.engine)
	limited, end := l.startJob(ctx, slots, lookTimeMax)
	defer end()
	if err := l.job.Admit(); err != nil {
		return err
	}
	l.hasArchive = l.engine.SearchedThrough() > 0
	err := see(limited, l)
	if err != nil && ctx.Err() == nil && limited.Err() != nil {
		return firn.Errorf(firn.ErrUnavailable, "reading the past of %q with the fold %s timed out after %v; progress was saved in snapshots, so try again, or query an earlier point first", l.stream, l.fold.Name(), lookTimeMax)
	}
	return err
}

// lookAgain is like look, and starts again if events of the stream are removed meanwhile.
func (s *Service) lookAgain(ctx context.Context, q *firn.StateQuery, see func(ctx context.Context, l *look) error) error {
	return engine.RetryAfterLoss(func() error { return s.look(ctx, q, see) })
}

// checkPast returns an error for a moment in the future.
func (s *Service) checkPast(at firn.Point) error {
	if now := s.options.Now(); at.Kind() == firn.PointMoment && at.Moment().After(now.Add(clockSlack)) {
		return firn.Errorf(firn.ErrInvalid, "%s is in the future; the current time is %s", at, now.UTC().Format(time.RFC3339))
	}
	return nil
}

// load returns the state as of a point, and what it was computed from.
func (l *look) load(ctx context.Context, at firn.Point) (engine.Loading, snapshot.Computed, error) {
	q := firn.LoadQuery{Stream: l.stream, Fold: l.fold.Name(), Version: l.shapes.ownVersion(l.fold), Bound: at}
	found, c, err := l.loadAs(ctx, q)
	if found.Snapshot != nil && errors.Is(err, firn.ErrDamaged) && !engine.FromArchive(err) {
		// Ignore a snapshot that cannot be read: no fold has the version zero.
		q.Version = firn.FoldVersion{}
		found, c, err = l.loadAs(ctx, q)
	}
	c.Partial = err == nil && found.Partial
	return found, c, err
}

func (l *look) loadAs(ctx context.Context, q firn.LoadQuery) (engine.Loading, snapshot.Computed, error) {
	found, err := l.shapes.load(ctx, l.engine, l.service.options.Now(), q)
	if err != nil {
		return found, snapshot.Computed{}, err
	}
	if err := l.job.Admit(); err != nil { // the load may have waited for the bucket
		return found, snapshot.Computed{}, err
	}
	l.first = cmp.Or(l.first, &found)
	if err := l.first.CheckSamePast(l.stream, &found); err != nil {
		return found, snapshot.Computed{}, err
	}
	records := l.onCore(events(found.Records))
	if q.Version == (firn.FoldVersion{}) || found.Version == (firn.FoldVersion{}) { // these are not known by their version
		c, err := snapshot.Compute(ctx, l.fold, found.Snapshot, records)
		return found, c, err
	}
	key := computation{l.engine, l.stream, l.fold.Name(), found.Version, found.First, found.Revision, found.Partial, found.Erased}
	c, err := l.once(ctx, key, func() (snapshot.Computed, error) {
		if l.offers == nil {
			return snapshot.Compute(ctx, l.fold, found.Snapshot, records)
		}
		loaded := firn.Loaded{Snapshot: found.Snapshot, Events: records, Partial: found.Partial}
		marks := l.shapes.marks(l.fold, l.stream)
		return snapshot.Policy{}.Keep(ctx, l.fold, found.Version, loaded, func(made firn.Snapshot) error {
			made.ReadAt = found.Head
			l.offers.add(madeSnapshot{made, marks})
			return nil
		})
	})
	return found, c, err
}

// state returns the state as of a point.
func (l *look) state(ctx context.Context, at firn.Point) (firn.StreamState, error) {
	if at.Kind() == firn.PointStart {
		return l.initial(ctx)
	}
	found, c, err := l.load(ctx, at)
	if err != nil {
		return firn.StreamState{}, err
	}
	return l.describe(ctx, &found, &c)
}

// initial returns the state before the first event.
func (l *look) initial(ctx context.Context) (firn.StreamState, error) {
	c, err := snapshot.Initial(ctx, l.fold)
	return firn.StreamState{Stream: l.stream, Fold: l.fold.Name(), State: c.State, Empty: true}, err
}

// describe returns a computed state together with the point that it belongs to.
func (l *look) describe(ctx context.Context, found *engine.Loading, c *snapshot.Computed) (firn.StreamState, error) {
	s := firn.StreamState{
		Stream: l.stream, Fold: l.fold.Name(), State: c.State,
		Revision: c.Revision, Position: c.Position, Time: c.Time, Empty: c.Empty,
		Begun: found.Begun, Past: found.Position, Open: found.Open, Partial: found.Partial,
	}
	if c.Empty || c.Events > 0 {
		return s, nil
	}
	// A snapshot does not have the position and time of its last event. If that
	// event has been hidden since, they are unknown.
	p := l.pastOf(found)
	for e, err := range p.Events(ctx, uint64(c.Revision), p.end) {
		if err != nil {
			return s, err
		}
		s.Position, s.Time = e.Position, e.Time
	}
	return s, nil
}

// past returns the past as of a point, resolved to a fixed position, and the
// state at its end.
func (l *look) past(ctx context.Context, at firn.Point) (*history.Past, firn.StreamState, error) {
	if l.byOccurrence {
		return nil, firn.StreamState{}, firn.Errorf(firn.ErrInvalid, "occurred is supported only when reading a state; omit it")
	}
	if at.Kind() == firn.PointStart {
		s, err := l.initial(ctx)
		return &history.Past{Fold: l.fold, Source: &past{look: l, sight: l.engine.Sight(l.service.options.Now())}}, s, err
	}
	found, c, err := l.load(ctx, at)
	if err != nil {
		return nil, firn.StreamState{}, err
	}
	s, err := l.describe(ctx, &found, &c)
	source := l.pastOf(&found)
	source.last = c
	return &history.Past{Fold: l.fold, Begin: uint64(found.First), End: source.end, Source: source}, s, err
}

// pastOf returns the past that ends with a load.
func (l *look) pastOf(found *engine.Loading) *past {
	return &past{look: l, sight: found.Sight, begun: uint64(found.Begun), end: uint64(found.Revision) + 1, at: firn.PositionPoint(found.Position)}
}

// past is a stream's past as of a point.
type past struct {
	*look
	sight engine.Sight // so that a truncation takes no events away
	begun uint64       // the stream's first revision
	end   uint64
	at    firn.Point        // the point that end belongs to
	last  snapshot.Computed // the state at the end, if it is known
}

func (p *past) point(end uint64) firn.Point {
	if end >= p.end {
		return p.at
	}
	return firn.RevisionPoint(firn.Revision(end - 1))
}

// State is [history.Source.State].
func (p *past) State(ctx context.Context, end uint64) (snapshot.Computed, error) {
	switch {
	case end <= p.begun:
		return snapshot.Initial(ctx, p.fold)
	case end >= p.end && p.last.State != nil:
		return p.last, nil
	}
	_, c, err := p.load(ctx, p.point(end))
	return c, err
}

// Events is [history.Source.Events].
func (p *past) Events(ctx context.Context, from, end uint64) iter.Seq2[firn.Event, error] {
	q := firn.Query{Stream: p.stream, From: firn.RevisionPoint(firn.Revision(from)), Bound: p.at, Limit: end - from}
	asked, again := p.shapes.asked(q)
	return p.inSlot(p.shapes.upcast(ctx, &q, again, p.sight.Read(ctx, asked)))
}
