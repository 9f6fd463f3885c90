package subscription_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/subscription"
	"github.com/firndb/firn/internal/testing/testenv"
)

var (
	streams = []string{"order-1", "order-12", "order-2", "orders-1", "cart-1", "plain"}
	types   = []string{"Paid", "PaidLate", "Placed", "Sent"}
	tags    = []string{"a", "ab", "room:1", "room:2"}
)

// some returns one or two of the names.
func some(random *rand.Rand, names ...string) (chosen []string) {
	for _, i := range random.Perm(len(names))[:1+random.IntN(2)] {
		chosen = append(chosen, names[i])
	}
	return chosen
}

func randomQuery(random *rand.Rand) firn.Query {
	q := []firn.Query{
		{Stream: some(random, streams...)[0]},
		{Category: some(random, "order", "cart")[0]},
		{All: true},
		{All: true, StreamPrefixes: some(random, "order", "order-1", "c", "plain")},
	}[random.IntN(4)]
	switch random.IntN(5) {
	case 0:
		q.Types = some(random, types...)
	case 1:
		q.TypePrefixes = some(random, "P", "Paid", "S")
	case 2:
		q.Match = firn.Match{{Tags: some(random, tags...)}}
	case 3:
		q.Match = firn.Match{{Types: some(random, types...), Tags: some(random, tags...)}, {Types: some(random, types...)[:1]}}
	}
	return q
}

// changeAtRandom hides no event.
func changeAtRandom(t *testing.T, s *enginetest.Store, random *rand.Rand) {
	t.Helper()
	var writes []firn.Write
	for _, stream := range some(random, streams...) {
		writes = append(writes, firn.To(stream, firn.Any, firn.Draft{Type: some(random, types...)[0], Tags: some(random, tags...)}))
	}
	var err error
	if random.IntN(10) == 0 {
		_, err = s.Change(t.Context(), writes[0].Stream, firn.Any, firn.Limits{MaxCount: 1 << 20})
	} else {
		_, err = s.Append(t.Context(), writes...)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func readToHead(t *testing.T, f *engine.Follower) (found []firn.Position) {
	t.Helper()
	for {
		b, err := f.Next(t.Context(), time.Now())
		if err != nil {
			t.Fatal(err)
		}
		if b.Head {
			return found
		}
		for _, e := range b.Events {
			found = append(found, e.Position)
		}
	}
}

func follow(t *testing.T, s *enginetest.Store, q firn.Query) *engine.Follower {
	t.Helper()
	f, err := s.Engine().Follow(q)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	return f
}

// The model is a follower that never waits, and so reads every event.
func TestFollowersWakeExactlyForTheirEvents(t *testing.T) {
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 16}})
	type pair struct {
		q              firn.Query
		waiting, model *engine.Follower
		woken          <-chan struct{}
	}
	var pairs []*pair
	for range 300 {
		if len(pairs) == 40 {
			pairs[0].waiting.Close()
			pairs = pairs[1:]
		}
		q := randomQuery(random)
		q.From = firn.EndPoint()
		f := follow(t, s, q)
		pairs = append(pairs, &pair{q, f, follow(t, s, q), f.Wakeup()})
		for range 1 + random.IntN(2) {
			changeAtRandom(t, s, random)
		}
		for _, p := range pairs {
			want, isWoken := readToHead(t, p.model), len(p.woken) > 0
			if isWoken != (len(want) > 0) {
				t.Fatalf("%+v has the events %v; woken: %v", p.q, want, isWoken)
			}
			if isWoken || random.IntN(5) == 0 {
				if got := readToHead(t, p.waiting); !slices.Equal(got, want) {
					t.Fatalf("%+v got %v, want %v", p.q, got, want)
				}
				p.woken = p.waiting.Wakeup()
			}
		}
	}
}

// No checkpoint is due, so a subscriber that misses a wake-up stays behind.
func TestSubscribersRaceWithAppends(t *testing.T) {
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 64}, Subscription: subscription.Options{Pause: time.Hour}})
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	received := map[*engine.Follower]chan firn.Position{}
	for range 50 {
		q, positions := randomQuery(random), make(chan firn.Position, 2000)
		received[follow(t, s, q)] = positions
		running.Go(func() {
			defer close(positions)
			for m, err := range s.Subscribe(ctx, q) {
				switch {
				case err != nil:
				case m.Mark == nil:
					positions <- m.Event.Position
				case m.Mark.Kind == firn.LifeMark:
					positions <- m.Mark.At
				}
			}
		})
		for range random.IntN(20) {
			changeAtRandom(t, s, random)
		}
		for model, positions := range received {
			for _, want := range readToHead(t, model) {
				if got := <-positions; got != want {
					t.Fatalf("got position %d, want %d", got, want)
				}
			}
		}
	}
}

func TestIdleSubscriberGetsACheckpointWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := enginetest.Open(t, enginetest.Options{})
		marks := make(chan string, 1000)
		go func() {
			for m, err := range s.Subscribe(t.Context(), firn.Query{Stream: "idle"}) {
				if err == nil {
					marks <- fmt.Sprint(m.Mark.Kind, m.Mark.At)
				}
			}
		}()
		<-marks
		for i, rest := range []time.Duration{0, 300 * time.Millisecond, time.Hour, 0} {
			time.Sleep(rest)
			synctest.Wait()
			for range 10 {
				add(t, s, "other", "T", 1)
				synctest.Wait()
			}
			time.Sleep(time.Second)
			synctest.Wait()
			if n, want := len(marks), fmt.Sprint(firn.Checkpoint, firn.Position(10*(i+1))); n != 1 || <-marks != want {
				t.Fatalf("after a rest of %v it got %d marks, want only %s", rest, n, want)
			}
		}
	})
}

// Each wake-up reads the clock once.
func TestIdleSubscriberWakesOnlyForItsCheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := enginetest.Open(t, enginetest.Options{})
		var wakeups, marks atomic.Int64
		now := func() time.Time { wakeups.Add(1); return time.Now() }
		sub, err := subscription.Open(s.Engine(), firn.Query{Stream: "idle"}, subscription.Options{Now: now})
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			defer sub.Close()
			for _, err := sub.Next(t.Context()); err == nil; _, err = sub.Next(t.Context()) {
				marks.Add(1)
			}
		}()
		for range 3 {
			time.Sleep(time.Minute)
			wakeups.Store(0)
			marks.Store(0)
			add(t, s, "other", "T", 1)
			if synctest.Wait(); wakeups.Load() > 0 {
				t.Fatal("an append to another stream woke it")
			}
			time.Sleep(time.Minute)
			if marks.Load() != 1 || wakeups.Load() != 2 { // the next call reads it too
				t.Fatalf("it got %d marks and read the clock %d times, want 1 and 2", marks.Load(), wakeups.Load())
			}
		}
	})
}

// The protocols hold back a step that announces more. The later appends may have nothing for it.
func TestAnnouncedStepComesWithoutWaiting(t *testing.T) {
	s := enginetest.Open(t, enginetest.Options{})
	clockCalls, busy := 0, false
	now := func() time.Time {
		if clockCalls++; busy && clockCalls <= 2 { // before and after the events are read
			add(t, s, "other", "T", 1)
		}
		return time.Now()
	}
	cut := make(chan struct{})
	close(cut) // so that a wait is an error
	sub, err := subscription.Open(s.Engine(), firn.Query{Stream: "mine"}, subscription.Options{Now: now, Cut: cut, Pause: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	defer sub.Close()
	if _, err := sub.Next(t.Context()); err != nil {
		t.Fatal(err)
	}
	add(t, s, "mine", "T", 1)
	clockCalls, busy = 0, true
	if step, err := sub.Next(t.Context()); err != nil || len(step.Events) != 1 || !step.More {
		t.Fatalf("got %+v, %v; want one event, and more", step, err)
	}
	if step, err := sub.Next(t.Context()); err != nil || step.More {
		t.Errorf("got %+v, %v; want a last step", step, err)
	}
}

func TestWideFiltersAreCoarsened(t *testing.T) {
	names := func(prefix string, n int) (all []string) {
		for i := range n {
			all = append(all, fmt.Sprint(prefix, i, "."))
		}
		return all
	}
	s := enginetest.Open(t, enginetest.Options{})
	for i, q := range []firn.Query{
		{Match: firn.Match{{Types: names("T", 250), Tags: tags}}},
		{Types: names("T", 600)},
		{Types: names("T", 30), StreamPrefixes: names("s", 30)},
		{Types: names("T", 30), StreamPrefixes: names("s", 600)},
	} {
		q.All, q.From = true, firn.EndPoint()
		f := follow(t, s, q)
		for typ, want := range map[string]int{"T7.": 1, "Other": 0} {
			woken := f.Wakeup()
			if _, err := s.Append(t.Context(), firn.To("s7.", firn.Any, firn.Draft{Type: typ, Tags: tags})); err != nil {
				t.Fatal(err)
			}
			if got := len(readToHead(t, f)); len(woken) == 0 || got != want {
				t.Errorf("query %d got %d wake-ups and %d events for %s, want 1 and %d", i, len(woken), got, typ, want)
			}
		}
	}
}
