package group

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/archivewait"
)

// lagCount is the events that wait for a group.
type lagCount struct {
	lagState
	hidden uint64 // of the open events
	held   uint64 // up to through, and after a due aside of their stream
	unread uint64 // after through
	exact  bool
}

func (n *lagCount) total() uint64 {
	return uint64(n.open) - n.hidden + n.counts.Due + n.held + n.unread
}

// readPositionsMax is up to how many positions reading is cheaper than the engine's count.
const readPositionsMax = 256

var errNeedsArchive = errors.New("a lag is counted without the archive")

// countLag never waits for the archive. open has the events of the flow, if any may be hidden.
func (rd *reader) countLag(ctx context.Context, s lagState, open []engine.Place) (n lagCount, err error) {
	var refused atomic.Bool
	ctx = archivewait.Before(ctx, func() error {
		refused.Store(true)
		return errNeedsArchive
	})
	n = lagCount{lagState: s, exact: s.counts.Due == 0} // asides change while they are read
	if len(open) != s.open {
		n.exact = n.exact && open == nil
	} else if n.hidden, err = rd.countHidden(open); err != nil {
		return n, err
	}
	if n.held, err = rd.countHeld(ctx, &s); err != nil && !refused.Swap(false) {
		return n, err
	}
	n.unread, err = rd.countSelected(ctx, s.selection, s.through, s.head)
	if err != nil && refused.Load() {
		local := min(max(s.through, rd.engine.DroppedThrough()), s.head)
		n.unread, err = rd.countSelected(ctx, s.selection, local, s.head)
		n.unread, n.exact = n.unread+uint64(local-s.through), false
	}
	return n, err
}

func (rd *reader) countHidden(events []engine.Place) (n uint64, err error) {
	hidden, err := rd.hidden(events)
	for _, is := range hidden {
		if is {
			n++
		}
	}
	return n, err
}

// countHeld counts the events that the flow has skipped because their stream has yet to catch up.
func (rd *reader) countHeld(ctx context.Context, s *lagState) (n uint64, err error) {
	if s.counts.Due == 0 {
		return 0, nil
	}
	for a, err := range scanAsides(rd.engine, rd.group, 0, command.AsideDue) {
		if err != nil {
			return n, err
		}
		if err := ctx.Err(); err != nil {
			return n, err
		}
		if !a.Holds {
			continue
		}
		held, err := rd.countBehind(ctx, s.selection, string(a.Stream), a.Position-1, s.through)
		if err != nil {
			return n, err
		}
		n += max(held, 1) - 1 // the aside counts for the first
	}
	return n, nil
}

// countBehind counts what a held stream has yet to deliver of its events after one position, up to another.
func (rd *reader) countBehind(ctx context.Context, g *firn.Group, stream string, after, through firn.Position) (uint64, error) {
	q := streamQuery(g, stream, 0)
	one := &firn.Group{Stream: stream, Types: q.Types, TypePrefixes: q.TypePrefixes, Match: q.Match}
	ahead := aheadEvents{engine: rd.engine, group: rd.group, stream: stream}
	if _, err := ahead.has(after + 1); err != nil || after >= through {
		return 0, err
	}
	if ahead.noneBefore > through {
		return rd.countSelected(ctx, one, after, through)
	}
	return rd.countExcept(ctx, one, after, through, ahead.has)
}

// countSelected counts what a group would deliver of the events after one position, up to another.
func (rd *reader) countSelected(ctx context.Context, g *firn.Group, after, through firn.Position) (n uint64, err error) {
	sight := rd.engine.Sight(rd.now())
	owed, err := rd.owedAfter()
	switch {
	case err != nil:
		return 0, err
	case after >= through:
		return 0, nil
	case through-after <= readPositionsMax, rd.mustRead(g):
		return rd.countExcept(ctx, g, after, through, func(firn.Position) (bool, error) { return false, nil })
	case g.Stream != "":
		n, err = sight.CountStream(g.Stream, after, through, owed)
	default:
		n, err = countStreams(ctx, sight, g, after, through, command.Cutoff{})
		if visible := n; err == nil && owed.Position > 0 { // the visible ones are more if a limit was lifted
			n, err = countStreams(ctx, sight, g, after, through, owed)
			n = max(n, visible)
		}
	}
	if err != nil || !g.Erasures {
		return n, err
	}
	q := firn.Query{All: true, System: true, Types: []string{firn.TypeErased}, From: firn.PositionPoint(after + 1), Bound: firn.PositionPoint(through)}
	for r, err := range rd.engine.RecordsWithHidden(ctx, q) {
		if err != nil {
			return 0, err
		}
		if _, ok := erasedStream(g, r.Stream); ok && FollowsStream(g, r.Stream) {
			n++
		}
	}
	return n, nil
}

// mustRead reports whether the engine cannot count what a group selects.
func (rd *reader) mustRead(g *firn.Group) bool {
	seesHidden := rd.withDeleted && rd.engine.MayHide()
	streamByType := g.Stream != "" && len(g.Types)+len(g.TypePrefixes) > 0
	return len(g.Match) > 0 || seesHidden || streamByType
}

func countStreams(ctx context.Context, sight engine.Sight, g *firn.Group, after, through firn.Position, owed command.Cutoff) (n uint64, _ error) {
	// The types are chosen here, so that groups of the same streams share the cached counts.
	q := engine.CountQuery{From: after + 1, To: through, Category: g.Category, StreamPrefixes: g.StreamPrefixes, ByType: len(g.Types)+len(g.TypePrefixes) > 0, OwedAfter: owed}
	for count, err := range sight.Count(ctx, q) {
		if err != nil {
			return 0, err
		}
		isPrefix := func(prefix string) bool { return strings.HasPrefix(count.Type, prefix) }
		if !q.ByType || slices.Contains(g.Types, count.Type) || slices.ContainsFunc(g.TypePrefixes, isPrefix) {
			n += uint64(count.Events)
		}
	}
	return n, nil
}

func (rd *reader) countExcept(ctx context.Context, g *firn.Group, after, through firn.Position, except func(firn.Position) (bool, error)) (n uint64, _ error) {
	q := query(g)
	q.From = firn.PositionPoint(after + 1)
	follower, err := rd.engine.FollowWithHidden(q, through)
	if err != nil {
		return 0, err
	}
	defer follower.Rest()
	for follower.At() < through {
		b, err := follower.Next(ctx, rd.now())
		if err != nil {
			return 0, err
		}
		hidden, err := rd.hiddenFollowed(b.Events)
		if err != nil {
			return 0, err
		}
		for i := range b.Events {
			if excepted, err := except(b.Events[i].Position); err != nil {
				return 0, err
			} else if !excepted && !hidden[i] && delivers(g, &b.Events[i]) {
				n++
			}
		}
	}
	return n, nil
}
