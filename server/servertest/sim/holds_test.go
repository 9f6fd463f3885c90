//go:build integration

package sim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// TestHoldsUnderFaults lets a group and a projection lag while their events are deleted, truncated,
// expire, are erased and scavenged, for FIRN_SIM_FOR. The group's history must pass the check of a group
// whose events all stay. The projection applies each event once, or stops at just that event.
// Full disks and wrong clocks are left out, because they may end a hold.
func TestHoldsUnderFaults(t *testing.T) {
	faults := slices.DeleteFunc(Kinds(), func(k Kind) bool { return k == NoSpace || k == FullDisk || k == Clock })
	withDeadlines(t, Options{For: testenv.Duration(t, "FIRN_SIM_FOR", 20*time.Second), Faults: append(faults, Transfer, Crash)}, func(d deadlines) {
		db, err := d.dial("worker")
		d.must(err)
		defer db.Close()
		h := &holding{deadlines: d, db: db, erased: map[firn.Position]bool{}}
		h.begin()

		working, stopWork := context.WithCancel(d.over)
		var users, worker sync.WaitGroup
		h.write(time.Now().Add(time.Second)) // so that something is held, whatever the faults are
		end := time.Now().Add(d.o.For)
		h.scavenge(time.Now().Add(time.Millisecond))
		users.Go(func() { h.write(end) })
		users.Go(func() { h.scavenge(end) })
		worker.Go(func() { h.work(working, end) })
		worker.Go(func() { h.project(working) })
		d.hurt(end)
		d.mend()
		users.Wait()
		d.must(d.await())
		h.drain()
		stopWork()
		worker.Wait()

		d.must(h.history.Check(h.log, nil))
		h.checkProjection()
		done, err := db.Scavenge(d.over, firn.NewID(), nil)
		if done.Holds != nil || err != nil || h.held.Load() == 0 {
			d.t.Errorf("scavenges have left %d events, and the last one %+v, %v", h.held.Load(), done.Holds, err)
		}
		d.t.Logf("%d events, %d held, %d missed by the projection, faults: %v", len(h.log), h.held.Load(), len(h.missed), d.report.Struck)
	})
}

type holding struct {
	deadlines
	db      *client.Client
	history *check.Group
	held    atomic.Uint64
	log     []firn.Event // without their data, which erasures change

	// Of the projection.
	checkpoint atomic.Uint64
	reached    []firn.Position // applied or missed
	missed     []firn.Position

	mu     sync.Mutex
	erased map[firn.Position]bool
}

func (h *holding) begin() {
	_, err := h.db.Define(h.over, firn.UpcasterDefinition, "sales", []byte(saleRules), firn.Any)
	h.must(err)
	for category, limits := range map[string]firn.Limits{"counted": {MaxCount: 1}, "aged": {MaxAge: 300 * time.Millisecond}} {
		limits.Category = category
		_, err := h.db.Change(h.over, firn.CategoriesStream, firn.Any, limits)
		h.must(err)
	}
	_, err = h.db.CreateGroup(h.over, firn.Group{Name: "outbox", All: true, MaxAttempts: 1000, RetryMin: 100 * time.Millisecond, RetryMax: time.Second, Lease: 2 * time.Second})
	h.must(err)
	info, err := h.db.GroupInfo(h.over, "outbox")
	h.must(err)
	h.history = check.NewGroup(info.Group, 0)
}

