package client

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// A delivery that was taken ahead may wait long for its handler, and its event may be
// deleted or erased meanwhile. So the client asks the node before it starts one that has
// waited. One answer covers all deliveries of the consumer.

// trustedFor is how long a delivery may be started after the node has sent or confirmed it.
const trustedFor = 25 * time.Millisecond

// confirmation is the node's last answer to the question which deliveries are still due.
type confirmation struct {
	mu    sync.Mutex
	flow  *flow
	asked time.Time
	until time.Time           // when the answer becomes too old
	due   map[firn.Token]bool // nil: the node's release cannot tell
}

// stillDue reports whether a delivery that the client has had since a time may be started.
// If not, the delivery is answered. After an error, the caller must not start it either.
func (c *consumer) stillDue(ctx context.Context, token firn.Token, since time.Time) (bool, error) {
	if time.Since(since) < trustedFor {
		return true, nil
	}
	f := c.current()
	if f == nil || f.in.isOver() {
		return false, nil // the delivery ended with its connection
	}
	due, err := c.confirmed.has(ctx, c, f, token, since)
	if due || err != nil {
		return due, err
	}
	_, err = c.settle(ctx, f, []firn.Settlement{{Token: token, Outcome: firn.Skip}})
	return false, err
}

// embeddedConsumer is the consumer of a node in this process.
type embeddedConsumer interface {
	firn.Consumer
	StillDue() ([]firn.Token, error)
	Extend([]firn.Token) (void int, err error)
	Prefetch(count uint32, release []firn.Token)
}

// stillDueEmbedded is like [consumer.stillDue].
func stillDueEmbedded(ctx context.Context, c embeddedConsumer, token firn.Token, since time.Time) (bool, error) {
	if time.Since(since) < trustedFor {
		return true, nil
	}
	due, err := c.StillDue()
	if err != nil || slices.Contains(due, token) {
		return err == nil, err
	}
	if err := c.Settle(ctx, firn.Settlement{Token: token, Outcome: firn.Skip}); !errors.Is(err, firn.ErrStale) {
		return false, err
	}
	return false, nil
}

// has reports whether the node has confirmed a delivery that the client has had since a time.
func (k *confirmation) has(ctx context.Context, c *consumer, f *flow, token firn.Token, since time.Time) (bool, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if asked := time.Now(); k.flow != f || k.asked.Before(since) || asked.After(k.until) {
		answer, err := c.exchange(ctx, f, &wire.Settle{Consume: f.id, AsksDue: true})
		if answer == nil || err != nil {
			return false, err
		}
		k.flow, k.asked, k.due = f, asked, nil
		k.until = time.Now().Add(max(trustedFor, time.Since(asked))) // a distant node is asked less often
		if still, ok := answer.(*wire.StillDue); ok {
			k.due = make(map[firn.Token]bool, len(still.Tokens))
			for _, t := range still.Tokens {
				k.due[t] = true
			}
		}
	}
	return k.due == nil || k.due[token], nil
}
