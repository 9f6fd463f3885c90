package service

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
)

// CreateGroup is [firn.Groups].CreateGroup. The event that records the
// definition gets the id, so a retry with the same id is recognised.
func (s *Service) CreateGroup(ctx context.Context, actor string, id firn.ID, g firn.Group) (firn.Position, error) {
	g = group.WithDefaults(g)
	g.Paused, g.Lost = false, ""
	if err := checkGroup(&g); err != nil {
		return 0, err
	}
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return 0, err
	}
	if err := s.admitPace(ctx, r, &g); err != nil {
		return 0, err
	}
	head, _ := r.Engine.Head()
	after, err := s.definer.beginning(ctx, r, &g, head)
	if err != nil {
		return 0, err
	}
	body := group.Encode(&g, after)
	if d, found := r.Engine.Definition(command.ClassGroup, g.Name); found {
		// In a retry, the end of the log or a moment may mean another position than
		// in the first attempt.
		if _, then, err := group.Decode(d.Name, d.Body); err == nil && bytes.Equal(d.Body, group.Encode(&g, then)) {
			body = d.Body
		}
	}
	return s.define(ctx, actor, id, &command.Define{Name: []byte(g.Name), Expect: firn.None, Body: body})
}

func checkGroup(g *firn.Group) error {
	if err := engine.CheckDefinition(command.ClassGroup, g.Name, nil); err != nil {
		return err
	}
	return group.Check(g)
}

// admitPace refuses limits that a leader of the previous release would ignore.
func (s *Service) admitPace(ctx context.Context, r *Replica, g *firn.Group) error {
	if !group.IsPaced(g) {
		return nil
	}
	if version := r.Engine.ClusterVersion(); version < command.VersionGroupPace {
		return firn.Errorf(firn.ErrUnsupported, "the group %.128q has a rate or a concurrency, which needs cluster version %d, but this cluster has %d; finish the upgrade: update all nodes, and restart them without --hold-version",
			g.Name, command.VersionGroupPace, version)
	}
	// This waits until the term has begun. A group that is created earlier would count as another leader's.
	_, _ = s.coordinator(ctx, g.Name)
	return nil
}

// GroupHold is [command.HoldOf].
func GroupHold(g *firn.Group) time.Duration { return command.HoldOf(g) }

type olderCallerKey struct{}

// WithProtocol1 marks the calls of a client that cannot send a group's rate, concurrency, hidden and
// hold. Its changes keep them.
func WithProtocol1(ctx context.Context) context.Context {
	return context.WithValue(ctx, olderCallerKey{}, true)
}

// beginning returns the position after which a group starts.
func (df definer) beginning(ctx context.Context, r *Replica, g *firn.Group, head firn.Position) (firn.Position, error) {
	switch g.From.Kind() {
	case firn.PointEnd:
		return head, nil
	case firn.PointPosition:
		if err := (&firn.Query{From: g.From}).CheckBeginning(head, 0); err != nil {
			return 0, err
		}
		return g.From.Position() - min(g.From.Position(), 1), nil
	case firn.PointMoment, firn.PointRevision:
		follower, err := r.Engine.FollowWithHidden(firn.Query{Stream: g.Stream, Category: g.Category, All: g.All, From: g.From}, 0)
		if err != nil {
			return 0, err
		}
		defer follower.Rest()
		for {
			b, err := follower.Next(ctx, df.now())
			switch {
			case err != nil:
				return 0, err
			case len(b.Events) > 0:
				return b.Events[0].Position - 1, nil
			case b.Head:
				return b.Through, nil
			}
		}
	}
	return 0, nil
}

// define changes the definition of a group.
func (s *Service) define(ctx context.Context, actor string, id firn.ID, d *command.Define) (firn.Position, error) {
	if id.IsZero() {
		return 0, firn.Errorf(firn.ErrInvalid, "a change to the group %.128q requires an id", d.Name)
	}
	d.Actor, d.ID, d.Class = []byte(actor), id, command.ClassGroup
	result, err := s.proposeSearched(ctx, d)
	return result.Appended.Position, withID(err, id)
}

// UpdateGroup is [firn.Groups.UpdateGroup]; see CreateGroup for the id.
func (s *Service) UpdateGroup(ctx context.Context, actor string, id firn.ID, g firn.Group) (firn.Position, error) {
	return s.changeGroup(ctx, actor, id, g.Name, withSettingsOf(g))
}

// withSettingsOf returns a change that refuses to let a group select other events.
func withSettingsOf(next firn.Group) func(firn.Group) (firn.Group, error) {
	return func(now firn.Group) (firn.Group, error) {
		if !group.SameTarget(&now, &next) {
			return now, firn.Errorf(firn.ErrInvalid, "the group %s has a different filter; change it with firn group update or firn apply, or create another group", now.Name)
		}
		return keepBypassTypes(&now, next), nil
	}
}

