package proof

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// SealOptions are the options of [Directory.Seal] and [Directory.Follow].
type SealOptions struct {
	// History lets the directory continue with a restored store, whose history this is.
	History firn.ID

	Progress func(done, total uint64) // in positions; may be nil
}

// SealResult is what a seal has done.
type SealResult struct {
	Checkpoint Checkpoint
	Through    firn.Position // the last position that is sealed

	Events   uint64 // that it has added
	Unseen   uint64 // positions whose events were removed before it came to them
	Replaced uint64 // events of earlier seals that were erased since
}

// Seal adds the events up to the store's head to the tree, and signs it.
//
// The error is an ErrBusy if another command is sealing, and an ErrOtherHistory if the store does not
// continue what is sealed.
func (d Directory) Seal(ctx context.Context, db firn.Store, o SealOptions) (SealResult, error) {
	w, err := d.openWriter()
	if err != nil {
		return SealResult{}, err
	}
	defer w.Close()
	return w.seal(ctx, source{db}, o)
}

// Variables, for tests.
var (
	windowSize  = firn.Position(4096) // positions whose gaps are filled together
	commitEvery = 5 * time.Second     // an interrupted seal loses no more work
)

// sealing is one run of a sealer, up to the head that the store had at its start.
type sealing struct {
	*writer
	source
	fingerprinter
	progress func(done, total uint64)

	start, head firn.Position // it seals the positions after start
	isRestored  bool          // the store has another history than at the last seal
	lastCommit  time.Time
	result      SealResult

	// The window is the positions after closed that were read, but are not sealed yet.
	closed     firn.Position
	window     []fingerprint
	lastDelete firn.Position
	mayExpire  bool // a limit may be in force
}

func (w *writer) seal(ctx context.Context, from source, o SealOptions) (SealResult, error) {
	head, history, err := from.resolve(ctx, firn.EndPoint())
	if err != nil {
		return SealResult{}, err
	}
	s := &sealing{
		writer: w, source: from, progress: o.Progress,
		start: w.through, head: head, lastCommit: time.Now(), closed: w.through, mayExpire: w.through > 0,
	}
	if err := s.enterHistory(ctx, history, o.History); err != nil {
		return SealResult{}, err
	}
	if err := s.sealUpToHead(ctx); err != nil {
		return SealResult{}, err
	}
	err = s.commitInHistory(ctx)
	s.result.Checkpoint, s.result.Through = w.checkpoint, w.through
	s.result.Unseen = uint64(w.through-s.start) - s.result.Events
	return s.result, err
}

// enterHistory returns an error unless the store continues what is sealed. A copy for staging does so
// too, which is why the user must name another history: its events could never be taken out again.
func (s *sealing) enterHistory(ctx context.Context, history, accepted firn.ID) error {
	if !accepted.IsZero() && accepted != history {
		return firn.Errorf(firn.ErrOtherHistory, "the store's history is %s, and not %s; is it the right store?", history, accepted)
	}
	continues, err := s.continues(ctx)
	switch {
	case err != nil:
		return err
	case !continues:
		return firn.Errorf(firn.ErrOtherHistory, "the store does not match what is sealed up to position %d: it is a different store, or events were lost or changed, which a check will list. If a restore lost them, see --after in firn proof create --help", s.start)
	case history == s.history:
		return nil
	case !s.history.IsZero() && accepted.IsZero():
		return firn.Errorf(firn.ErrOtherHistory, "the store was restored or is a copy: its history is %s, and %s is sealed. If it has replaced the sealed store: %s",
			history, s.history, s.dir.command("seal", "--history", history.String()))
	}
	s.isRestored, s.history = !s.history.IsZero(), history
	s.appendMarker(entry{kind: kindHistory, history: history})
	return nil
}

// continues reports whether the last sealed event that the store still shows is the same.
func (s *sealing) continues(ctx context.Context) (bool, error) {
	if s.start == 0 || s.head < s.start {
		return s.head >= s.start, nil
	}
	q, same := span(s.start, s.start), true
	q.Backwards, q.Limit = true, 1
	err := s.each(ctx, q, func(e *firn.Event) error {
		sealed, ok, err := s.committed.eventAt(e.Position)
		if f := s.of(e); ok {
			same = sealed.compare(&f).isSameEvent()
		}
		return err
	})
	return same, err
}

