package client

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Groups = (*Client)(nil)

// CreateGroup creates a consumer group; see [firn.Groups]. All attempts use the
// same event id, so a retry by the client does not fail because the group
// exists.
func (c *Client) CreateGroup(ctx context.Context, g firn.Group) (firn.Position, error) {
	return c.defineGroup(ctx, wire.KindCreateGroup, g)
}

// UpdateGroup changes the settings of a group; see [firn.Groups]. g must have
// all settings, not only those that change.
func (c *Client) UpdateGroup(ctx context.Context, g firn.Group) (firn.Position, error) {
	return c.defineGroup(ctx, wire.KindUpdateGroup, g)
}

// UpdateGroupFilter is like UpdateGroup, and also changes which events the group selects. The group
// keeps its progress: the new filter applies after the Checkpoint of its [firn.GroupInfo], or else
// after Passed.
func (c *Client) UpdateGroupFilter(ctx context.Context, g firn.Group) (firn.Position, error) {
	return c.defineGroup(ctx, wire.KindUpdateGroupFilter, g)
}

// checkGroup refuses a group that the protocol cannot carry.
func checkGroup(g *firn.Group) error {
	if err := wire.CheckSelection(g.Types, g.TypePrefixes, g.StreamPrefixes); err != nil {
		return err
	}
	if err := wire.CheckSelection(g.BypassTypes, nil, nil); err != nil {
		return err
	}
	if g.Match != nil {
		if err := g.Match.Check(); err != nil {
			return err
		}
	}
	for _, span := range []struct {
		name string
		is   time.Duration
	}{{"lease", g.Lease}, {"minimum retry delay", g.RetryMin}, {"maximum retry delay", g.RetryMax}, {"rate period", g.Rate.Per}, {"hold", g.Hold}} {
		if span.is < 0 { // the protocol has no negative durations
			return firn.Errorf(firn.ErrInvalid, "the group's %s is %v; it must be positive, or 0 for the default", span.name, span.is)
		}
	}
	return nil
}

func (c *Client) defineGroup(ctx context.Context, k wire.Kind, g firn.Group) (firn.Position, error) {
	if err := checkGroup(&g); err != nil {
		return 0, err
	}
	m, err := ask[wire.Changed](ctx, c, &request{}, &wire.DefineGroup{Is: k, ID: firn.NewID(), Group: g})
	return m.Position, err
}

// DeleteGroup deletes a group; see [firn.Groups].
func (c *Client) DeleteGroup(ctx context.Context, name string) (firn.Position, error) {
	m, err := ask[wire.Changed](ctx, c, &request{}, &wire.DeleteGroup{ID: firn.NewID(), Name: name})
	return m.Position, err
}

// PauseGroup keeps a group from delivering until [Client.ResumeGroup]. Its consumers stay connected,
// and can settle what they hold.
func (c *Client) PauseGroup(ctx context.Context, name string) (firn.Position, error) {
	m, err := ask[wire.Changed](ctx, c, &request{}, &wire.PauseGroup{Name: name, Paused: true})
	return m.Position, err
}

// ResumeGroup lets a paused group deliver again. For another group it changes nothing.
func (c *Client) ResumeGroup(ctx context.Context, name string) (firn.Position, error) {
	m, err := ask[wire.Changed](ctx, c, &request{}, &wire.PauseGroup{Name: name})
	return m.Position, err
}

// Groups returns all groups, sorted by name; see [firn.Groups].
func (c *Client) Groups(ctx context.Context) ([]firn.Group, error) {
	return list[*wire.GroupList, firn.Group]{
		question: &wire.Groups{Credit: c.o.credit(wire.KindGroups)},
		items:    func(l *wire.GroupList) []firn.Group { return l.Groups },
	}.all(ctx, c)
}

// GroupInfo describes the progress of a group; see [firn.Groups].
func (c *Client) GroupInfo(ctx context.Context, name string) (firn.GroupInfo, error) {
	m, err := ask[wire.GroupInfo](ctx, c, &request{}, &wire.Group{Name: name})
	return m.Info, err
}

