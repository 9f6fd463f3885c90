//go:build integration

package constraints_test

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/constraints"
	"github.com/firndb/firn/snapshot"
)

// Turns go by the time of checks. On a real clock, a busy machine would decide them.
func TestAnotherUserPassesAFlood(t *testing.T) {
	t.Parallel()
	synctest.Test(t, passFlood)
}

func passFlood(t *testing.T) {
	const flood = 500
	l := startLeader(t, 0)
	var opening []firn.Write
	for i := range flood + 1 {
		opening = append(opening, book(i, 1))
	}
	l.want(l.start(opening...), nil)

	var checked, checkedBeforeBolt atomic.Int32
	queued := make(chan struct{})
	l.beforeCheck = func(stream string) {
		<-queued
		time.Sleep(100 * time.Microsecond)
		if stream == "account-0" {
			checkedBeforeBolt.Store(checked.Load())
		}
		checked.Add(1)
	}
	var answered sync.WaitGroup
	send := func(user fair.Party, account int) {
		answered.Add(1)
		l.Checker.ProposeThen(fair.With(t.Context(), user), l.item(book(account, 1)), func(result command.Result, err error) {
			if err != nil || result.Err != nil {
				t.Errorf("%s gets %v, %v", user, err, result.Err)
			}
			answered.Done()
		})
	}
	for i := range flood {
		send("acme", 1+i)
	}
	send("bolt", 0)
	close(queued)
	answered.Wait()
	if n := checkedBeforeBolt.Load(); n > flood/2 {
		t.Errorf("bolt's append was checked after %d of acme's", n)
	}
}

// Each firing keeps a copy of the state, so 512 of them took 1.5 GiB.
func TestAFireEndsAtItsCopies(t *testing.T) {
	const holds = 40
	l := newLeader(t, 0)
	l.stateBytes = 3 << 20
	l.want(l.start(book(1, holds-1)), nil)
	for i := range holds {
		l.store.Apply(l.item(firn.ScheduleAt(fmt.Sprint("hold-", i), time.Unix(int64(1+i), 0), book(1, -1))))
	}
	var ended []firn.ScheduleResult
	for len(ended) < holds {
		fire, err := enginetest.Due(l.store.Engine(), time.Now(), func(*engine.DueSchedule) *firn.Error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		result, err := l.Checker.Propose(t.Context(), fire)
		if n := len(result.Appended.Schedules); err != nil || n < 1 || n > 6 {
			t.Fatalf("a Fire has ended %d schedules: %v", n, err)
		}
		ended = append(ended, result.Appended.Schedules...)
	}
	for i, s := range ended {
		if isLast := i == holds-1; s.Key != fmt.Sprint("hold-", i) || (s.State == firn.ScheduleFailed) != isLast {
			t.Errorf("schedule %d is %s, %v", i, s.Key, s.State)
		}
	}
}

func TestFiringOnTrialMustKeepItsUniqueValues(t *testing.T) {
	l := newLeader(t, 0)
	l.want(l.start(book(1, 100), book(2, 100)), nil)
	fold, err := snapshot.Parse([]byte(`{fold: account, category: account, on: {}, unique: {large: select(. >= 100)}}`), firn.BinaryNumbers)
	if err != nil {
		t.Fatal(err)
	}
	l.invariants.Store(fold)
	l.store.Apply(l.item(firn.ScheduleAt("keeps", time.Unix(1, 0), book(1, 0)), firn.ScheduleAt("frees", time.Unix(2, 0), book(2, -1))))
	fire := func(trial *constraints.Trial) (int, error) {
		due, err := enginetest.Due(l.store.Engine(), time.Now(), func(*engine.DueSchedule) *firn.Error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		result, err := l.Checker.Propose(constraints.WithTrial(t.Context(), trial), due)
		return len(result.Appended.Schedules), err
	}
	trial := &constraints.Trial{Keys: map[string]bool{"keeps": true, "frees": true}}
	if fired, err := fire(trial); fired != 1 || err != nil {
		t.Errorf("%d have fired on trial: %v", fired, err)
	}
	for range 2000 { // it fails as soon as its own round begins, and must be answered only once
		if _, err := fire(trial); !errors.Is(err, constraints.ErrPickAgain) || trial.Failed() != "frees" {
			t.Fatalf("%q has failed its trial: %v", trial.Failed(), err)
		}
	}
	if fired, err := fire(new(constraints.Trial)); fired != 1 || err != nil {
		t.Errorf("%d have fired in their turn: %v", fired, err)
	}
}
