//go:build integration

package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fair"
)

func TestPipelinedAppendsWaitForSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStepped(t, Options{})
		s.append(firn.To("old-1", firn.Any, slices.Repeat([]firn.Draft{{Type: "Old"}}, 2000)...))
		_, err := s.service.Store("").Change(t.Context(), "old-1", firn.Any, firn.Delete{})
		s.check(err)
		before := s.replica.Engine.Progress()
		var answered sync.WaitGroup
		expect := firn.None
		for i := range 12 {
			writes := []firn.Write{firn.To("order-1", expect, firn.Draft{Type: "Placed"})}
			if i%3 == 0 {
				writes = append(writes, firn.Unless(firn.Match{{Types: []string{"Old", fmt.Sprint("Other", i)}}}))
			}
			encoded, err := command.EncodeWrites(t.Context(), writes)
			s.check(err)
			answered.Add(1)
			s.service.AppendThen(t.Context(), "", encoded, func(_ firn.Appended, err error) {
				defer answered.Done()
				if err != nil {
					t.Errorf("append %d: %v", i, err)
				}
			})
			expect = firn.At(firn.Revision(i))
		}
		answered.Wait()
		if steps := s.replica.Engine.Progress() - before; steps > 1000 {
			t.Errorf("Apply has taken %d steps", steps)
		}
	})
}

func TestOtherAppendsPassSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var turns appendTurns
		to := func(stream string) []command.Write { return []command.Write{{Stream: []byte(stream)}} }
		searching := turns.take(t.Context(), slices.Concat(to("a"), to("a")))
		other, cancel := context.WithCancel(t.Context())
		defer cancel()
		if !turns.mustWait(t.Context(), to("a")) || turns.mustWait(t.Context(), to("b")) || turns.mustWait(other, to("a")) {
			t.Error("only the same caller's appends to the same stream should wait")
		}
		searching.end()
		if len(turns.last) > 0 || turns.waiting.Load() > 0 {
			t.Error("the turn has not ended")
		}
	})
}

// Each append expects the revision that the one before it leaves, in a stream without constraints.
func TestPipelinedAppendsKeepTheirOrderOnAllPaths(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStepped(t, Options{})
		t.Cleanup(s.replica.checker.Close)
		const fold = `{fold: account, category: account, on: {"*": merge}, constraints: {no-overdraft: .balance >= 0}}`
		_, err := s.service.Define(t.Context(), "", firn.NewID(), firn.FoldDefinition, "account", []byte(fold), firn.Any)
		s.check(err)
		ctx := fair.With(t.Context(), "acme")
		var answered sync.WaitGroup
		send := func(i int, writes ...firn.Write) {
			encoded, err := command.EncodeWrites(ctx, writes)
			s.check(err)
			answered.Add(1)
			s.service.AppendThen(ctx, "", encoded, func(_ firn.Appended, err error) {
				defer answered.Done()
				if err != nil {
					t.Errorf("append %d: %v", i, err)
				}
			})
		}
		booked := firn.Draft{Type: "Booked", Data: []byte(`{"balance":1}`)}
		large := firn.Draft{Type: "Scanned", Data: []byte(`"` + strings.Repeat("x", 300_000) + `"`)}
		expect := firn.None
		for i := range 60 {
			account := firn.To(fmt.Sprint("account-", i), firn.Any, booked)
			switch i % 4 {
			case 0, 1:
				send(i, firn.To("journal-1", expect, large))
			case 2:
				send(i, firn.To("journal-1", expect, booked), account)
			case 3:
				send(i, firn.To("journal-1", expect, booked))
				send(i, account, firn.ScheduleIn(fmt.Sprint("hold-", i), time.Hour, account))
				send(i, firn.CancelSchedule(fmt.Sprint("hold-", i)))
			}
			expect = firn.At(firn.Revision(i))
		}
		answered.Wait()
		if status, err := s.replica.Engine.ScheduleStatus(); err != nil || status.Pending > 0 {
			t.Errorf("%d cancellations have overtaken their schedules: %v", status.Pending, err)
		}
	})
}

// Apply sends an append back if, for example, its category has just got constraints.
func TestAnAppendThatIsSentBackDoesNotFollowALaterOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := newStepped(t, Options{}), t.Context()
		for later, want := range map[string]error{"order-1": firn.ErrBusy, "order-2": nil} {
			encoded := func(stream string) []command.Write {
				writes, err := command.EncodeWrites(ctx, []firn.Write{firn.To(stream, firn.Any, firn.Draft{Type: "Placed"})})
				s.check(err)
				return writes
			}
			answers, writes := make(chan error, 1), encoded("order-1")
			done := func(_ firn.Appended, err error) { answers <- err }
			first := pendingAppend{service: s.service, ctx: ctx, writes: writes, ticket: s.service.tickets.draw(ctx, writes), done: done}
			first.check("", true)
			second := encoded(later)
			// Two streams can share a counter.
			for later != "order-1" && s.service.tickets.draw(ctx, second).counter == first.ticket.counter {
				second, first.ticket = encoded(later+firn.NewID().String()), s.service.tickets.draw(ctx, writes)
			}
			s.service.AppendThen(ctx, "", second, done)
			s.check(<-answers)

			first.end(command.Result{Err: command.ErrUnchecked}, nil)
			if err := <-answers; !errors.Is(err, want) {
				t.Errorf("after an append to %s: got %v, want %v", later, err, want)
			}
		}
	})
}
