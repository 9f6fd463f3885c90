package aged

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/firndb/firn"
)

const (
	refusedEvery = 32 // one condition in so many has a match, which shows that conditions are evaluated
	erasureCalls = 10
)

var appendWorkloads = []workload{
	{name: "append-new", unit: "call", clients: manyClients, call: appendNew},
	{name: "unique-tag", unit: "call", clients: manyClients, call: uniqueTag},
	{name: "hot-tag", unit: "call", clients: manyClients, call: hotTag},
	{name: "append-old", unit: "call", clients: manyClients, call: appendOld, before: func(_ context.Context, n *node) error {
		n.appended = make([]atomic.Int32, len(n.last))
		return nil
	}},
}

var conditionWorkloads = []workload{
	{name: "expired-few", unit: "call", call: unlessHidden(tagFewExpired)},
	{name: "expired-many", unit: "call", call: unlessHidden(tagExpired)},
	{name: "beside-plain", unit: "call", beside: true, call: appendNew},
	{name: "beside-expired", unit: "call", beside: true, call: unlessHidden(tagExpired)},
	{name: "beside-deleted", unit: "call", beside: true, call: unlessHidden(tagDeleted)},
	{name: "beside-disjoint", unit: "call", beside: true, call: func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		two := random.Perm(regions)
		return 1, n.appendUnless(ctx, n.newStream(), neverRepeated(random, regionTag(two[0]), regionTag(two[1])), false)
	}},
}

var adminWorkloads = []workload{
	{
		name: "erase", unit: "call", calls: func(*node) int { return erasureCalls }, after: checkErased,
		call: func(ctx context.Context, n *node, _ *rand.Rand) (int, error) { return 1, n.eraseNext(ctx) },
	},
	{
		name: "create-user", unit: "call", clients: manyClients / 2, beside: true, calls: func(n *node) int { return n.wear().users }, after: checkUsers,
		call: func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
			return 1, n.createReader(ctx, "u"+uuid(saltRef, random.Int()))
		},
	},
}

// newStream returns the first event of a stream with a random name. It has only a unique tag.
func (n *node) newStream() firn.Write {
	s := stream(len(n.last)) + stream(n.newStreams.Add(1))
	return firn.Write{Stream: s.name(), Expect: firn.None, Drafts: []firn.Draft{{Type: commonType, Data: n.data(0, false), Tags: []string{s.refTag()}}}}
}

func appendNew(ctx context.Context, n *node, _ *rand.Rand) (int, error) {
	_, err := n.db.Append(ctx, n.newStream())
	return 1, err
}

// appendOld expects the revision that the model has. Its count is -1 while a client has the stream.
func appendOld(ctx context.Context, n *node, random *rand.Rand) (int, error) {
	s := n.pickStream(random, "order")
	appended := n.appended[s].Swap(-1)
	if appended < 0 {
		return 0, nil
	}
	defer n.appended[s].Store(appended + 1)
	last := int(n.last[s])
	_, err := n.db.Append(ctx, firn.Write{
		Stream: s.name(), Expect: firn.At(firn.Revision(n.events[last].revision + appended)),
		Drafts: []firn.Draft{{Type: commonType, Data: n.wantData(last), Tags: []string{regionTag(s.region())}}},
	})
	return 1, err
}

func (n *node) appendUnless(ctx context.Context, w firn.Write, m firn.Match, matches bool) error {
	_, err := n.db.Append(ctx, w, firn.Unless(m))
	_, refused := errors.AsType[*firn.ConditionError](err)
	switch {
	case err != nil && !refused:
		return err
	case refused != matches:
		return wrongAnswer("refused=%t for the condition %v; want %t", refused, m, matches)
	}
	return nil
}

func uniqueTag(ctx context.Context, n *node, random *rand.Rand) (int, error) {
	w := n.newStream()
	if random.IntN(refusedEvery) == 0 {
		return 1, n.appendUnless(ctx, w, withTags(n.pickStream(random, "order").refTag()), true)
	}
	return 1, n.appendUnless(ctx, w, withTags(w.Drafts[0].Tags...), false)
}

// hotTag appends unless a customer has had a refund in a region.
func hotTag(ctx context.Context, n *node, random *rand.Rand) (int, error) {
	customer, eventType := n.pickCustomer(random), rareType
	region := stream(customer).region() // of the customer's first stream
	if random.IntN(refusedEvery) == 0 {
		eventType = commonType
	}
	matches := slices.ContainsFunc(n.ofCustomer(customer), func(event int) bool {
		return typeOf(event) == eventType && n.events[event].stream.region() == region
	})
	m := firn.Match{{Types: []string{eventType}, Tags: []string{regionTag(region), customerTag(customer)}}}
	return 1, n.appendUnless(ctx, n.newStream(), m, matches)
}

// neverRepeated matches every event with the tags. A node remembers the conditions that had no match,
// so each one also names a type of its own.
func neverRepeated(random *rand.Rand, tags ...string) firn.Match {
	return firn.Match{{Tags: tags, Types: append([]string{uuid(saltType, random.Int()), rareType}, eventTypes...)}}
}

// unlessHidden searches for a tag of hidden events. A young store has none, and gets an unused tag.
func unlessHidden(tag string) call {
	return func(ctx context.Context, n *node, random *rand.Rand) (int, error) {
		searched := "plan:unused"
		if n.worn {
			searched = tag
		}
		return 1, n.appendUnless(ctx, n.newStream(), neverRepeated(random, searched), false)
	}
}

func checkErased(ctx context.Context, n *node) error {
	for i := range n.erased + 1 {
		if _, err := n.readCustomer(ctx, firstErased+i); err != nil {
			return err
		}
	}
	return nil
}

func checkUsers(ctx context.Context, n *node) error {
	want := 1 + n.wear().users // with the administrator
	if n.worn {
		want += n.wear().users
	}
	users, err := n.db.Definitions(ctx, firn.UserDefinition, firn.Point{})
	if err == nil && len(users) != want {
		return wrongAnswer("%d users; want %d", len(users), want)
	}
	return err
}
