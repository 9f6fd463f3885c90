package service

import (
	"context"
	"errors"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/engine/record"
)

func (s Store) CreateGroup(ctx context.Context, g firn.Group) (firn.Position, error) {
	return s.Service.CreateGroup(ctx, s.actor, firn.NewID(), g)
}

func (s Store) UpdateGroup(ctx context.Context, g firn.Group) (firn.Position, error) {
	return s.Service.UpdateGroup(ctx, s.actor, firn.NewID(), g)
}

func (s Store) DeleteGroup(ctx context.Context, name string) (firn.Position, error) {
	return s.Service.DeleteGroup(ctx, s.actor, firn.NewID(), name)
}

func (s Store) Consume(ctx context.Context, name string, inFlight uint32) (firn.Consumer, error) {
	c, err := s.Service.Consume(ctx, name, inFlight)
	if err != nil {
		return nil, err
	}
	return consumer{c}, nil
}

// consumer adapts a group's consumer to [firn.Consumer].
type consumer struct{ *Consumer }

func (c consumer) Deliveries(ctx context.Context) iter.Seq2[firn.Delivery, error] {
	return func(yield func(firn.Delivery, error) bool) {
		var decoder record.Decoder
		for {
			// One at a time, because the lease of a delivery also runs while it waits
			// here.
			deliveries, err := c.Next(ctx, 1)
			for i := range deliveries {
				d := &deliveries[i]
				var event firn.Event
				if event, err = decoder.Stored(&d.Stored); err != nil {
					break
				}
				if !yield(firn.Delivery{Event: event, Token: d.Token, Attempt: d.Attempt, Replay: d.Replay, LastAttempt: d.LastAttempt}, nil) {
					return
				}
			}
			if errors.Is(err, group.ErrClosed) {
				return
			}
			if err != nil {
				yield(firn.Delivery{}, err)
				return
			}
		}
	}
}

func (c consumer) Settle(ctx context.Context, answers ...firn.Settlement) error {
	void, err := c.Consumer.Settle(ctx, answers)
	if err == nil && void > 0 {
		err = firn.Stale(void, len(answers))
	}
	return err
}
