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
	first, err := p.Source.State(ctx, from)
	if err != nil || !first.Partial {
		return from, first, err
	}
	if !first.Empty && uint64(first.Revision) >= from {
		// A copy from another store never had the hidden events. Their revisions mean its first event.
		first, err = snapshot.Compute(ctx, p.Fold, nil, func(func(firn.Event, error) bool) {})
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
	source := &anchoredSource{Source: p.Source, past: p, begin: begin, first: first}
	return &Past{Fold: p.Fold, Source: source, Begin: begin, End: p.End}, nil
}

type anchoredSource struct {
	Source
	past  *Past
	begin uint64
	first snapshot.Computed // the state at begin
}

// State replays from the first state if a load lacks events that this one has: a limit hides more
// at a later point, and the stream may have been truncated meanwhile.
func (a *anchoredSource) State(ctx context.Context, end uint64) (snapshot.Computed, error) {
	if end == a.begin {
		return a.first, nil
	}
	loaded, err := a.Source.State(ctx, end)
	switch {
	case errors.Is(err, firn.ErrConflict):
	case err != nil || !loaded.Partial || a.first.Partial:
		return loaded, err
	default:
		if last, err := a.Source.State(ctx, a.past.End); err != nil || last.Partial {
			return loaded, err // the answer says that it is partial
		}
	}
	replayed, err := snapshot.Compute(ctx, a.past.Fold, &firn.Snapshot{State: a.first.State}, a.past.foldable(ctx, a.begin, end))
	replayed.Partial = a.first.Partial
	return replayed, err
}

// search runs a bisection or a scan on the anchored past.
func (p *Past) search(ctx context.Context, find func(*Past) (firn.Bisected, error)) (firn.Bisected, error) {
	if p.Begin >= p.End {
		return firn.Bisected{}, firn.Errorf(firn.ErrNotFound, "there are no events to look at")
	}
	known, err := p.anchored(ctx, p.Begin)
	if err != nil {
		return firn.Bisected{}, err
	}
	if known.Begin == p.End {
		return firn.Bisected{}, firn.Errorf(firn.ErrNotFound, "there are no states to search: the events before revision %d are hidden, and the first snapshot that covers them is at the last revision, %d", p.Begin, p.End-1)
	}
	b, err := find(known)
	b.Skipped = known.Begin - p.Begin
	b.Exact = b.Exact && b.Skipped == 0
	return b, err
}
