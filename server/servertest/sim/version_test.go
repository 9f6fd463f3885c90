//go:build integration

package sim

import (
	"context"
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
)

// A node that has not caught up does not know the cluster's version. A final refusal from it
// would tell a client who retries that an append was not stored, although it may be.
func TestLaggingNodeLeavesVersionOpen(t *testing.T) {
	InBubble(t, func(t *testing.T) {
		c := newCluster(1, Options{Nodes: 3})
		defer c.stop()
		alone := c.nodes()[0]
		if err := alone.start(); err != nil {
			t.Fatal(err)
		}
		err := alone.call(t.Context(), func(ctx context.Context, db server.Store) error {
			_, err := db.Append(ctx, firn.To("a-1", firn.Any, firn.Draft{Type: "T", Tags: []string{"x"}}))
			return err
		})
		if !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("got %v, want an error that allows a retry", err)
		}
	})
}
