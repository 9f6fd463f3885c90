package aged

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const (
	scanEvents   = 400_000 // several layers
	filterEvents = 20_000
	pageSize     = 50
	settleBatch  = 128
)

var readWorkloads = []workload{
	{name: "load", unit: "call", clients: manyClients, call: load("order")},
	{name: "load-session", unit: "call", clients: manyClients, call: load("session")},
	{name: "state", unit: "call", clients: manyClients, call: state},
	{name: "first-page", unit: "call", call: firstPage},
	{name: "by-customer", unit: "event", clients: manyClients, call: func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		return n.readCustomer(ctx, n.pickCustomer(random))
	}},
	{name: "by-region", unit: "event", call: func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		region := random.IntN(regions)
		q := firn.Query{All: true, Match: withTags(regionTag(region)), Limit: filterEvents}
		return n.readFromRandom(ctx, random, q, func(event int) bool { return n.events[event].stream.region() == region })
	}},
	{name: "by-type", unit: "event", call: byType(commonType, filterEvents)},
	{name: "by-rare-type", unit: "event", call: byType(rareType, pageSize)},
	{name: "by-category", unit: "event", call: func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		return n.readFromRandom(ctx, random, firn.Query{Category: "order", Limit: scanEvents / 2}, n.inCategory("order"))
	}},
	{name: "read-all", unit: "event", call: func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		return n.readFromRandom(ctx, random, firn.Query{All: true, Limit: scanEvents}, anyEvent)
	}},
	{name: "subscribe", unit: "event", call: subscribe},
	{name: "group", unit: "event", call: consume},
	{name: "list-streams", unit: "stream", call: listStreams, before: sortOrders},
}

func withTags(tags ...string) firn.Match { return firn.Match{{Tags: tags}} }

func load(category string) call {
	return func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		s := n.pickStream(random, category)
		_, err := n.checkEvents(n.db.Read(ctx, firn.Query{Stream: s.name()}), n.ofStream(s))
		return 1, err
	}
}

func state(ctx context.Context, n *node, random *rand.Rand) (int, error) {
	s := n.pickStream(random, "order")
	got, err := n.db.State(ctx, firn.StateQuery{Stream: s.name()})
	if want := n.wantData(int(n.last[s])); err == nil && !bytes.Equal(got.State, want) {
		return 0, wrongAnswer("the state %s of %s; want %s", got.State, s.name(), want)
	}
	return 1, err
}

func firstPage(ctx context.Context, n *node, _ *rand.Rand) (int, error) {
	from := 0
	if n.limited {
		from = n.firstRecent()
	}
	_, err := n.checkEvents(n.db.Read(ctx, firn.Query{Category: "session", Limit: pageSize}), n.matching(from, pageSize, n.inCategory("session")))
	return 1, err
}

func (n *node) readCustomer(ctx context.Context, customer int) (int, error) {
	return n.checkEvents(n.db.Read(ctx, firn.Query{All: true, Match: withTags(customerTag(customer))}), n.ofCustomer(customer))
}

func byType(name string, limit uint64) call {
	return func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		q := firn.Query{All: true, Types: []string{name}, Limit: limit}
		count, err := n.readFromRandom(ctx, random, q, func(event int) bool { return typeOf(event) == name })
		return max(count, 1), err // a tiny store has no rare event
	}
}

// pickStart returns an event from which a long read does not reach the end.
func (n *node) pickStart(random *rand.Rand) int {
	return random.IntN(max(len(n.events)/2, len(n.events)-2*scanEvents))
}

func (n *node) readFromRandom(ctx context.Context, random *rand.Rand, q firn.Query, match func(int) bool) (int, error) {
	from := n.pickStart(random)
	q.From = firn.PositionPoint(positionOf(from))
	return n.checkEvents(n.db.Read(ctx, q), n.matching(from, int(q.Limit), match))
}

func subscribe(ctx context.Context, n *node, random *rand.Rand) (int, error) {
	from := n.pickStart(random)
	want := n.matching(from, scanEvents, anyEvent)
	head, _, err := n.db.Head(ctx, firn.Consistency{Local: true})
	if err != nil {
		return 0, err
	}
	q := firn.Query{All: true, From: firn.PositionPoint(positionOf(from)), Began: firn.Beginning{Position: head, Time: time.Now()}} // as in a first catch-up
	return n.checkEvents(func(yield func(firn.Event, error) bool) {
		for e, err := range bench.CatchUp(ctx, n.db, q) {
			if !yield(e, err) || e.Position >= positionOf(want[len(want)-1]) {
				return
			}
		}
	}, want)
}

// consume acknowledges carts in a new group. The group is unordered, so it delivers them by position.
func consume(ctx context.Context, n *node, random *rand.Rand) (count int, err error) {
	const name = "consume"
	from := n.pickStart(random)
	want := n.matching(from, scanEvents/8, n.inCategory("cart"))
	if _, err := n.db.CreateGroup(ctx, firn.Group{Name: name, Category: "cart", Unordered: true, From: firn.PositionPoint(positionOf(from))}); err != nil {
		return 0, err
	}
	consumer, err := n.db.Consume(ctx, name, 0)
	if err != nil {
		return 0, err
	}
	count, err = n.checkEvents(func(yield func(firn.Event, error) bool) {
		var acks []firn.Settlement
		for d, err := range consumer.Deliveries(ctx) {
			acks = append(acks, firn.Settlement{Token: d.Token, Outcome: firn.Ack})
			if err == nil && len(acks) == settleBatch {
				err, acks = consumer.Settle(ctx, acks...), nil
			}
			if !yield(d.Event, err) || d.Event.Position >= positionOf(want[len(want)-1]) {
				return
			}
		}
	}, want)
	if err := errors.Join(err, consumer.Close()); err != nil {
		return 0, err
	}
	_, err = n.db.DeleteGroup(ctx, name)
	return count, err
}

type listedStream struct {
	name   string
	events uint64
}

func sortOrders(_ context.Context, n *node) error {
	for s := range stream(len(n.last)) {
		if s.category() == "order" {
			n.orders = append(n.orders, listedStream{s.name(), uint64(len(n.ofStream(s)))})
		}
	}
	slices.SortFunc(n.orders, func(a, b listedStream) int { return strings.Compare(a.name, b.name) })
	return nil
}

func listStreams(ctx context.Context, n *node, random *rand.Rand) (int, error) {
	after := random.IntN(len(n.orders) - pageSize)
	var got []listedStream
	for info, err := range n.db.Streams(ctx, firn.StreamQuery{Category: "order", After: n.orders[after].name, Limit: pageSize}) {
		if err != nil {
			return 0, err
		}
		got = append(got, listedStream{info.Name, info.Events})
	}
	if want := n.orders[after+1:][:pageSize]; !slices.Equal(got, want) {
		return 0, wrongAnswer("the streams %v; want %v", got, want)
	}
	return pageSize, nil
}
