package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/snapshot"
)

// Redeliver delivers the selected events of a group again.
func (g Guard) Redeliver(ctx context.Context, name string, which firn.Redelivery) (done firn.Redelivered, _ error) {
	const doing = "redeliver the events of a group"
	if _, err := g.requireGroup(ctx, firn.RightConsume, doing, name); err != nil {
		return done, err
	}
	c, err := g.s.coordinator(ctx, name)
	if err != nil {
		return done, err
	}
	s, err := g.s.newRedelivery(ctx, name, which)
	if err != nil {
		return done, err
	}
	who, err := g.requireNewSettings(ctx, doing, s.group) // its filter may have changed meanwhile
	if err != nil {
		return done, err
	}
	g.auditRead(who, "group", name)
	events, err := s.selectEvents(ctx)
	if err != nil {
		return done, err
	}
	done, err = c.Redeliver(ctx, events, which.DryRun)
	done.Through, done.Estimated = s.Through, maySkipEvents(s.group)
	if which.DryRun {
		return done, err
	}
	return done, g.auditAction(who, fmt.Sprintf("redeliver %d events of the group %.128s", len(events), name), err)
}

// redelivery finds the events of a [firn.Redelivery].
type redelivery struct {
	firn.Redelivery
	service *Service
	sh      *shapes
	group   *firn.Group
	where   *jq.Program // nil: none
	last    firn.Position

	spelling *namecheck.Checker // of where

	found map[firn.Position]engine.Place

	evaluated, hadDataField bool // see namesDataField
}

// namesDataField finds .data in a condition. It is most likely meant for a whole event, as firn read
// prints it. Then it is null, and .data.amount < 5 would select everything.
var namesDataField = regexp.MustCompile(`(^|[\s(])\.data\b`)

func (s *Service) newRedelivery(ctx context.Context, name string, which firn.Redelivery) (*redelivery, error) {
	if err := which.Check(); err != nil {
		return nil, err
	}
	replica, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return nil, err
	}
	r := &redelivery{Redelivery: which, service: s, sh: s.shapes.of(replica.Engine), found: map[firn.Position]engine.Place{}}
	if r.group, err = s.definedGroup(ctx, name); r.group == nil {
		return nil, cmp.Or(err, noGroup(name))
	}
	if which.Where != "" {
		if r.where, err = jq.CompileCondition(which.Where, "$event"); err != nil {
			return nil, err
		}
		r.spelling = namecheck.NewChecker(&namecheck.Expression{Name: "the condition", Program: r.where, OnData: true})
	}
	head, _ := replica.Engine.Head()
	r.Through = min(cmp.Or(which.Through, head), head)
	to, _, err := s.Resolve(ctx, cmp.Or(which.To, firn.EndPoint()), firn.Consistency{Local: true})
	if errors.Is(err, firn.ErrBeforeStore) {
		return r, nil
	}
	r.last = min(r.Through, to)
	return r, err
}

// selectEvents returns them by position. An id or a stream without any event for the group is an error:
// the caller would take it for redelivered.
func (r *redelivery) selectEvents(ctx context.Context) ([]engine.Place, error) {
	for _, stream := range r.Streams {
		if !group.FollowsStream(r.group, stream) {
			return nil, firn.Errorf(firn.ErrInvalid, "the group %s does not follow the stream %q; nothing was redelivered. Check both names", r.group.Name, stream)
		}
	}
	for _, q := range r.queries() {
		exists, err := r.read(ctx, q)
		switch {
		case noevents.Is(err) && len(r.Streams) == 0: // the group's own stream
		case errors.Is(err, firn.ErrTooLarge), errors.Is(err, firn.ErrProgram):
			return nil, cmp.Or(r.checkSpelling(), err)
		case err != nil:
			return nil, err
		case !exists && !q.ID.IsZero():
			return nil, firn.Errorf(firn.ErrNotFound, "the group %s selects no visible event with the id %v; nothing was redelivered. Check the id and the group's filter", r.group.Name, q.ID)
		}
	}
	if err := r.checkSpelling(); err != nil {
		return nil, err
	}
	return slices.SortedFunc(maps.Values(r.found), func(a, b engine.Place) int { return cmp.Compare(a.Position, b.Position) }), nil
}