func (s *sealing) sealUpToHead(ctx context.Context) error {
	if s.head == s.start && !s.isRestored {
		return nil
	}
	scavenge, err := s.lastScavenge(ctx, s.head)
	if err != nil {
		return err
	}
	if err := s.applyRecords(ctx, scavenge); err != nil {
		return err
	}
	if err := s.appendScavenged(ctx, scavenge); err != nil {
		return err
	}
	if err := s.appendUpTo(ctx, firn.PositionPoint(s.head), s.head, true); err != nil {
		return err
	}
	s.appendUnseen(s.head)
	return nil
}

// appendScavenged seals the positions before a scavenge. A read as of its moment shows all that it has
// left of them, so the gaps need no reads of their own, unless a limit has changed since that moment.
func (s *sealing) appendScavenged(ctx context.Context, last scavenge) error {
	if last.position <= s.start {
		return nil
	}
	if all, err := s.hasRemovedAll(ctx, last); !all || err != nil {
		return err
	}
	moment := firn.MomentPoint(last.agesAsOf)
	before, _, err := s.resolve(ctx, moment)
	if err != nil || before <= s.start {
		return err
	}
	q, limitsChanged := span(before+1, last.position), false
	q.Types = []string{firn.TypeLimits}
	err = s.each(ctx, q, func(*firn.Event) error {
		limitsChanged = true
		return errEnough
	})
	if err != nil || limitsChanged {
		return err
	}
	return s.appendUpTo(ctx, moment, min(before, last.position), false)
}

// appendUpTo seals the events up to a bound that a read as of a point shows.
func (s *sealing) appendUpTo(ctx context.Context, asOf firn.Point, bound firn.Position, fillGaps bool) error {
	if bound <= s.closed {
		return nil
	}
	closeBefore := func(p firn.Position) error {
		for s.closed < bound && min(s.closed+windowSize, bound) < p {
			if err := s.closeWindow(ctx, min(s.closed+windowSize, bound), fillGaps); err != nil {
				return err
			}
		}
		return nil
	}
	q, previous := span(s.closed+1, bound), s.closed
	q.Bound = asOf
	err := s.each(ctx, q, func(e *firn.Event) error {
		if e.Position > bound { // a moment can have later events of the same microsecond
			return errEnough
		}
		if e.Position <= previous || len(e.Stream) > streamBytesMax {
			return firn.Errorf(firn.ErrDamaged, "a read returned position %d of the stream %.64q out of order, after position %d", e.Position, e.Stream, previous)
		}
		previous = e.Position
		if err := closeBefore(e.Position); err != nil {
			return err
		}
		s.take(e)
		return nil
	})
	if err != nil {
		return err
	}
	return closeBefore(bound + 1)
}

// streamBytesMax is above every stream's name, and keeps an entry's length within 16 bits.
const streamBytesMax = 2 * firn.StreamNameBytesMax

func (s *sealing) take(e *firn.Event) {
	s.window = append(s.window, s.of(e))
	switch e.Type {
	case firn.TypeDeleted:
		s.lastDelete = e.Position
	case firn.TypeLimits:
		s.mayExpire = true
	}
}

// closeWindow seals the positions up to last.
func (s *sealing) closeWindow(ctx context.Context, last firn.Position, fillGaps bool) error {
	if fillGaps && len(s.window) < int(last-s.closed) {
		if err := s.fillGaps(ctx, last); err != nil {
			return err
		}
	}
	for i := range s.window {
		s.appendEvent(&s.window[i])
	}
	s.result.Events += uint64(len(s.window))
	s.closed, s.window = last, s.window[:0]
	if s.progress != nil {
		s.progress(uint64(last-s.start), uint64(s.head-s.start))
	}
	if time.Since(s.lastCommit) < commitEvery {
		return s.salts().flush()
	}
	return s.commitInHistory(ctx)
}

func (s *sealing) fillGaps(ctx context.Context, last firn.Position) error {
	var gaps []firn.Position
	for p, rest := s.closed+1, s.window; p <= last; p++ {
		if len(rest) > 0 && rest[0].position == p {
			rest = rest[1:]
		} else {
			gaps = append(gaps, p)
		}
	}
	hiddenWithinWindow := s.mayExpire || s.lastDelete > gaps[0]
	err := s.readHidden(ctx, gaps, hiddenWithinWindow, func(e *firn.Event) error {
		if len(e.Stream) <= streamBytesMax {
			s.take(e)
		}
		return nil
	})
	slices.SortFunc(s.window, func(a, b fingerprint) int { return cmp.Compare(a.position, b.position) })
	return err
}

func (s *sealing) commitInHistory(ctx context.Context) error {
	if err := s.requireHistory(ctx, s.history); err != nil {
		return err
	}
	err := s.commit()
	s.lastCommit = time.Now()
	return err
}