// keepBypassTypes keeps a program that does not know the setting from removing it.
func keepBypassTypes(now *firn.Group, next firn.Group) firn.Group {
	if next.BypassTypes == nil {
		next.BypassTypes = now.BypassTypes
	}
	return next
}

func (s *Service) changeGroup(ctx context.Context, actor string, id firn.ID, name string, change func(firn.Group) (firn.Group, error)) (firn.Position, error) {
	if err := engine.CheckDefinition(command.ClassGroup, name, nil); err != nil {
		return 0, err
	}
	for {
		r, err := s.consistent(ctx, firn.Consistency{})
		if err != nil {
			return 0, err
		}
		d, found := r.Engine.Definition(command.ClassGroup, name)
		if !found {
			return 0, noGroup(name)
		}
		body, err := s.groupAfter(ctx, r, &d, change)
		if err != nil {
			return 0, err
		}
		s.checkpointGroups(ctx, name)
		p, err := s.define(ctx, actor, id, &command.Define{Name: []byte(name), Expect: firn.At(firn.Revision(d.Version)), Body: body})
		if !errors.Is(err, firn.ErrConflict) {
			return p, err
		}
	}
}

// checkpointGroups stores the progress of groups that are about to change. Their coordinators do that
// too when they hear of a new filter, but the leader may fail before.
func (s *Service) checkpointGroups(ctx context.Context, names ...string) {
	b := s.background.Load()
	if b == nil {
		return
	}
	var all sync.WaitGroup // so that the steps share log entries
	for _, c := range b.groups.named(names) {
		all.Go(func() { c.Checkpoint(ctx) })
	}
	all.Wait()
}

// groupAfter checks a change of a group, and returns the body of its next version.
func (s *Service) groupAfter(ctx context.Context, r *Replica, d *engine.Definition, change func(firn.Group) (firn.Group, error)) ([]byte, error) {
	now, after, err := group.Decode(d.Name, d.Body)
	if err != nil {
		return nil, err
	}
	next, err := change(now)
	if err != nil {
		return nil, err
	}
	next = group.WithDefaults(next)
	if err := checkGroup(&next); err != nil {
		return nil, err
	}
	if err := s.admitPace(ctx, r, &next); err != nil {
		return nil, err
	}
	if !next.From.IsZero() && next.From != now.From {
		return nil, firn.Errorf(firn.ErrInvalid, "the group %s has a different starting point, which cannot be changed; rewind it, or create another group", now.Name)
	}
	return changedGroup(ctx, &now, next, after)
}

// changedGroup returns the body of a group's next version. It keeps what callers cannot give.
func changedGroup(ctx context.Context, now *firn.Group, next firn.Group, after firn.Position) ([]byte, error) {
	if now.Extra != "" && !group.SameTarget(now, &next) {
		return nil, firn.Errorf(firn.ErrInvalid, "the group %s is a KurrentDB persistent subscription, whose filter cannot change; create another group", now.Name)
	}
	if next.Extra == "" && next.Unordered {
		next.Strategy = cmp.Or(next.Strategy, now.Strategy)
	}
	if ctx.Value(olderCallerKey{}) != nil {
		next.Rate, next.Concurrency, next.SkipHidden, next.Hold = now.Rate, now.Concurrency, now.SkipHidden, now.Hold
	}
	next.Paused, next.Lost, next.Extra = now.Paused, now.Lost, cmp.Or(next.Extra, now.Extra)
	return group.Encode(&next, after), nil
}

// DeleteGroup is [firn.Groups.DeleteGroup]; see CreateGroup for the id.
func (s *Service) DeleteGroup(ctx context.Context, actor string, id firn.ID, name string) (firn.Position, error) {
	if err := engine.CheckDefinition(command.ClassGroup, name, nil); err != nil {
		return 0, err
	}
	return s.define(ctx, actor, id, &command.Define{Name: []byte(name), Expect: firn.Exists})
}

// Groups is [firn.Groups.Groups].
func (s *Service) Groups(ctx context.Context) ([]firn.Group, error) {
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return nil, err
	}
	definitions, _ := r.Engine.Definitions(command.ClassGroup)
	groups := make([]firn.Group, len(definitions))
	for i := range definitions {
		if groups[i], _, err = group.Decode(definitions[i].Name, definitions[i].Body); err != nil {
			return nil, err
		}
	}
	return groups, nil
}

// GroupInfo is [firn.Groups.GroupInfo].
func (s *Service) GroupInfo(ctx context.Context, name string) (firn.GroupInfo, error) {
	c, err := s.coordinator(ctx, name)
	if err != nil {
		return firn.GroupInfo{}, err
	}
	r, err := s.consistent(ctx, firn.Consistency{})
	if err == nil {
		err = group.CheckPlan(ctx, r.Engine, name)
	}
	if err != nil {
		return firn.GroupInfo{}, err
	}
	info, err := c.StoredInfo(ctx)
	if defined, _ := s.definedGroup(ctx, name); defined != nil { // not the types under which the events are stored
		info.Group.Types, info.Group.TypePrefixes, info.Group.BypassTypes = defined.Types, defined.TypePrefixes, defined.BypassTypes
	}
	for _, h := range s.Holds(ctx) {
		if h.Kind == group.HoldKind && h.Name == name {
			info.Held = &h
		}
	}
	return info, err
}

