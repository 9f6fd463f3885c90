package isolation

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

const (
	appendTimeout = 10 * time.Second // a client's default
	scheduleLead  = 20 * time.Millisecond
)

// A probe makes bolt's call number i.
type probe func(ctx context.Context, n *node, i int) error

// appendTo appends to the same stream each time.
func appendTo(prefix string) probe {
	return func(ctx context.Context, n *node, _ int) error { return appendCredit(ctx, n, streamName(prefix, 0)) }
}

// appendToNextWallet appends to a stream whose state the node has not loaded yet.
func appendToNextWallet(ctx context.Context, n *node, i int) error {
	return appendCredit(ctx, n, streamName("wallet-bolt", i))
}

func appendCredit(ctx context.Context, n *node, stream string) error {
	ctx, cancel := context.WithTimeout(ctx, appendTimeout)
	defer cancel()
	_, err := n.bolt.Append(ctx, firn.To(stream, firn.Any, credit))
	return err
}

// appendOverHTTP has 2 kB, because a node does not let the smallest bodies wait.
func appendOverHTTP(ctx context.Context, n *node, _ int) error {
	body := fmt.Appendf(nil, `{"events":[{"stream":"plain-bolt-0","type":"Credited","data":"%2000s"}]}`, "")
	_, err := n.post(ctx, "bolt", "/v1/append", firn.JSON, body)
	return err
}

func selectOne(ctx context.Context, n *node, _ int) error {
	_, err := n.bolt.SQL(ctx, firn.SQLQuery{SQL: "SELECT 1"})
	return err
}

// fireSchedule returns when the event of a schedule has arrived.
func fireSchedule(ctx context.Context, n *node, i int) error {
	stream, due := streamName("plain-bolt", i), time.Now().Add(scheduleLead)
	_, err := n.bolt.Append(ctx, firn.ScheduleAt(stream, due, firn.To(stream, firn.Any, credit)))
	if err == nil {
		err = awaitEvents(ctx, n.bolt, firn.Query{Stream: stream}, 1)
	}
	return err
}

func awaitEvents(ctx context.Context, db *client.Client, q firn.Query, count int) error {
	for m, err := range db.Subscribe(ctx, q) {
		if err != nil {
			return err
		}
		if m.Mark == nil {
			count--
		}
		if count == 0 {
			return nil
		}
	}
	return ctx.Err()
}
