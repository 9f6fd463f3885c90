package service

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
)

// Consume is [Service.Consume]. The consumer ends with an error when the rights
// of the caller change; its unsettled events go to other consumers.
//
// When a token ends that has a successor, the consumer gets nothing more, but ends only once it has answered
// what it has. So a renewal neither repeats an event nor uses up an attempt.
func (g Guard) Consume(ctx context.Context, name string, inFlight uint32) (GroupConsumer, error) {
	return g.consume(ctx, name, inFlight, false, nil)
}

func (g Guard) consume(ctx context.Context, name string, inFlight uint32, takesDeleted bool, filter EventFilter) (GroupConsumer, error) {
	const doing = "consume from a group"
	if _, err := g.requireGroup(ctx, firn.RightConsume, doing, name); err != nil {
		return nil, err
	}
	u, err := g.s.consume(ctx, name, inFlight, takesDeleted)
	if err != nil {
		return nil, err
	}
	// The group may have been replaced by another one of the same name in the
	// meantime.
	who, err := g.requireGroup(ctx, firn.RightConsume, doing, name)
	if err != nil {
		return nil, errors.Join(err, u.Close())
	}
	g.auditRead(who, "group", name)
	u.user, u.filter = who.Account, filter
	protocol := g.s.options.Connections.Door(who.caller.Addresses())
	if protocol == "client" {
		protocol = "tcp"
	}
	u.SetCaller(who.asConsumer(protocol))
	guarded := &guardedConsumer{Consumer: u, guard: g}
	guarded.token = g.s.Callers.watch(who, u.Drain)
	who.caller = who.BeyondToken(who.caller)
	guarded.watch = g.s.Callers.watch(who, func() { u.Close() })
	return guarded, nil
}

// guardedConsumer is a consumer whose caller must keep its rights.
type guardedConsumer struct {
	*Consumer
	guard Guard
	watch *watch
	token *watch // also ends with a token that has a successor
}

// Next is [Consumer.Next].
func (u *guardedConsumer) Next(ctx context.Context, most int) ([]group.Delivery, error) {
	deliveries, err := u.Consumer.Next(ctx, most)
	if u.token.ended() != nil {
		if err == nil {
			u.giveBack(ctx, deliveries)
			deliveries, err = u.Consumer.Next(ctx, most) // waits until it is drained
		}
		if errors.Is(err, group.ErrDrained) {
			err = u.guard.refused(u.token.who, u.token.ended())
		}
	}
	if cut := u.watch.ended(); cut != nil {
		return nil, u.guard.refused(u.watch.who, cut)
	}
	return deliveries, err
}

// Settle is like that of the group's consumer.
func (u *guardedConsumer) Settle(ctx context.Context, answers []firn.Settlement) (void int, err error) {
	return u.Answer(answers)(ctx)
}

// Answer is like that of the group's consumer.
func (u *guardedConsumer) Answer(answers []firn.Settlement) func(context.Context) (int, error) {
	if cut := u.watch.ended(); cut != nil {
		return func(context.Context) (int, error) { return 0, u.guard.refused(u.watch.who, cut) }
	}
	return u.Consumer.Answer(answers)
}

// Extend is refused once the caller's token has ended, or it could hold its deliveries for good.
func (u *guardedConsumer) Extend(tokens []firn.Token) (void int, err error) {
	for _, w := range []*watch{u.watch, u.token} {
		if w.ended() != nil {
			return 0, u.guard.refused(w.who, w.ended())
		}
	}
	return u.Consumer.Extend(tokens)
}

// Close leaves the group.
func (u *guardedConsumer) Close() error {
	u.guard.s.Callers.unwatch(u.watch)
	u.guard.s.Callers.unwatch(u.token)
	return u.Consumer.Close()
}
