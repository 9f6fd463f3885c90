package service

import (
	"bytes"
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/planned"
)

// PauseGroup pauses or resumes a group. It returns the position of the group's definition, which
// does not change if the group is in that state already.
func (g Guard) PauseGroup(ctx context.Context, name string, paused bool) (firn.Position, error) {
	who, err := g.requireGroup(ctx, firn.RightConsume, "pause or resume a group", name)
	if err != nil {
		return 0, err
	}
	if c, _ := g.s.coordinator(ctx, name); !paused && c != nil && c.Stopped() != nil {
		if err := c.DropLost(ctx); err != nil {
			return 0, err
		}
	}
	for {
		p, err := g.s.definePaused(ctx, who.Name, name, paused)
		if errors.Is(err, firn.ErrConflict) && !planned.IsGiven(ctx) {
			continue
		}
		if b := g.s.background.Load(); b != nil && err == nil {
			b.groups.coordinate() // so that no delivery begins after the answer
		}
		return p, err
	}
}

func (s *Service) definePaused(ctx context.Context, actor, name string, paused bool) (firn.Position, error) {
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return 0, err
	}
	d, found := r.Engine.Definition(command.ClassGroup, name)
	if !found {
		return 0, noGroup(name)
	}
	if err := group.CheckPlan(ctx, r.Engine, name); err != nil {
		return 0, err
	}
	body, err := group.WithPaused(name, d.Body, paused)
	if err != nil || bytes.Equal(body, d.Body) {
		return d.Position, err
	}
	// A paused group stays at a rewind. One that has caught up since must not lose what it has passed.
	if progress, _ := r.Engine.GroupProgress(name); paused && progress.Through >= progress.Reached {
		s.checkpointGroups(ctx, name)
	}
	return s.define(ctx, actor, firn.NewID(), &command.Define{Name: []byte(name), Expect: firn.At(firn.Revision(d.Version)), Body: body})
}
