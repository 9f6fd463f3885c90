//go:build integration

package group_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/group"
)

func withPace(t *testing.T, g firn.Group, test func(*world)) {
	t.Parallel()
	g.Name, g.All = "g", true
	synctest.Test(t, func(t *testing.T) { test(newWorld(t, g)) })
}

func (w *world) update(change func(*firn.Group)) {
	change(&w.group)
	w.c.Update(w.group)
}

// wantAfter waits for one delivery, which must come after a time, and at most a tenth later.
func (w *world) wantAfter(u *group.Consumer, wait time.Duration, want string) []group.Delivery {
	w.t.Helper()
	began := time.Now()
	got, err := u.Next(w.t.Context(), 100)
	if took := time.Since(began); err != nil || attemptsOf(got) != want || took < wait-wait/100 || took > wait+wait/10 {
		w.t.Fatalf("delivered %q after %v (%v), want %q after %v", attemptsOf(got), took, err, want, wait)
	}
	return got
}

// provider records the handlers of a group's consumers.
type provider struct {
	mu            sync.Mutex
	starts        []time.Time
	running, most int
}

func (p *provider) call(takes time.Duration) {
	p.mu.Lock()
	p.starts = append(p.starts, time.Now())
	p.running++
	p.most = max(p.most, p.running)
	p.mu.Unlock()
	time.Sleep(takes)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running--
}

// work has one handler and a buffer. It fails some events, and sometimes drops its consumer while the
// handler runs.
func (p *provider) work(ctx context.Context, c *group.Coordinator, random *rand.Rand, takesMax time.Duration) {
	for {
		u, err := c.Consume(1)
		if err != nil {
			return
		}
		u.Prefetch(16, nil)
		for connected := true; connected; {
			batch, err := u.Next(ctx, 256)
			if err != nil {
				return
			}
			if connected = random.IntN(20) > 0; !connected {
				_ = u.Close()
			}
			for _, d := range batch {
				p.call(time.Duration(random.Int64N(int64(takesMax))))
				outcome := []firn.Outcome{firn.Ack, firn.Ack, firn.Ack, firn.RetryLater, firn.NotNow}[random.IntN(5)]
				_, _ = u.Settle(ctx, []firn.Settlement{{Token: d.Token, Outcome: outcome}})
			}
		}
	}
}

// The limits hold exactly, through retries, lost connections, reloads and changes of leader.
func TestPaceHolds(t *testing.T) {
	t.Parallel()
	for seed, g := range []firn.Group{
		{Rate: firn.Rate{Events: 5, Per: time.Second}},
		{Rate: firn.Rate{Events: 1, Per: time.Second}, Unordered: true, Strategy: firn.InTurn},
		{Rate: firn.Rate{Events: 30, Per: 10 * time.Second}, Concurrency: 2, Unordered: true, Strategy: firn.PinnedByStream},
		{Rate: firn.Rate{Events: 20, Per: 10 * time.Millisecond}, Unordered: true, Strategy: firn.ToSingle},
		{Concurrency: 3},
		{Concurrency: 1, Unordered: true},
	} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			takesMax := 400 * time.Millisecond
			if g.Rate.Events > 0 {
				takesMax = 2 * g.Rate.Per / time.Duration(g.Rate.Events)
			}
			g.Lease, g.MaxAttempts, g.RetryMin, g.RetryMax = 2*takesMax+10*time.Millisecond, 1000, takesMax, takesMax
			withPace(t, g, func(w *world) {
				random := rand.New(rand.NewPCG(uint64(seed), 0))
				w.depose()
				w.fault = func(*command.Settle) stepFault { return stepFault{unknown: random.IntN(15) == 0} }
				for i := range 20 {
					w.append(fmt.Sprint("s-", i), 4)
				}
				head, _ := w.s.Engine().Head()
				var p provider
				var workers sync.WaitGroup
				for err := context.DeadlineExceeded; err != nil; w.depose() {
					w.lead()
					for i := range uint64(6) {
						c, random := w.c, rand.New(rand.NewPCG(w.epoch, i))
						workers.Go(func() { p.work(w.t.Context(), c, random, takesMax) })
					}
					term, cancel := context.WithTimeout(w.t.Context(), 9*takesMax+w.group.Lease)
					_, err = w.c.Wait(term, head)
					cancel()
				}
				workers.Wait()
				if n := int(g.Rate.Events); n > 0 {
					for i := n; i < len(p.starts); i++ {
						if span := p.starts[i].Sub(p.starts[i-n]); span < g.Rate.Per+g.Rate.Per/25 {
							w.t.Fatalf("%d handlers started within %v", n+1, span)
						}
					}
				}
				if len(p.starts) < 80 || w.epoch < 4 || g.Concurrency > 0 && p.most != int(g.Concurrency) {
					w.t.Errorf("%d handlers ran, up to %d at once, under %d leaders", len(p.starts), p.most, w.epoch)
				}
			})
		})
	}
}