// delivering returns the coordinator of a group, unless that has stopped.
func (s *Service) delivering(ctx context.Context, name string) (*group.Coordinator, error) {
	c, err := s.coordinator(ctx, name)
	if err != nil {
		return nil, err
	}
	return c, c.Stopped()
}

func (s *Service) coordinator(ctx context.Context, name string) (*group.Coordinator, error) {
	b := s.background.Load()
	if _, err := s.current(); err != nil || b == nil {
		return nil, cmp.Or(err, error(firn.Errorf(firn.ErrUnavailable, "this node is starting; try again")))
	}
	return b.groups.coordinator(ctx, name, b.stopped)
}

// Parked is [firn.Groups.Parked].
func (s *Service) Parked(ctx context.Context, name string) iter.Seq2[firn.ParkedEvent, error] {
	return s.ParkedAfter(ctx, name, 0)
}

// ParkedAfter is like Parked, for the events after a position.
func (s *Service) ParkedAfter(ctx context.Context, name string, after firn.Position) iter.Seq2[firn.ParkedEvent, error] {
	return func(yield func(firn.ParkedEvent, error) bool) {
		r, err := s.consistent(ctx, firn.Consistency{})
		if err != nil {
			yield(firn.ParkedEvent{}, err)
			return
		}
		d, found := r.Engine.Definition(command.ClassGroup, name)
		if !found {
			yield(firn.ParkedEvent{}, noGroup(name))
			return
		}
		g, err := s.shapes.of(r.Engine).storedSelection(&d)
		if err == nil {
			err = group.CheckPlan(ctx, r.Engine, name)
		}
		if err == nil {
			err = group.EachParked(r.Engine, name, after, func(a *command.Aside) bool {
				parked, err := group.Parked(ctx, r.Engine, &g, a, s.options.Now())
				return yield(parked, err) && err == nil
			})
		}
		if err != nil {
			yield(firn.ParkedEvent{}, err)
		}
	}
}

// Replay is [firn.Groups.Replay].
func (s *Service) Replay(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	return s.unpark(ctx, name, which, (*group.Coordinator).Replay)
}

// Drop is [firn.Groups.Drop].
func (s *Service) Drop(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error) {
	return s.unpark(ctx, name, which, (*group.Coordinator).Drop)
}

func (s *Service) unpark(ctx context.Context, name string, which firn.ParkedSelection, do func(*group.Coordinator, context.Context, firn.ParkedSelection) (uint64, error)) (uint64, error) {
	fields := 0
	for _, set := range []bool{which.Stream != "", !which.ID.IsZero(), which.Position > 0, which.All} {
		if set {
			fields++
		}
	}
	if fields != 1 {
		return 0, firn.Errorf(firn.ErrInvalid, "the request has %d selectors for parked events; use exactly one of stream, id, position and all", fields)
	}
	c, err := s.coordinator(ctx, name)
	if err != nil {
		return 0, err
	}
	return do(c, ctx, which)
}

// Rewind is [firn.Groups.Rewind].
func (s *Service) Rewind(ctx context.Context, name string, to firn.Point, dryRun bool) (firn.Rewound, error) {
	c, err := s.coordinator(ctx, name)
	if err != nil {
		return firn.Rewound{}, err
	}
	if to.IsZero() {
		return firn.Rewound{}, firn.Errorf(firn.ErrInvalid, "a point to rewind the group %s to is required; use a position, a time, start or end", name)
	}
	p, _, err := s.Resolve(ctx, to, firn.Consistency{})
	if r, _ := s.current(); r != nil && err == nil {
		head, _ := r.Engine.Head()
		err = (&firn.Query{From: to}).CheckBeginning(head, 0)
	}
	if errors.Is(err, firn.ErrBeforeStore) {
		p, err = 0, nil
	}
	if err != nil {
		return firn.Rewound{}, err
	}
	return c.Rewind(ctx, p, dryRun)
}

// WaitGroup is [firn.Groups.WaitGroup].
func (s *Service) WaitGroup(ctx context.Context, name string, p firn.Position) (parked uint64, err error) {
	c, err := s.delivering(ctx, name)
	if err != nil {
		return 0, err
	}
	return c.Wait(ctx, p)
}

// GroupInfos describes all groups, sorted by name, while this node leads.
func (s *Service) GroupInfos(ctx context.Context) []firn.GroupInfo {
	b := s.background.Load()
	if b == nil {
		return nil
	}
	var infos []firn.GroupInfo
	for _, c := range b.groups.all() {
		if info, err := c.Info(ctx); err == nil {
			infos = append(infos, info)
		}
	}
	slices.SortFunc(infos, func(a, b firn.GroupInfo) int { return cmp.Compare(a.Group.Name, b.Group.Name) })
	return infos
}
