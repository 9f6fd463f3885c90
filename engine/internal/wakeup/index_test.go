package wakeup

import (
	"testing"

	"github.com/firndb/firn/engine/internal/match"
)

func TestRemovedWaitersLeaveNothing(t *testing.T) {
	tagged := Filter{Stream: Pattern{Text: "order-"}, Tags: []string{"a", "b", "c", "d", "e"}}
	interest := Interest{
		Filters:     []Filter{{}, tagged, tagged, {Stream: Pattern{"order-1", true}, Type: Pattern{Text: "P"}}},
		Derivations: []*match.Derivation{{}},
	}
	var x Index
	waiters := []*Waiter{{}, {}}
	for _, w := range waiters {
		x.Arm(w, 0, func() Interest { return interest })
	}
	for _, w := range waiters {
		if len(x.root.exact) != 1 || len(x.root.prefixed) != 2 || len(x.derivations) != 1 {
			t.Fatalf("a waiter has lost its filters: %+v", &x)
		}
		x.Remove(w)
		x.Remove(w)
	}
	if len(x.root.exact)+len(x.root.prefixed)+len(x.derivations)+len(x.waiters) > 0 || x.armed != 0 {
		t.Errorf("the index is not empty: %+v", &x)
	}
}
