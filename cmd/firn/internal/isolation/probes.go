package isolation

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

const (
	appendTimeout = 10 * time.Second // a client's default
	scheduleLead  = 20 * time.Millisecond
)

// A probe makes bolt's call number i, and returns how long it waited, also if the call failed.
type probe func(ctx context.Context, n *node, i int) (time.Duration, error)

// appendTo appends to the same stream each time.
func appendTo(prefix string) probe {
	return func(ctx context.Context, n *node, _ int) (time.Duration, error) {
		return timeAppend(ctx, n, streamName(prefix, 0))
	}
}

// appendToNextWallet appends to a stream whose state the node has not loaded yet.
func appendToNextWallet(ctx context.Context, n *node, i int) (time.Duration, error) {
	return timeAppend(ctx, n, streamName("wallet-bolt", i))
}

func timeAppend(ctx context.Context, n *node, stream string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, appendTimeout)
	defer cancel()
	began := time.Now()
	_, err := n.bolt.Append(ctx, firn.To(stream, firn.Any, credit))
	return time.Since(began), err
}

func selectOne(ctx context.Context, n *node, _ int) (time.Duration, error) {
	began := time.Now()
	_, err := n.bolt.SQL(ctx, firn.SQLQuery{SQL: "SELECT 1"})
	return time.Since(began), err
}

// fireSchedule returns how long after its due time a schedule's event arrives.
func fireSchedule(ctx context.Context, n *node, i int) (time.Duration, error) {
	stream, due := streamName("plain-bolt", i), time.Now().Add(scheduleLead)
	_, err := n.bolt.Append(ctx, firn.ScheduleAt(stream, due, firn.To(stream, firn.Any, credit)))
	if err == nil {
		err = awaitEvents(ctx, n.bolt, firn.Query{Stream: stream}, 1)
	}
	return max(0, time.Since(due)), err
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