// Unsettled lists the events that a group has in flight or will retry, with their last errors.
func (c *Client) Unsettled(ctx context.Context, group string) (firn.Unsettled, error) {
	m, err := ask[wire.UnsettledAre](ctx, c, &request{}, &wire.Unsettled{Group: group})
	return m.Unsettled, err
}

// Parked yields the events that a group has parked, sorted by position; see
// [firn.Groups].
func (c *Client) Parked(ctx context.Context, name string) iter.Seq2[firn.ParkedEvent, error] {
	return list[*wire.ParkedList, firn.ParkedEvent]{
		question: &wire.Parked{Group: name, Credit: c.o.credit(wire.KindParked)},
		items:    func(l *wire.ParkedList) []firn.ParkedEvent { return l.Events },
		compare:  func(a, b firn.ParkedEvent) int { return cmp.Compare(a.Position, b.Position) },
	}.each(ctx, c)
}

// Replay delivers parked events again; see [firn.Groups].
func (c *Client) Replay(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	return c.counted(ctx, &wire.Unpark{Group: name, What: wire.UnparkReplay, Which: which})
}

// Drop gives up parked events; see [firn.Groups].
func (c *Client) Drop(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	return c.counted(ctx, &wire.Unpark{Group: name, What: wire.UnparkDrop, Which: which})
}

// Redeliver makes a group deliver the selected events again, handled or not, as replays. It stores all
// of them or none. After ErrUnknown, a repetition delivers those twice that were handled in between.
func (c *Client) Redeliver(ctx context.Context, group string, which firn.Redelivery) (firn.Redelivered, error) {
	if err := which.Check(); err != nil {
		return firn.Redelivered{}, err
	}
	m, err := ask[wire.Redelivered](ctx, c, &request{dryRun: which.DryRun}, &wire.Redeliver{Group: group, Which: which})
	return m.Redelivered, err
}

// Outstanding returns a stream's open schedules, and the state of its events in each consumer group.
func (c *Client) Outstanding(ctx context.Context, q firn.OutstandingQuery) (firn.Outstanding, error) {
	m, err := ask[wire.OutstandingIs](ctx, c, &request{}, &wire.Outstanding{Query: q})
	return m.Outstanding, err
}

// Rewind makes a group start again after a point; see [firn.Groups].
func (c *Client) Rewind(ctx context.Context, name string, to firn.Point, dryRun bool) (firn.Rewound, error) {
	m, err := ask[wire.Rewound](ctx, c, &request{dryRun: dryRun}, &wire.Rewind{Group: name, To: to, DryRun: dryRun})
	return m.Rewound, err
}

// WaitGroup waits until a group has passed position p, or ctx ends; see
// [firn.Groups].
func (c *Client) WaitGroup(ctx context.Context, name string, p firn.Position) (parked uint64, err error) {
	return c.counted(ctx, &wire.WaitGroup{Group: name, Position: p})
}

// WaitFor is [Client.WaitGroup] under the name that suits its main use: reading
// your own writes. After an append, it returns once the group that updates a
// read model has handled the events, or has parked them.
//
//	done, err := db.Append(ctx, …)
//	parked, err := db.WaitFor(ctx, "orders-view", done.Position)
func (c *Client) WaitFor(ctx context.Context, group string, p firn.Position) (parked uint64, err error) {
	return c.WaitGroup(ctx, group, p)
}

// WaitUntilIdle waits until the groups have nothing to deliver and nothing in flight, all at the same
// time. That includes the events that their handlers append meanwhile. It does not wait for parked
// events or for later retries, which the result counts. After timeout, a [firn.ErrTimeout] says what
// is outstanding.
func (c *Client) WaitUntilIdle(ctx context.Context, timeout time.Duration, groups ...string) (firn.Idle, error) {
	if timeout < 0 {
		return firn.Idle{}, firn.Errorf(firn.ErrInvalid, "the timeout is %v; it must not be negative", timeout)
	}
	m, err := ask[wire.IdleIs](ctx, c, &request{}, &wire.WaitIdle{Groups: groups, Wait: timeout})
	return m.Idle, err
}
