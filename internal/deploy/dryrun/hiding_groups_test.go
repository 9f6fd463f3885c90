//go:build integration

package dryrun

import (
	"context"
	"iter"
	"testing"

	"github.com/firndb/firn"
)

// readsOnly is a [HidingStore] that can only be read.
type readsOnly struct {
	HidingStore
	events memory
}

func (s readsOnly) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return s.events.Read(ctx, q)
}

func TestEventParkedUnderAnEarlierFilterIsUnhandled(t *testing.T) {
	c := &hidingComparison{db: readsOnly{events: hundredEvents(t)}}
	info := &firn.GroupInfo{Group: firn.Group{Category: "a", Types: []string{"Other"}}, Passed: 100}
	n, err := c.unhandledIn(t.Context(), HiddenEvents{Stream: "a-1", Before: 5}, info, []firn.Position{3}, 0)
	if n != 1 || err != nil {
		t.Errorf("%d events are unhandled, want the parked one; %v", n, err)
	}
}
