//go:build integration

package group_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

// A consumer whose machine is off stays connected, and asks for deliveries.
func TestSilentConsumerYields(t *testing.T) {
	t.Parallel()
	for _, strategy := range []firn.Strategy{firn.Balanced, firn.InTurn, firn.ToSingle, firn.PinnedByStream} {
		t.Run(fmt.Sprint(strategy), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, firn.Group{Name: "g", All: true, Strategy: strategy, Unordered: strategy != firn.Balanced, Lease: time.Second})
				silent, healthy := w.join(9), w.join(9)
				w.append("a", 1)
				late := w.wantPositions(silent, "[2]")
				time.Sleep(time.Second)
				for _, want := range []string{"[2]", "[3]"} {
					if want == "[3]" {
						w.append("a", 1)
					}
					w.wantPositions(silent, "[]")
					w.settle(healthy, firn.Ack, w.wantPositions(healthy, want)...)
				}

				// Even a late answer shows that it is back.
				silent.Answer([]firn.Settlement{{Token: late[0].Token, Outcome: firn.Ack}})
				w.append("b", 1)
				w.wantPositions(silent, "[4]")
			})
		})
	}
}

func TestSilentConsumerIsNotIdleForGood(t *testing.T) {
	t.Parallel()
	for name, then := range map[string]func(closeOther func() error){
		"the other leaves": func(closeOther func() error) { _ = closeOther() },
		"time passes":      func(func() error) { time.Sleep(3 * time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, firn.Group{Name: "g", All: true, Lease: time.Second})
				silent, other := w.join(9), w.join(9)
				w.append("a", 1)
				w.wantPositions(silent, "[2]")
				time.Sleep(time.Second)
				w.wantPositions(silent, "[]")
				then(other.Close)
				w.wantPositions(silent, "[2]")
			})
		})
	}
}