func (h *holding) write(end time.Time) {
	random := rand.New(rand.NewPCG(h.seed, uint64(4+len(h.log))))
	for n := len(h.log); time.Now().Before(end); n++ {
		category := []string{"counted", "aged", "deleted", "truncated"}[random.IntN(4)]
		draft := firn.Draft{ID: firn.NewID(), Type: "Sold", Tags: []string{fmt.Sprint("buyer:", n), "seller:0"}, Data: []byte(`{"buyer":"secret","seller":""}`)}
		e := firn.Event{Stream: fmt.Sprint(category, "-", random.IntN(3)), ID: draft.ID, Type: draft.Type}
		h.ask(func(ctx context.Context, db server.Store) error {
			done, err := db.Append(ctx, firn.To(e.Stream, firn.Any, draft))
			if err == nil {
				e.Position, e.Revision = done.Position, done.Writes[0].LastRevision
			}
			return err
		})
		h.log = append(h.log, e)
		if life := map[string]firn.Life{"deleted": firn.Delete{}, "truncated": firn.Truncate{Before: e.Revision + 1}}[category]; life != nil {
			h.ask(func(ctx context.Context, db server.Store) error {
				if _, err := db.Change(ctx, e.Stream, firn.Any, life); !errors.Is(err, firn.ErrDeleted) {
					return err
				}
				return nil
			})
		}
		if n%8 == 0 {
			request := firn.EraseRequest{ID: firn.NewID(), Subject: draft.Tags[0], Force: true}
			h.ask(func(ctx context.Context, db server.Store) error {
				if _, err := db.(firn.Eraser).Erase(ctx, request); !errors.Is(err, firn.ErrIncomplete) && !errors.Is(err, firn.ErrNotFound) {
					return err
				}
				return nil
			})
			h.mu.Lock()
			h.erased[e.Position] = true
			h.mu.Unlock()
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (h *holding) scavenge(end time.Time) {
	for ; time.Now().Before(end); time.Sleep(700 * time.Millisecond) {
		done, _ := h.db.Scavenge(h.over, firn.NewID(), nil) // a fault may end it
		for _, hold := range done.Holds {
			h.held.Add(hold.Events)
		}
		if done.Lost != nil {
			h.t.Errorf("a scavenge has taken %v", done.Lost)
		}
	}
}

// work takes one event with each consumer, so that it knows what was erased before the delivery.
func (h *holding) work(ctx context.Context, end time.Time) {
	random, groups := rand.New(rand.NewPCG(h.seed, 2)), h.history.Watch(h.db)
	for ctx.Err() == nil {
		outcome := firn.Ack
		if time.Now().Before(end) {
			outcome = []firn.Outcome{firn.Ack, firn.Ack, firn.Ack, firn.RetryLater, firn.Park}[random.IntN(5)]
			time.Sleep(time.Duration(random.IntN(250)) * time.Millisecond)
		}
		if random.IntN(20) == 0 {
			_, _ = groups.Replay(ctx, "outbox", firn.ParkedSelection{All: true}) // drain repeats it
		}
		checkErased := h.erasedSoFar()
		c, err := h.db.Consume(ctx, "outbox", 1)
		if err != nil {
			time.Sleep(50 * time.Millisecond)
			continue
		}
		for d, err := range c.Deliveries(ctx) {
			if err != nil {
				break
			}
			checkErased(&d.Event)
			d.Event = firn.Event{Stream: d.Event.Stream, ID: d.Event.ID, Type: d.Event.Type, Position: d.Event.Position, Revision: d.Event.Revision}
			h.history.Delivered(d)
			answers := []firn.Settlement{{Token: d.Token, Outcome: outcome}}
			h.history.Answering(answers)(c.Settle(ctx, answers...))
			break
		}
		_ = c.Close()
	}
}

// erasedSoFar returns a check that an event has none of the values that are erased by now.
func (h *holding) erasedSoFar() func(*firn.Event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	erased := maps.Clone(h.erased)
	return func(e *firn.Event) {
		if erased[e.Position] && strings.Contains(string(e.Data), "secret") {
			h.t.Errorf("position %d was delivered after its erasure, as %s", e.Position, e.Data)
		}
	}
}

// project runs for a moment and pauses, again and again. It is taken past each event at which it stops.
func (h *holding) project(ctx context.Context) {
	random := rand.New(rand.NewPCG(h.seed, 3))
	h.checkpoint.Store(1)
	for ctx.Err() == nil {
		run, stop := context.WithTimeout(ctx, time.Duration(random.IntN(1000))*time.Millisecond)
		checkErased, pause := h.erasedSoFar(), time.Duration(random.IntN(1000))*time.Millisecond
		for m, err := range h.db.Subscribe(run, firn.Query{All: true, From: firn.PositionPoint(firn.Position(h.checkpoint.Load() + 1))}) {
			at := m.Event.Position
			if e, ok := errors.AsType[*firn.Error](err); ok && e.Kind == firn.ErrMissed {
				at, pause = e.Positions[0], 0
				h.missed = append(h.missed, at)
			}
			if at > 0 {
				checkErased(&m.Event)
				h.reached = append(h.reached, at)
				h.checkpoint.Store(uint64(at))
			}
		}
		stop()
		time.Sleep(pause)
	}
}

func (h *holding) checkProjection() {
	if !slices.EqualFunc(h.reached, h.log, func(p firn.Position, e firn.Event) bool { return p == e.Position }) {
		h.t.Errorf("the projection has reached %d of %d events: %v", len(h.reached), len(h.log), h.reached)
	}
	for _, p := range h.missed {
		for e, err := range h.db.Read(h.over, firn.Query{All: true, From: firn.PositionPoint(p), Bound: firn.PositionPoint(p)}) {
			h.t.Errorf("the projection has stopped at position %d, but the store has %+v, %v", p, e, err)
		}
	}
}

// drain waits until the group and the projection have passed the last event, and nothing is parked.
func (h *holding) drain() {
	ctx, cancel := context.WithTimeout(h.over, 10*time.Minute)
	defer cancel()
	last := h.log[len(h.log)-1].Position
	for ; h.checkpoint.Load() < uint64(last); time.Sleep(time.Second) {
		h.must(ctx.Err())
	}
	for parked := uint64(1); parked > 0; {
		_, err := h.history.Watch(h.db).Replay(ctx, "outbox", firn.ParkedSelection{All: true})
		if err == nil {
			parked, err = h.db.WaitGroup(ctx, "outbox", last)
		}
		if err != nil {
			parked = 1
			time.Sleep(time.Second)
		}
		h.must(ctx.Err())
	}
}
