package service

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/access"
)

// ChangeAll makes several changes to a stream atomically, and returns the position of
// the last one; see [command.ChangeAll].
func (g Guard) ChangeAll(ctx context.Context, stream string, unchanged firn.Expectation, steps []command.Step) (firn.Position, error) {
	who, err := g.identify(ctx)
	for i := 0; i < len(steps) && err == nil; i++ {
		err = g.refused(who, requireChange(who.Account, stream, steps[i].Life))
	}
	if err == nil {
		err = g.s.checkSteps(stream, steps)
	}
	for i := 0; i < len(steps) && err == nil; i++ {
		err = checkACL(ctx, g.s, stream, steps[i].Life)
	}
	for i := 0; i < len(steps) && err == nil; i++ {
		err = g.s.renewSnapshots(ctx, who.Name, stream, steps[i].Life)
	}
	if err != nil {
		return 0, err
	}
	result, err := g.s.propose(ctx, command.AppendItem(nil, &command.ChangeAll{Actor: []byte(who.Name), Stream: []byte(stream), Unchanged: unchanged, Steps: steps}))
	return result.Appended.Position, err
}

func (s *Service) checkSteps(stream string, steps []command.Step) error {
	for _, step := range steps {
		if err := s.checkLife(stream, step.Life); err != nil {
			return err
		}
	}
	return firn.CheckStreamName(stream)
}

// checkACL refuses metadata with a new $acl, which KurrentDB's clients take for a protection. Only a copy
// of another store brings one in.
func checkACL(ctx context.Context, s *Service, stream string, life firn.Life) error {
	next, _ := life.(firn.Metadata)
	if !access.AddsRestriction(next.Data, nil) {
		return nil
	}
	// Stream does not describe one that has only metadata.
	for stored, err := range s.Read(ctx, firn.Query{Stream: firn.LifeStream(stream), Types: []string{firn.TypeMetadata}, Backwards: true, Limit: 1}) {
		if err != nil && !errors.Is(err, firn.ErrNotFound) {
			return err
		}
		if !access.AddsRestriction(next.Data, stored.Data) {
			return nil
		}
	}
	return firn.Errorf(firn.ErrInvalid, "the $acl would not protect the stream %.64q, because Firn enforces only its own permissions; remove it from the metadata, and deny access with firn user update NAME --deny all:PREFIX", stream)
}
