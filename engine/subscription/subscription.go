package subscription

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// Options configure a subscription. Zero means the default.
type Options struct {
	Now func() time.Time // the clock from which ages are calculated; default time.Now

	// If no event is selected, the subscriber gets a checkpoint after at least
	// Distance positions; default 65,536. At the head it gets one within Pause of the
	// first event that was not selected; default 1 s.
	Distance uint64
	Pause    time.Duration

	// When Cut is closed, Next stops waiting and returns ErrCut. nil: never.
	Cut <-chan struct{}

	Shows    Shows
	Counts   func(stream, typ string) bool // see [engine.Engine.FollowOwed]; default all
	Reopened bool                          // it continues another subscription, even if its query does not resume

	Closed func() // called once by Close; default nothing
}

// Shows says which hidden events a subscription returns.
type Shows uint8

// KurrentDB's clients cannot keep a beginning, and know no error for a missed event.
const (
	Owed        Shows = iota // see [engine.Engine.FollowOwed]
	OnlyVisible              // see [engine.Engine.Follow]
	AlsoDeleted              // see [engine.Engine.FollowWithDeleted]
)

// Subscription follows one query. It must be used by one goroutine at a time,
// and must be closed.
type Subscription struct {
	// Set by Open, then only read.
	e       *engine.Engine
	q       firn.Query
	o       Options
	history firn.ID

	f         *engine.Follower
	left      []engine.Followed // events of the last batch that were not returned yet
	events    []record.Stored   // events of the last step
	decoder   record.Decoder
	sent      firn.Position // the subscriber knows that everything up to here was sent
	pace      pace
	started   bool // Next was called
	caughtUp  bool
	announced bool  // the last step had More
	ended     error // returned after the remaining events
}

// Step is the next part of a subscription: events, then possibly a mark.
type Step struct {
	Events []record.Stored // valid until the next step
	Mark   *firn.Mark      // nil: none
	More   bool            // another step follows without waiting for an event; it may be empty
}

