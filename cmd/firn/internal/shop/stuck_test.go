//go:build integration

package shop

import (
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// The console's browser test covers the other order, in which the request comes first.
func TestStuckOrderIsRefundedIfItsTimeoutComesFirst(t *testing.T) {
	t.Parallel()
	v, ctx := visitor{t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial()}, t.Context()
	v.must(nil, Fill(ctx, v.db, time.Now()))
	l := &live{db: v.db}
	stuck, err := l.read(ctx, stuckOrder)
	v.must(nil, err)
	request, timeout := &stuck[2], &stuck[3]
	for _, delivered := range []*firn.Event{timeout, request, timeout} {
		v.must(nil, l.shipOrRefund(ctx, delivered))
	}
	events, err := l.read(ctx, stuckOrder)
	v.must(nil, err)
	if added := events[len(stuck):]; len(added) != 1 || added[0].Type != "OrderRefunded" {
		t.Errorf("the shop has appended %v; want one refund", added)
	}
}
