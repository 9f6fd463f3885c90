package service

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/server/internal/security"
)

// A caller may use a group only if its rights cover everything that the group
// follows, because the group's events cannot be filtered for one consumer. Calls that
// change what is delivered need the right to consume; to look at a group, the right to
// read is enough. For a caller with neither, the group does not exist. The right to define lists
// the settings of every group, for a deployment. It shows no counts: with a filter, they would reveal data.

// requireStreams returns an error unless a user has a right on all that g follows.
func requireStreams(a *security.Account, right firn.Rights, doing string, g *firn.Group) error {
	if g.Stream != "" {
		return a.Require(right, doing+" on the stream", g.Stream)
	}
	prefixes := g.StreamPrefixes
	if len(prefixes) == 0 {
		prefixes = []string{""}
	}
	for _, prefix := range prefixes {
		if all := g.Category + "-"; g.Category != "" && !strings.HasPrefix(prefix, all) {
			prefix = all
		}
		if err := a.RequireAll(right, doing+" on these streams", prefix); err != nil {
			return err
		}
	}
	return nil
}

func (who principal) seesGroup(g *firn.Group) bool {
	return requireStreams(who.Account, firn.RightRead, "", g) == nil || requireStreams(who.Account, firn.RightConsume, "", g) == nil
}

// requireGroup returns the caller, and an error if it may not look at a group
// (firn.RightRead) or use it (firn.RightConsume).
func (g Guard) requireGroup(ctx context.Context, right firn.Rights, doing, name string) (principal, error) {
	return g.authorize(ctx, func(who principal) error {
		if who.Admin() {
			return nil
		}
		if !who.CoversSome(firn.RightConsume, "") && !who.Defines() {
			if err := who.Require(right, doing, ""); err != nil {
				return err
			}
		}
		found, err := g.s.definedGroup(ctx, name)
		switch {
		case found == nil:
			return err // or the service will say that there is no such group
		case !who.seesGroup(found) && who.Defines():
			return firn.Errorf(firn.ErrNotFound, "the user %s may list only the settings of the group %s; ask an admin for the read or consume permission on its streams", who.Name, name)
		case !who.seesGroup(found):
			return noGroup(name)
		case right == firn.RightConsume:
			return requireStreams(who.Account, right, doing, found)
		}
		return nil
	})
}

// definedGroup returns the settings of a group; nil if there is none, and this node
// does not merely lag.
func (s *Service) definedGroup(ctx context.Context, name string) (*firn.Group, error) {
	for _, c := range []firn.Consistency{{Local: true}, {}} {
		r, err := s.consistent(ctx, c)
		if err != nil {
			return nil, err
		}
		if d, found := r.Engine.Definition(command.ClassGroup, name); found {
			settings, _, err := group.Decode(d.Name, d.Body)
			if err != nil {
				return nil, err
			}
			return &settings, nil
		}
	}
	return nil, nil
}

// CreateGroup is [Service.CreateGroup].
func (g Guard) CreateGroup(ctx context.Context, id firn.ID, is firn.Group) (firn.Position, error) {
	who, err := g.requireNewSettings(ctx, "create a group", &is)
	if err != nil {
		return 0, err
	}
	p, err := g.s.CreateGroup(ctx, who.Name, id, is)
	if errors.Is(err, firn.ErrAlreadyExists) {
		if other, _ := g.s.definedGroup(ctx, is.Name); other != nil && !who.seesGroup(other) {
			err = firn.Errorf(firn.ErrAlreadyExists, "the name %s is taken by a group that the user %s may not see; group names are shared by all users, so choose another one", is.Name, who.Name)
		}
	}
	return p, err
}

// UpdateGroup is [Service.UpdateGroup], which refuses to change what the group
// follows.
func (g Guard) UpdateGroup(ctx context.Context, id firn.ID, is firn.Group) (firn.Position, error) {
	return g.ChangeGroup(ctx, id, is.Name, withSettingsOf(is))
}

// UpdateGroupFilter is like UpdateGroup, and also changes which events the group selects.
func (g Guard) UpdateGroupFilter(ctx context.Context, id firn.ID, is firn.Group) (firn.Position, error) {
	return g.ChangeGroup(ctx, id, is.Name, func(now firn.Group) (firn.Group, error) { return keepBypassTypes(&now, is), nil })
}

// ChangeGroup replaces a group by what change makes of it. If another change comes between, it calls
// change again.
func (g Guard) ChangeGroup(ctx context.Context, id firn.ID, name string, change func(firn.Group) (firn.Group, error)) (firn.Position, error) {
	const doing = "update a group"
	who, err := g.requireGroup(ctx, firn.RightConsume, doing, name)
	if err != nil {
		return 0, err
	}
	return g.s.changeGroup(ctx, who.Name, id, name, func(now firn.Group) (firn.Group, error) {
		if _, err := g.requireNewSettings(ctx, doing, &now); err != nil {
			return now, err
		}
		next, err := change(now)
		if err == nil {
			_, err = g.requireNewSettings(ctx, doing, &next)
		}
		return next, err
	})
}

func (g Guard) requireNewSettings(ctx context.Context, doing string, is *firn.Group) (principal, error) {
	return g.authorize(ctx, func(who principal) error { return requireStreams(who.Account, firn.RightConsume, doing, is) })
}

// DeleteGroup is [Service.DeleteGroup].
func (g Guard) DeleteGroup(ctx context.Context, id firn.ID, name string) (firn.Position, error) {
	who, err := g.requireGroup(ctx, firn.RightConsume, "delete a group", name)
	if err != nil {
		return 0, err
	}
	return g.s.DeleteGroup(ctx, who.Name, id, name)
}