// Open starts to follow a query. It returns everything that the engine has
// applied. Errors: ErrInvalid, ErrOtherHistory, ErrUnavailable.
func Open(e *engine.Engine, q firn.Query, o Options) (*Subscription, error) {
	if err := q.CheckSubscribe(); err != nil {
		return nil, err
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Closed == nil {
		o.Closed = func() {}
	}
	if o.Counts == nil {
		o.Counts = func(_, _ string) bool { return true }
	}
	if o.Distance == 0 {
		o.Distance = 65_536
	}
	if o.Pause == 0 {
		o.Pause = time.Second
	}
	_, history := e.Identity()
	s := &Subscription{e: e, q: q, o: o, history: history, pace: newPace(e, o.Pause)}
	if err := CheckHistory(e, q.History); err != nil {
		return nil, err
	}
	if err := e.CheckCheckpoint(&q); err != nil {
		return nil, err
	}
	var err error
	switch o.Shows {
	case Owed:
		s.f, err = e.FollowOwed(q, !q.Resumes() && !o.Reopened, o.Now(), o.Counts)
	case OnlyVisible:
		s.f, err = e.Follow(q)
	case AlsoDeleted:
		s.f, err = e.FollowWithDeleted(q)
	}
	if err != nil {
		return nil, err
	}
	s.sent = s.f.At()
	return s, nil
}

// CheckHistory returns ErrOtherHistory if a position was recorded in another
// history than the engine's, where it has no meaning. The zero history is not
// checked.
func CheckHistory(e *engine.Engine, noted firn.ID) error {
	if _, history := e.Identity(); !noted.IsZero() && noted != history {
		return firn.Errorf(firn.ErrOtherHistory, "the checkpoint is from history %v, but this store is in history %v; rebuild the read models that were built from the other history", noted, firn.ID(history))
	}
	return nil
}

// Next returns the next step. At the head it waits until there is something to
// return, ctx ends, or the engine is closed.
func (s *Subscription) Next(ctx context.Context) (Step, error) {
	step, err := s.next(ctx)
	s.started, s.announced = true, step.More
	if step.Mark != nil {
		step.Mark.Began = s.BeganAfter(step.Mark.At)
	}
	return step, err
}

// BeganAfter returns the beginning that belongs to a checkpoint at a position; see [firn.Mark].Began.
func (s *Subscription) BeganAfter(p firn.Position) firn.Beginning { return s.f.BeganAfter(p) }

func (s *Subscription) next(ctx context.Context) (Step, error) {
	if !s.started && !s.BeganAfter(s.sent).IsZero() { // the subscriber needs it before it can resume after an event
		return s.progress(&firn.Mark{Kind: firn.Checkpoint, At: s.sent, History: s.history})
	}
	for {
		if len(s.left) > 0 {
			var err error
			if s.left, err = s.f.StillVisible(s.left, s.o.Now()); err != nil {
				return Step{}, err
			}
			step, err := s.step()
			if err != nil || len(step.Events) > 0 || step.Mark != nil {
				return step, err
			}
			continue
		}
		if s.ended != nil {
			return Step{}, s.ended
		}
		b, err := s.f.Next(ctx, s.o.Now())
		if err != nil {
			return Step{}, err
		}
		s.left = b.Events
		if len(b.Events) > 0 {
			continue
		}
		if b.Head && s.caughtUp && s.announced { // the caller holds back the last step until it gets this one
			return Step{}, nil
		}
		mark, err := s.mark(ctx, &b)
		if err != nil {
			return Step{}, err
		}
		if mark != nil {
			return s.progress(mark)
		}
	}
}

// progress returns the step for a checkpoint or a caught-up mark.
func (s *Subscription) progress(mark *firn.Mark) (_ Step, err error) {
	if mark.At > 0 {
		if mark.Time, err = s.e.TimeAt(mark.At); err != nil {
			return Step{}, err
		}
	}
	s.tell(mark.At)
	return Step{Mark: mark, More: s.more()}, nil
}

// tell records up to where the subscriber knows its position.
func (s *Subscription) tell(p firn.Position) {
	s.sent = p
	s.pace.restart()
}

// Sent returns the position up to which the subscriber has everything. Before the first step, the
// subscription starts after it.
func (s *Subscription) Sent() firn.Position { return s.sent }

// step returns the batch's events up to the next change of life, which it
// returns as a mark.
func (s *Subscription) step() (Step, error) {
	s.events = s.events[:0]
	for len(s.left) > 0 {
		e := &s.left[0]
		s.left = s.left[1:]
		if e.Missed != nil {
			s.left, s.ended = nil, e.Missed
			break
		}
		if !e.Change {
			s.events = append(s.events, e.Stored)
			if e.End {
				s.tell(e.Position)
			} else if planted.Is(planted.CheckpointInsideAppend) { // a client could then continue after a part of the append
				return Step{Events: s.events, Mark: &firn.Mark{Kind: firn.Checkpoint, At: e.Position, History: s.history}, More: true}, nil
			}
			continue
		}
		mark, err := s.change(e)
		if err != nil {
			return Step{}, err
		}
		if mark != nil {
			s.tell(mark.At)
			return Step{Events: s.events, Mark: mark, More: s.more()}, nil
		}
	}
	return Step{Events: s.events, More: s.more()}, nil
}

// more reports whether the next step comes without waiting for an event.
func (s *Subscription) more() bool {
	return len(s.left) > 0 || s.ended != nil || !s.caughtUp || s.f.Behind()
}

// mark returns the mark to send if no event was found, mostly nil. It waits at
// the head.
func (s *Subscription) mark(ctx context.Context, b *engine.Batch) (*firn.Mark, error) {
	at := firn.Mark{Kind: firn.Checkpoint, At: b.Through, History: s.history}
	if !b.Head {
		if planted.Is(planted.CaughtUpTooEarly) && b.Whole { // it continues at the end
			end := s.q
			end.From = firn.EndPoint()
			s.f, _ = s.e.Follow(end)
		}
		if b.Whole && uint64(b.Through) >= uint64(s.sent)+s.o.Distance {
			return &at, nil
		}
		return nil, nil
	}
	if !s.caughtUp {
		if s.q.Stream != "" {
			if err := s.e.Tombstoned(s.q.Stream); err != nil {
				return nil, err
			}
		}
		s.caughtUp, at.Kind = true, firn.CaughtUp
		return &at, nil
	}
	return s.wait(ctx, at)
}

// wait returns the checkpoint if it is due. Otherwise it waits until there may be an event for the
// subscriber, or until a checkpoint may be due.
func (s *Subscription) wait(ctx context.Context, checkpoint firn.Mark) (*firn.Mark, error) {
	if checkpoint.At > s.sent && (s.pace.isDue || s.typesMayBeRenamed()) {
		return &checkpoint, nil
	}
	select {
	case <-s.f.Wakeup():
		if planted.Is(planted.CheckpointNotSent) { // it is at events that were not sent yet
			checkpoint.At, _ = s.e.Head()
			return &checkpoint, nil
		}
	case <-s.pace.nextTurn(s.sent):
		s.pace.tookTurn()
	case <-s.o.Cut:
		return nil, ErrCut
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return nil, nil
}

// typesMayBeRenamed reports whether the caller needs a step at once, so that it can ask for other
// stored types.
func (s *Subscription) typesMayBeRenamed() bool {
	return len(s.q.Types)+len(s.q.TypePrefixes) > 0 && s.e.ModelAt() > s.sent
}

// ErrCut is the error of a subscription that was ended by Options.Cut.
var ErrCut = errors.New("the subscription was cut off")

// Rest releases the memory that the subscription holds. Callers use it when
// they wait long for a consumer. The events of the last step are then no longer
// valid.
func (s *Subscription) Rest() {
	if len(s.left) == 0 {
		s.left, s.events = nil, nil
		s.f.Rest()
	}
}

// Close ends the subscription. It must be called exactly once.
func (s *Subscription) Close() {
	s.f.Close()
	s.o.Closed()
}
