//go:build integration

package servertest_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// crossingDoor is one protocol of one node, used by one user. Its errors have Firn's kinds.
type crossingDoor interface {
	append(ctx context.Context, writes []firn.Write) error
	change(ctx context.Context, id firn.ID, stream string, change firn.Life) error
	read(ctx context.Context, s eventSelection) ([]givenEvent, error)

	// subscribe runs until it fails or yield returns false.
	subscribe(ctx context.Context, s eventSelection, after doorCheckpoint, yield func(givenEvent) bool) error

	createGroup(ctx context.Context, name string, s eventSelection) error

	// consume runs until it fails, the context ends, or the answer is GiveBack.
	consume(ctx context.Context, name string, s eventSelection, answer func(givenEvent) firn.Outcome) error
}

type doorKind string

const (
	byTCP     doorKind = "TCP"
	byHTTP    doorKind = "HTTP"
	byKurrent doorKind = "gRPC"
)

type crossingRoute struct {
	user string
	door doorKind
	node int
}

func (r crossingRoute) String() string {
	return fmt.Sprintf("%s by %s at n%d", r.user, r.door, r.node+1)
}

// givenEvent is an event as a door gave it, or the news that a subscription has caught up.
type givenEvent struct {
	number     int
	typ        string
	checkpoint doorCheckpoint
	caughtUp   bool
}

// doorCheckpoint means something only to the kind of door that gave it.
type doorCheckpoint struct {
	at      *uint64 // nil: the start
	history firn.ID // zero: not known

	began        firn.Beginning
	acceptMissed bool
}

func givenOf(typ string, data []byte, at uint64) givenEvent {
	var content struct{ Number int }
	_ = json.Unmarshal(data, &content) // other data gives the number 0, which the checks refuse
	return givenEvent{number: content.Number, typ: typ, checkpoint: doorCheckpoint{at: &at}}
}

func givenOfEvent(e firn.Event) givenEvent { return givenOf(e.Type, e.Data, uint64(e.Position)) }

func (e givenEvent) with(began firn.Beginning) givenEvent {
	e.checkpoint.began = began
	return e
}

// listOf returns a list with the name, or nil for "".
func listOf(name string) []string {
	if name == "" {
		return nil
	}
	return []string{name}
}

// match returns the query for the type and the tag.
func (s eventSelection) match() firn.Match {
	return firn.Match{{Types: listOf(s.typ), Tags: listOf(s.tag)}}
}

// query selects by a list of types where that is enough, and by a Match otherwise.
func (s eventSelection) query() firn.Query {
	q := firn.Query{Stream: s.stream, Category: s.category, All: s.stream+s.category == "", StreamPrefixes: listOf(s.prefix)}
	if s.tag == "" {
		q.Types = listOf(s.typ)
	} else {
		q.Match = s.match()
	}
	return q
}

type tcpDoor struct{ db *client.Client }

func (d tcpDoor) append(ctx context.Context, writes []firn.Write) error {
	_, err := d.db.Append(ctx, writes...)
	return err
}

func (d tcpDoor) change(ctx context.Context, id firn.ID, stream string, change firn.Life) error {
	_, err := d.db.ChangeWithID(ctx, id, stream, firn.Any, change)
	return err
}

func (d tcpDoor) read(ctx context.Context, s eventSelection) (got []givenEvent, err error) {
	for e, err := range d.db.Read(ctx, s.query()) {
		if err != nil {
			return got, err
		}
		got = append(got, givenOfEvent(e))
	}
	return got, nil
}

func (d tcpDoor) subscribe(ctx context.Context, s eventSelection, after doorCheckpoint, yield func(givenEvent) bool) error {
	q := s.query()
	if q.History = after.history; after.at != nil {
		q.From = firn.PositionPoint(firn.Position(*after.at + 1))
	}
	q.Began, q.AcceptMissed = after.began, after.acceptMissed
	began := after.began
	for m, err := range d.db.Subscribe(ctx, q) {
		switch {
		case err != nil:
			return err
		case m.Mark == nil:
			if !yield(givenOfEvent(m.Event).with(began)) {
				return nil
			}
		case !m.Mark.Began.IsZero():
			began = m.Mark.Began
		case m.Mark.Kind == firn.CaughtUp:
			if !yield(givenEvent{caughtUp: true, checkpoint: doorCheckpoint{history: m.Mark.History}}) {
				return nil
			}
		}
	}
	return errors.New("the subscription has ended without an error")
}

// crossingGroup returns a group that retries at once, and parks only when it is told to.
func crossingGroup(name string, s eventSelection) firn.Group {
	q := s.query()
	return firn.Group{
		Name: name, Stream: q.Stream, Category: q.Category, All: q.All, StreamPrefixes: q.StreamPrefixes, Types: q.Types, Match: q.Match,
		OnPark: firn.ParkContinues, MaxAttempts: 1000, Lease: 10 * time.Second, RetryMin: time.Millisecond, RetryMax: time.Millisecond,
	}
}

func (d tcpDoor) createGroup(ctx context.Context, name string, s eventSelection) error {
	_, err := d.db.CreateGroup(ctx, crossingGroup(name, s))
	return err
}

func (d tcpDoor) consume(ctx context.Context, name string, _ eventSelection, answer func(givenEvent) firn.Outcome) error {
	consumer, err := d.db.Consume(ctx, name, 0)
	if err != nil {
		return err
	}
	defer consumer.Close()
	for delivery, err := range consumer.Deliveries(ctx) {
		if err != nil {
			return err
		}
		outcome := answer(givenOfEvent(delivery.Event))
		if outcome == firn.GiveBack {
			return nil
		}
		if err := consumer.Settle(ctx, firn.Settlement{Token: delivery.Token, Outcome: outcome}); err != nil && !errors.Is(err, firn.ErrStale) {
			return err
		}
	}
	return ctx.Err()
}
