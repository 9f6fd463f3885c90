package service

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/engine/record"
)

// selects reports whether a group delivers an event, which is in today's shape.
func (sh *shapes) selects(g *firn.Group, e *firn.Event) bool {
	if !group.FollowsStream(g, e.Stream) {
		return false
	}
	if isNamed := g.Stream == e.Stream; firn.IsSystem(e.Stream) && !isNamed {
		return g.Erasures && e.Type == firn.TypeErased
	}
	q := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes, Match: g.Match}
	if e.Fault != nil { // it has its stored type
		q, _ = sh.asked(q)
	}
	return q.WantsEvent(e)
}

// maySkipEvents reports whether a group is consumed through KurrentDB's port, which has filters of its own.
func maySkipEvents(g *firn.Group) bool { return g.Extra != "" }

// bypassCheck returns [group.Options.Bypasses] for a group.
func (s *Service) bypassCheck(e *engine.Engine, name string) func(context.Context, record.Stored) (bool, error) {
	return func(ctx context.Context, stored record.Stored) (bool, error) {
		p := shaper{sh: s.shapes.of(e)}
		d, found := e.Definition(command.ClassGroup, name)
		if !p.sh.any || !found {
			return found, nil
		}
		g, _, err := group.Decode(d.Name, d.Body)
		if err != nil || len(g.BypassTypes) == 0 {
			return false, err
		}
		shaped, typ, err := p.record(ctx, stored)
		return wantsStored(&firn.Query{Types: g.BypassTypes}, typ, &shaped), err
	}
}

// pastFilters tells whether a group has selected an event ever since that was appended. Only then does
// it follow from the group's progress that the event was delivered.
type pastFilters struct {
	sh          *shapes
	current     *firn.Group
	earlier     []pastFilter
	upcastersAt firn.Position // of their last change since the group was created; 0: none
}

type pastFilter struct {
	firn.Group
	until firn.Position
}

func (sh *shapes) pastFilters(e *engine.Engine, g *firn.Group) (*pastFilters, error) {
	past := &pastFilters{sh: sh, current: g}
	progress, _ := e.GroupProgress(g.Name)
	upcasters, _ := e.Definitions(command.ClassUpcaster)
	for i := range upcasters {
		if at := upcasters[i].Position; at > progress.Created {
			past.upcastersAt = max(past.upcastersAt, at)
		}
	}
	versions, err := e.DefinitionVersions(command.ClassGroup, g.Name)
	for i := 1; i < len(versions) && err == nil; i++ {
		if before := &versions[i-1]; before.Position >= progress.Created && len(before.Body) > 0 {
			f := pastFilter{until: versions[i].Position}
			f.Group, _, err = group.Decode(before.Name, before.Body)
			past.earlier = append(past.earlier, f)
		}
	}
	return past, err
}

func (p *pastFilters) alwaysSelected(e *firn.Event) bool {
	if e.Position < p.upcastersAt {
		stored := *e
		if e.StoredType != "" {
			stored.Type, stored.TypesBetween = e.StoredType, nil
		}
		if p.sh.tags.Derives(stored.Type) {
			stored.Tags = nil
		}
		if !p.sh.selects(p.current, &stored) {
			return false
		}
	}
	return !slices.ContainsFunc(p.earlier, func(f pastFilter) bool { return f.until > e.Position && !p.sh.selects(&f.Group, e) })
}
