package history

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// A stream that is truncated between two snapshots has partial states up to the later one, and
// whole states from there. To replay from a partial state would arrive at states that the stream
// never had, and a search across both kinds would find the snapshot instead of an event.

// firstWhole returns the end from which to replay so as to arrive at the state at p.End: from,
// unless the state there is partial and the last one is not. It also returns the state at that end.
func (p *Past) firstWhole(ctx context.Context, from uint64) (uint64, snapshot.Computed, error) {
	if from == 0 {
		initial, err := snapshot.Initial(ctx, p.Fold)
		return 0, initial, err
	}
	first, err := p.Source.State(ctx, from)
	if err != nil || !first.Partial {
		return from, first, err
	}
	if !first.Empty && uint64(first.Revision) >= from {
		// The stream was copied from another store without its beginning. A load as of a revision
		// that was never stored includes the first stored event, which must not be applied twice.
		first, err = snapshot.Initial(ctx, p.Fold)
		first.Partial = true
		return from, first, err
	}
	whole, err := p.Source.State(ctx, p.End)
	if err != nil || whole.Partial {
		return from, first, err
	}
	low, high := from, p.End // partial at low, whole at high
	for high-low > 1 {
		middle := low + (high-low)/2
		s, err := p.Source.State(ctx, middle)
		switch {
		case err != nil:
			return 0, s, err
		case s.Partial:
			low = middle
		default:
			high, whole = middle, s
		}
	}
	return high, whole, nil
}

// anchored returns the past from firstWhole on, with a source whose states follow from the one there.
func (p *Past) anchored(ctx context.Context, from uint64) (*Past, error) {
	begin, first, err := p.firstWhole(ctx, from)
	if err != nil {
		return nil, err
	}
	source := &anchoredSource{Source: p.Source, past: p, begin: begin, known: map[uint64]snapshot.Computed{begin: first}}
	return &Past{Fold: p.Fold, Source: source, Begin: begin, End: p.End}, nil
}

type anchoredSource struct {
	Source
	past  *Past
	begin uint64
	known map[uint64]snapshot.Computed // by end: the state at begin, and those that were replayed
}

// State replays if a load lacks events that the first state has: a limit hides more at a later
// point, and the stream may have been truncated meanwhile.
func (a *anchoredSource) State(ctx context.Context, end uint64) (snapshot.Computed, error) {
	if s, ok := a.known[end]; ok {
		return s, nil
	}
	loaded, err := a.Source.State(ctx, end)
	if errors.Is(err, firn.ErrConflict) { // the source may still have the events
		return a.replay(ctx, end)
	}
	if err != nil || !loaded.Partial || a.known[a.begin].Partial {
		return loaded, err
	}
	if last, err := a.Source.State(ctx, a.past.End); err != nil || last.Partial {
		return loaded, err // the answer says that it is partial
	}
	return a.replay(ctx, end)
}

// replay continues from the nearest known state, so that each event is applied about once.
func (a *anchoredSource) replay(ctx context.Context, end uint64) (snapshot.Computed, error) {
	from := a.begin
	for known := range a.known {
		if known < end {
			from = max(from, known)
		}
	}
	s, err := snapshot.Compute(ctx, a.past.Fold, &firn.Snapshot{State: a.known[from].State}, a.past.foldable(ctx, from, end))
	if err != nil {
		return s, err
	}
	s.Partial = a.known[from].Partial
	a.known[end] = s
	return s, nil
}
