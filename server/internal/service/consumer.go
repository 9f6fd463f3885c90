package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/security"
)

// Delivery is an event that a consumer must answer.
type Delivery = group.Delivery

// GroupConsumer is a consumer of a group, as a door sees it: like firn.Consumer, with
// encoded records instead of events.
type GroupConsumer interface {
	// Next waits until a delivery is due, and returns at least one and at most
	// most deliveries. Only one goroutine may call it.
	Next(ctx context.Context, most int) ([]Delivery, error)

	// Settle answers deliveries. It returns the number of void tokens, whose
	// answers changed nothing.
	Settle(ctx context.Context, answers []firn.Settlement) (void int, err error)

	// Answer is Settle in two parts: it takes the answers without blocking, and wait
	// returns the result.
	Answer(answers []firn.Settlement) (wait func(context.Context) (void int, err error))

	// StillDue returns the unanswered deliveries that may still be started.
	StillDue() ([]firn.Token, error)

	// Extend starts the leases of deliveries again. It returns the number of void tokens.
	Extend(tokens []firn.Token) (void int, err error)

	// Prefetch sets how many deliveries the consumer may buffer, and takes back some that it has not started.
	Prefetch(count uint32, release []firn.Token)

	Close() error
}

// Consume joins a group; see [firn.Groups.Consume].
func (s *Service) Consume(ctx context.Context, name string, inFlight uint32) (*Consumer, error) {
	return s.consume(ctx, name, inFlight, false)
}

// takesDeleted says that the consumer may be given deleted events, if the group has them.
func (s *Service) consume(ctx context.Context, name string, inFlight uint32, takesDeleted bool) (*Consumer, error) {
	r, err := s.current()
	if err != nil {
		return nil, err
	}
	c, err := s.coordinator(ctx, name)
	if err != nil {
		return nil, err
	}
	if c.WithDeleted() && !takesDeleted {
		return nil, firn.Errorf(firn.ErrInvalid, "the group %s is a persistent subscription that delivers deleted events (--kurrentdb-show-deleted); consume it with a KurrentDB client", name)
	}
	u, err := c.Consume(inFlight)
	if err != nil {
		return nil, err
	}
	return &Consumer{Consumer: u, service: s, engine: r.Engine, name: name}, nil
}

// Consumer is a consumer of a group that gets events in today's shape.
type Consumer struct {
	*group.Consumer
	service *Service
	engine  *engine.Engine
	name    string
	p       shaper

	user     *security.Account // needs the right to consume whatever the group comes to follow; nil: no door's
	version  uint64            // of the definition from which selected is
	selected firn.Group
	filter   EventFilter // of a door that skips events itself; may be nil
}

// EventFilter reports whether a door passes an event on.
type EventFilter func(context.Context, *firn.Event) (bool, error)

// Next is like that of the group's consumer. It skips events that the group
// does not select after upcasting, or since its filter has changed. It parks those that
// cannot be upcast, because a retry would fail again, and a handler would misread them.
func (u *Consumer) Next(ctx context.Context, most int) ([]group.Delivery, error) {
	return u.next(ctx, ctx, most)
}

// next waits for deliveries until waiting ends, and upcasts them until ctx does.
func (u *Consumer) next(ctx, waiting context.Context, most int) ([]Delivery, error) {
	for {
		deliveries, err := u.Consumer.Next(waiting, most)
		if err != nil {
			return nil, err
		}
		if err := u.readDefinition(); err != nil {
			u.giveBack(ctx, deliveries)
			return nil, err
		}
		if u.p.sh = u.service.shapes.of(u.engine); !u.p.sh.any && u.version == 1 {
			return deliveries, nil
		}
		shown := make([]group.Delivery, 0, len(deliveries))
		var answers []firn.Settlement
		for _, d := range deliveries {
			wanted, err := u.upcast(ctx, &d.Stored)
			switch {
			case err != nil:
				u.giveBack(ctx, deliveries)
				return nil, err
			case !wanted:
				answers = append(answers, firn.Settlement{Token: d.Token, Outcome: firn.Skip})
			case d.Fault != nil:
				answers = append(answers, firn.Settlement{Token: d.Token, Outcome: firn.Park, Reason: d.Fault.Message})
			default:
				shown = append(shown, d)
			}
		}
		if len(answers) > 0 {
			if _, err := u.Settle(ctx, answers); err != nil {
				return nil, err
			}
		}
		if len(shown) > 0 {
			return shown, nil
		}
	}
}

// readDefinition brings selected up to date.
func (u *Consumer) readDefinition() error {
	d, found := u.engine.Definition(command.ClassGroup, u.name)
	if !found {
		return noGroup(u.name)
	}
	if d.Version == u.version {
		return nil
	}
	selected, _, err := group.Decode(d.Name, d.Body)
	if err == nil && u.user != nil {
		err = requireStreams(u.user, firn.RightConsume, "consume from a group", &selected)
	}
	if err == nil {
		u.selected, u.version = selected, d.Version
	}
	return err
}

// upcast upcasts a record, and reports whether the group selects it then. It does not look at tags:
// derived ones are missing while their rules change.
func (u *Consumer) upcast(ctx context.Context, stored *record.Stored) (wanted bool, err error) {
	var typ string
	if *stored, typ, err = u.p.record(ctx, *stored); err != nil || !group.FollowsStream(&u.selected, stored.Stream) {
		return false, err
	}
	q := firn.Query{Types: u.selected.Types, TypePrefixes: u.selected.TypePrefixes}
	// No upcaster changes the system's events, and a group gets the records of erasures whatever its types.
	wanted = firn.IsSystem(stored.Stream) || wantsStored(&q, typ, stored)
	if wanted && stored.Fault != nil && u.filter != nil {
		return u.filter(ctx, stored.Renamed)
	}
	return wanted, nil
}

// giveBack returns deliveries that cannot be handed out now. That is no attempt.
func (u *Consumer) giveBack(ctx context.Context, deliveries []group.Delivery) {
	answers := make([]firn.Settlement, len(deliveries))
	for i := range deliveries {
		answers[i] = firn.Settlement{Token: deliveries[i].Token, Outcome: firn.GiveBack}
	}
	u.Settle(ctx, answers) // after an error, closing the consumer returns them
}
