//go:build integration

package group_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

func TestNotNowSpendsNoAttempt(t *testing.T) {
	t.Parallel()
	for _, unordered := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: unordered, MaxAttempts: 1})
			events := w.appendTypes("a", "T")
			u := w.join(0)
			for range 3 {
				w.handle(u, firn.NotNow, "a@2#1")
				w.expectStates(events, "retrying")
				all, err := w.c.Unsettled(t.Context())
				if err != nil || len(all.Events) != 1 || all.Events[0].Failures != 0 || all.Events[0].LastError != "because" {
					t.Fatalf("%+v, %v", all, err)
				}
				u = w.changeLeader()
				expect(t, w.next(u, 1), "")
				time.Sleep(time.Second)
			}
			w.handle(u, firn.RetryLater, "a@2#1")
			w.expectStates(events, "parked")
		})
	}
}

func TestNotNowKeepsTheOrderAndEarlierFailures(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, RetryMax: time.Second})
		events := w.appendTypes("a", "T", "T")
		u := w.join(0)
		w.handle(u, firn.NotNow, "a@2#1")
		w.expectStates(events, "retrying waiting")
		for _, step := range []struct {
			outcome firn.Outcome
			want    string
		}{{firn.RetryLater, "a@2#1"}, {firn.NotNow, "a@2#2"}, {firn.Ack, "a@2#2 a@3#1"}} {
			time.Sleep(time.Second)
			w.handle(u, step.outcome, step.want)
		}
	})
}