func TestRateIsEven(t *testing.T) {
	const turn = 210 * time.Millisecond
	withPace(t, firn.Group{Rate: firn.Rate{Events: 5, Per: time.Second}, Lease: 50 * time.Millisecond, MaxAttempts: 1}, func(w *world) {
		u := w.join(8)
		time.Sleep(time.Hour) // saves up nothing
		w.appendOneTo("a", "b", "c", "d")
		w.settle(u, firn.Ack, w.wantAfter(u, 0, "a#1")...)
		w.settle(u, firn.Ack, w.wantAfter(u, turn-10*time.Millisecond, "b#1")...)
		w.settle(u, firn.Ack, w.wantAfter(u, turn, "c#1")...)
		head, _ := w.s.Engine().Head()
		if idle, err := w.c.Idle(w.t.Context(), head, time.Now()); idle.IsIdle || !idle.HasWork || err != nil {
			w.t.Errorf("with an event that waits for its turn: %+v, %v", idle, err)
		}
		w.settle(u, firn.Ack, w.wantAfter(u, turn, "d#1")...)
	})
}

func TestRateThroughChanges(t *testing.T) {
	withPace(t, firn.Group{Rate: firn.Rate{Events: 1000, Per: time.Hour}}, func(w *world) {
		w.appendOneTo("a", "b", "c", "d", "e", "f")
		w.wantAfter(w.join(1), 0, "a#1")
		w.depose()
		w.lead()
		u := w.join(8)
		w.wantAfter(u, 3600*time.Millisecond, "a#1")
		w.update(func(g *firn.Group) { g.Rate.Events, g.Lease = 360, time.Hour })
		w.wantAfter(u, 10*time.Second, "b#1")
		w.ahead.Add(int64(10*time.Second + 10*time.Millisecond))
		w.c.ClockAdvanced()
		w.wantAfter(u, 0, "c#1")
		w.ahead.Add(int64(-24 * time.Hour))
		w.c.ClockAdvanced()
		w.wantAfter(u, 10*time.Second, "d#1")
		w.update(func(g *firn.Group) { g.Rate = firn.Rate{} })
		w.wantNext(u, "e#1 f#1")
	})
}

func TestHighRateMakesUpForLateConsumers(t *testing.T) {
	withPace(t, firn.Group{Rate: firn.Rate{Events: 1000, Per: time.Second}, Unordered: true}, func(w *world) {
		w.append("a", 200)
		u, n := w.join(256), 0
		for began := time.Now(); time.Since(began) < 100*time.Millisecond; time.Sleep(5 * time.Millisecond) {
			got, _ := u.Next(w.t.Context(), 256)
			n += len(got)
		}
		if n < 95 || n > 105 {
			w.t.Errorf("%d deliveries in a tenth of a second", n)
		}
	})
}

