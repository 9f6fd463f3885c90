package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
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