// Groups is [Service.Groups].
func (g Guard) Groups(ctx context.Context) ([]firn.Group, error) {
	who, err := g.identify(ctx)
	if err != nil {
		return nil, err
	}
	all, err := g.s.Groups(ctx)
	for i := range all {
		if all[i].Lost != "" && !who.seesGroup(&all[i]) {
			all[i].Lost = "events; the details need the read permission"
		}
	}
	return slices.DeleteFunc(all, func(of firn.Group) bool { return !who.seesGroup(&of) && !who.Defines() }), err
}

// ListedGroupInfo is like GroupInfo for a group that Groups has returned. If the caller may only list
// it, the result has just these settings, and progressHidden is true.
func (g Guard) ListedGroupInfo(ctx context.Context, listed *firn.Group) (_ firn.GroupInfo, progressHidden bool, _ error) {
	who, err := g.identify(ctx)
	if err != nil {
		return firn.GroupInfo{}, false, err
	}
	if who.Defines() && !who.seesGroup(listed) {
		return firn.GroupInfo{Group: *listed}, true, nil
	}
	info, err := g.GroupInfo(ctx, listed.Name)
	return info, false, err
}

// GroupInfo is [Service.GroupInfo].
func (g Guard) GroupInfo(ctx context.Context, name string) (firn.GroupInfo, error) {
	if _, err := g.requireGroup(ctx, firn.RightRead, "see a group", name); err != nil {
		return firn.GroupInfo{}, err
	}
	return g.s.GroupInfo(ctx, name)
}

// Unsettled lists the events that a group has in flight or will retry.
func (g Guard) Unsettled(ctx context.Context, name string) (firn.Unsettled, error) {
	who, err := g.requireGroup(ctx, firn.RightRead, "list the in-flight events of a group", name)
	if err != nil {
		return firn.Unsettled{}, err
	}
	c, err := g.s.coordinator(ctx, name)
	if err != nil {
		return firn.Unsettled{}, err
	}
	if _, err := g.s.consistent(ctx, firn.Consistency{}); err != nil {
		return firn.Unsettled{}, err
	}
	g.auditRead(who, "unsettled events of the group", name)
	all, err := c.Unsettled(ctx)
	// The group may have followed other streams when an event failed.
	all.Events = slices.DeleteFunc(all.Events, func(e firn.UnsettledEvent) bool { return !who.seesGroup(&firn.Group{Stream: e.Stream}) })
	return all, err
}

// Parked is [Service.Parked].
func (g Guard) Parked(ctx context.Context, name string) iter.Seq2[firn.ParkedEvent, error] {
	return g.ParkedAfter(ctx, name, 0)
}

// ParkedAfter is like Parked, for the events after a position.
func (g Guard) ParkedAfter(ctx context.Context, name string, after firn.Position) iter.Seq2[firn.ParkedEvent, error] {
	who, err := g.requireGroup(ctx, firn.RightRead, "list the parked events of a group", name)
	if err != nil {
		return failed[firn.ParkedEvent](err)
	}
	g.auditRead(who, "parked events of the group", name)
	return func(yield func(firn.ParkedEvent, error) bool) {
		for e, err := range whileAllowed(g, who, g.s.ParkedAfter(ctx, name, after)) {
			sees := err != nil || who.seesParked(&e)
			if sees && !yield(e, err) {
				return
			}
		}
	}
}

// seesParked is for an event of a group that the user sees. That may have followed other streams when it parked it.
func (who principal) seesParked(e *firn.ParkedEvent) bool {
	return who.seesGroup(&firn.Group{Stream: e.Stream})
}

// Replay is [Service.Replay].
func (g Guard) Replay(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	who, err := g.requireGroup(ctx, firn.RightConsume, "replay the parked events of a group", name)
	if err != nil {
		return 0, err
	}
	n, err := g.s.Replay(ctx, name, which)
	return n, g.auditAction(who, fmt.Sprintf("replay %d parked events of the group %.128s", n, name), err)
}

// Drop is [Service.Drop].
func (g Guard) Drop(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	who, err := g.requireGroup(ctx, firn.RightConsume, "drop the parked events of a group", name)
	if err != nil {
		return 0, err
	}
	n, err := g.s.Drop(ctx, name, which)
	return n, g.auditAction(who, fmt.Sprintf("drop %d parked events of the group %.128s", n, name), err)
}

// Rewind is [Service.Rewind].
func (g Guard) Rewind(ctx context.Context, name string, to firn.Point, dryRun bool) (firn.Rewound, error) {
	who, err := g.requireGroup(ctx, firn.RightConsume, "rewind a group", name)
	if err != nil {
		return firn.Rewound{}, err
	}
	done, err := g.s.Rewind(ctx, name, to, dryRun)
	if dryRun {
		return done, err
	}
	return done, g.auditAction(who, fmt.Sprintf("rewind the group %.128s to %s", name, to), err)
}

// WaitGroup is [Service.WaitGroup].
func (g Guard) WaitGroup(ctx context.Context, name string, p firn.Position) (parked uint64, err error) {
	who, err := g.requireGroup(ctx, firn.RightRead, "wait for a group", name)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w := g.s.Callers.watch(who, cancel)
	defer g.s.Callers.unwatch(w)
	parked, err = g.s.WaitGroup(ctx, name, p)
	if cut := w.ended(); err != nil && cut != nil {
		err = g.refused(who, cut)
	}
	return parked, err
}