func TestTombstonedEventsSpendNoRate(t *testing.T) {
	withPace(t, firn.Group{Rate: firn.Rate{Events: 1, Per: time.Hour}}, func(w *world) {
		w.appendOneTo("a", "b", "c")
		synctest.Wait()
		w.change("a", firn.Tombstone{})
		w.change("b", firn.Tombstone{})
		w.wantAfter(w.join(1), 0, "c#1")
	})
}

func TestPacedConsumersGetWhatTheyCanStart(t *testing.T) {
	withPace(t, firn.Group{Concurrency: 10}, func(w *world) {
		w.appendOneTo("a", "b", "c", "d", "e", "f")
		buffering, kurrent := w.join(2), w.join(10)
		buffering.Prefetch(10, nil)
		kurrent.SetCaller(group.Caller{Protocol: "kurrentdb"})
		w.wantNext(buffering, "a#1 b#1")
		w.wantNext(kurrent, "c#1")
		w.wantNext(w.join(0), "d#1")
	})
}

func TestSlotLastsAsLongAsTheLease(t *testing.T) {
	withPace(t, firn.Group{Concurrency: 1, Lease: time.Minute, MaxAttempts: 1}, func(w *world) {
		w.appendOneTo("a", "b", "c", "d")
		slow, u := w.join(1), w.join(1)
		a := w.wantAfter(slow, 0, "a#1")
		time.Sleep(30 * time.Second)
		if void, err := slow.Extend([]firn.Token{a[0].Token}); void > 0 || err != nil {
			w.t.Fatal(void, err)
		}
		w.wantAfter(u, time.Minute, "b#1") // a is parked
		_ = u.Close()
		u = w.join(1)
		c := w.wantAfter(u, time.Minute, "c#1")

		w.update(func(g *firn.Group) { g.Unordered = true }) // voids the delivery
		synctest.Wait()
		w.wantNext(u, "")
		if void, _ := u.Settle(w.t.Context(), []firn.Settlement{{Token: c[0].Token, Outcome: firn.Ack}}); void != 1 {
			w.t.Fatal("the delivery is not void")
		}
		w.wantAfter(u, 0, "c#1")
	})
}

func TestNewLeaderLeavesSlotsForUnsettledEvents(t *testing.T) {
	withPace(t, firn.Group{Concurrency: 3, Lease: time.Minute}, func(w *world) {
		w.depose()
		w.lead()
		synctest.Wait()
		w.appendOneTo("a", "b", "c")
		u := w.join(8)
		w.settle(u, firn.Ack, w.wantNext(u, "a#1 b#1 c#1")[:1]...)
		w.depose()
		w.lead()
		u = w.join(8)
		w.settle(u, firn.Ack, w.wantNext(u, "b#1")...)
		w.appendOneTo("d", "e", "f")
		time.Sleep(30 * time.Second)
		w.wantNext(u, "c#1")
		time.Sleep(30 * time.Second)
		w.wantNext(u, "d#1 e#1")
	})
}

func TestArchiveCausesNoBurst(t *testing.T) {
	t.Parallel()
	withArchive(t, 5*time.Second, func(w *world, _ *enginetest.Bucket) {
		w.append("a-1", 3)
		first := w.join(3)
		w.wantNext(first, "a-1#1 a-1#1 a-1#1")
		first.GiveBackAll() // their records are read again
		w.archive()
		w.update(func(g *firn.Group) { g.Rate = firn.Rate{Events: 1, Per: time.Second} })
		var p provider
		var workers sync.WaitGroup
		for range 3 {
			workers.Go(func() {
				w.wantFirstAttempt(w.join(1), "a-1")
				p.call(0)
			})
		}
		workers.Wait()
		slices.SortFunc(p.starts, time.Time.Compare)
		if gap := min(p.starts[1].Sub(p.starts[0]), p.starts[2].Sub(p.starts[1])); gap < time.Second {
			w.t.Errorf("two handlers started within %v", gap)
		}
	})
}
