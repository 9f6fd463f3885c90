package client

import (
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

func (c *Client) defineGroup(ctx context.Context, k wire.Kind, g firn.Group) (firn.Position, error) {
	if err := wire.CheckSelection(g.Types, g.TypePrefixes, g.StreamPrefixes); err != nil {
		return 0, err
	}
	if g.Match != nil {
		if err := g.Match.Check(); err != nil {
			return 0, err
		}
	}
	for _, span := range []struct {
		name string
		is   time.Duration
	}{{"lease", g.Lease}, {"least wait before a retry", g.RetryMin}, {"longest wait before a retry", g.RetryMax}} {
		if span.is < 0 { // the protocol has no negative durations
			return 0, firn.Errorf(firn.ErrInvalid, "the group's %s is %v; give a time of 0 (the default) or more", span.name, span.is)
		}
	}
	m, err := ask[*wire.Changed](ctx, c, &request{changes: true, needs: needsTags(g.Match != nil)}, &wire.DefineGroup{Is: k, ID: firn.NewID(), Group: g})
	if err != nil {
		return 0, err
	}
	return m.Position, nil
}

// DeleteGroup deletes a group; see [firn.Groups].
func (c *Client) DeleteGroup(ctx context.Context, name string) (firn.Position, error) {
	m, err := ask[*wire.Changed](ctx, c, &request{changes: true}, &wire.DeleteGroup{ID: firn.NewID(), Name: name})
	if err != nil {
		return 0, err
	}
	return m.Position, nil
}

// Groups returns all groups, sorted by name; see [firn.Groups].
func (c *Client) Groups(ctx context.Context) (all []firn.Group, err error) {
	m := wire.Groups{Credit: c.o.credit(wire.KindGroups)}
	err = c.list(ctx, &m, func(k wire.Kind, body []byte) error {
		var some wire.GroupList
		if k != wire.KindGroupList {
			return unexpected(m.Kind(), &wire.Plain{Is: k})
		}
		if err := wire.ParseInto(&some, body); err != nil {
			return err
		}
		for _, g := range some.Groups {
			if len(all) == 0 || g.Name > all[len(all)-1].Name { // a retry starts from the first group
				all = append(all, g)
			}
		}
		return nil
	})
	return all, err
}

// list makes a call that is answered by several frames, until the last one. It
// calls take for each frame. After a lost connection, take may get the same
// content again.
func (c *Client) list(ctx context.Context, m wire.Message, take func(wire.Kind, []byte) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	body := m.AppendBody(nil)
	t := c.newTries(false, "")
	for {
		err := listOnce(ctx, &t, m.Kind(), body, take)
		if err == nil || err == errEnough {
			return err
		}
		if !t.again(ctx, err) {
			return t.failure(ctx, err, &request{})
		}
	}
}

func listOnce(ctx context.Context, t *tries, k wire.Kind, body []byte, take func(wire.Kind, []byte) error, needs ...string) error {
	f, err := t.begin(ctx, k, body, needs...)
	if err != nil {
		return err
	}
	defer f.end()
	for {
		got, err := f.next(ctx, t.deadline)
		if err != nil || got.kind == wire.KindEnd {
			return err
		}
		if err := take(got.kind, got.body); err != nil {
			return err
		}
		t.progress()
	}
}

// GroupInfo describes the progress of a group; see [firn.Groups].
func (c *Client) GroupInfo(ctx context.Context, name string) (firn.GroupInfo, error) {
	m, err := ask[*wire.GroupInfo](ctx, c, &request{}, &wire.Group{Name: name})
	if err != nil {
		return firn.GroupInfo{}, err
	}
	return m.Info, nil
}

// errEnough ends a list when the caller leaves the loop.
var errEnough = firn.Errorf(firn.ErrInternal, "the reader has enough")

// Parked yields the events that a group has parked, sorted by position; see
// [firn.Groups].
func (c *Client) Parked(ctx context.Context, name string) iter.Seq2[firn.ParkedEvent, error] {
	return func(yield func(firn.ParkedEvent, error) bool) {
		var last firn.Position
		m := wire.Parked{Group: name, Credit: c.o.credit(wire.KindParked)}
		err := c.list(ctx, &m, func(k wire.Kind, body []byte) error {
			var some wire.ParkedList
			if k != wire.KindParkedList {
				return unexpected(m.Kind(), &wire.Plain{Is: k})
			}
			if err := wire.ParseInto(&some, body); err != nil {
				return err
			}
			for _, e := range some.Events {
				if e.Position <= last {
					continue
				}
				if last = e.Position; !yield(e, nil) {
					return errEnough
				}
			}
			return nil
		})
		if err != nil && err != errEnough {
			yield(firn.ParkedEvent{}, err)
		}
	}
}

// Replay delivers parked events again; see [firn.Groups].
func (c *Client) Replay(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	return c.counted(ctx, &request{changes: true}, &wire.Unpark{Group: name, Which: which})
}

// Drop gives up parked events; see [firn.Groups].
func (c *Client) Drop(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	return c.counted(ctx, &request{changes: true}, &wire.Unpark{Group: name, Drop: true, Which: which})
}

func (c *Client) counted(ctx context.Context, r *request, m wire.Message) (uint64, error) {
	got, err := ask[*wire.Counted](ctx, c, r, m)
	if err != nil {
		return 0, err
	}
	return got.Count, nil
}

// Rewind makes a group start again after a point; see [firn.Groups].
func (c *Client) Rewind(ctx context.Context, name string, to firn.Point, dryRun bool) (firn.Rewound, error) {
	m, err := ask[*wire.Rewound](ctx, c, &request{changes: !dryRun}, &wire.Rewind{Group: name, To: to, DryRun: dryRun})
	if err != nil {
		return firn.Rewound{}, err
	}
	return m.Rewound, nil
}

// WaitGroup waits until a group has passed position p, or ctx ends; see
// [firn.Groups].
func (c *Client) WaitGroup(ctx context.Context, name string, p firn.Position) (parked uint64, err error) {
	return c.counted(ctx, &request{lasting: true}, &wire.WaitGroup{Group: name, Position: p})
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