// checkSpelling refuses a condition with a misspelt name, which selects all events or none.
func (r *redelivery) checkSpelling() error {
	if r.evaluated && !r.hadDataField && namesDataField.MatchString(r.Where) {
		return firn.Errorf(firn.ErrInvalid, "the condition %q reads .data, which the events' data does not have; nothing was redelivered. Use .amount or $event.data.amount instead of .data.amount", r.Where)
	}
	if r.spelling == nil {
		return nil
	}
	category := cmp.Or(r.group.Category, firn.Category(r.group.Stream))
	slips := r.spelling.Slips(namecheck.Scope{Declared: namecheck.Declared{Upcasters: r.sh.upcasters}, Categories: []string{category}})
	if len(slips) == 0 {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "nothing was redelivered, because %s", slips[0].Text)
}

// queries returns the narrowest reads that have all selected events. They have no bound, with which they
// would show events that were deleted later.
func (r *redelivery) queries() (all []firn.Query) {
	for _, id := range r.IDs {
		all = append(all, firn.Query{ID: id, System: r.group.Erasures})
	}
	if len(all) > 0 {
		return all
	}
	g := r.group
	q := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes, Match: g.Match, From: r.From}
	if len(r.Types) > 0 {
		q.Types, q.TypePrefixes = r.Types, nil
	}
	for _, q.Stream = range r.Streams {
		all = append(all, q)
	}
	if len(all) > 0 {
		return all
	}
	q.Stream, q.Category, q.All, q.StreamPrefixes = g.Stream, g.Category, g.All, g.StreamPrefixes
	return []firn.Query{q}
}

// read adds the selected events of a query, and reports whether it has any for the group.
func (r *redelivery) read(ctx context.Context, q firn.Query) (exists bool, _ error) {
	q.Consistency.Local = true
	for e, err := range r.service.Read(ctx, q) {
		if err != nil {
			return false, err
		}
		isForGroup := r.sh.selects(r.group, &e)
		exists = exists || isForGroup
		if e.Position > r.last {
			break
		}
		if !isForGroup || !r.names(&e) {
			continue
		}
		if holds, err := r.holds(ctx, &e); err != nil {
			return false, err
		} else if holds {
			r.found[e.Position] = placeOfEvent(&e)
		}
		if len(r.found) > firn.RedeliveryMax {
			return false, firn.Errorf(firn.ErrTooLarge, "the selection exceeds the limit of %d events; nothing was redelivered. Select a shorter time range, or rewind the group", firn.RedeliveryMax)
		}
	}
	return exists, nil
}

// names reports whether an event has one of the streams and types, and is not before From.
func (r *redelivery) names(e *firn.Event) bool {
	switch from := r.From; {
	case from.Kind() == firn.PointEnd,
		from.Kind() == firn.PointPosition && e.Position < from.Position(),
		from.Kind() == firn.PointMoment && e.Time.Before(from.Moment()):
		return false
	case len(r.IDs) > 0 && len(r.Streams) > 0 && !slices.Contains(r.Streams, e.Stream):
		return false
	}
	return r.sh.selects(&firn.Group{Stream: e.Stream, Types: r.Types}, e)
}

// holds evaluates the condition. An event on which it fails ends the selection, because it may be one
// that the caller means.
func (r *redelivery) holds(ctx context.Context, e *firn.Event) (bool, error) {
	if r.where == nil {
		return true, nil
	}
	holds, err := r.evaluate(ctx, e)
	if err != nil && ctx.Err() == nil && !errors.Is(err, firn.ErrUnavailable) {
		err = firn.Errorf(firn.ErrProgram, "the condition fails on revision %d of %q, of type %q: %v. Nothing was redelivered; correct the condition, or select by type too", e.Revision, e.Stream, e.Type, err)
	}
	return holds, err
}

func (r *redelivery) evaluate(ctx context.Context, e *firn.Event) (bool, error) {
	if e.Fault != nil {
		return false, e.Fault
	}
	event, err := snapshot.EventFor(r.where, e)
	if err != nil {
		return false, err
	}
	var data any
	if len(e.Data) > 0 {
		if data, err = jq.Decode(e.Data); err != nil {
			return false, err
		}
	}
	r.spelling.Watch(e)
	fields, _ := data.(map[string]any)
	r.evaluated, r.hadDataField = true, r.hadDataField || fields["data"] != nil
	return r.where.Holds(ctx, data, event)
}
