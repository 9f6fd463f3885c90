//go:build integration

package tcp_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/tcp"
)

// withBacklog returns a store whose group g has an event in each of so many streams.
func withBacklog(t *testing.T, streams int) *client.Client {
	t.Helper()
	_, db := withGroup(t, tcp.Options{}, firn.Group{Lease: time.Hour})
	writes := make([]firn.Write, streams)
	for i := range writes {
		writes[i] = firn.To(fmt.Sprint("s-", i), firn.None, firn.Draft{Type: "T"})
	}
	if _, err := db.Append(t.Context(), writes...); err != nil {
		t.Fatal(err)
	}
	return db
}

// inFlight returns the streams whose events a consumer holds.
func inFlight(t *testing.T, db *client.Client) (streams []string) {
	unsettled, err := db.Unsettled(t.Context(), "g")
	if err != nil {
		t.Error(err)
	}
	for _, e := range unsettled.Events {
		if e.InFlight {
			streams = append(streams, e.Stream)
		}
	}
	return streams
}

// A fast handler gets events ahead. When it then blocks, they go back to the group, and that is no attempt.
func TestSlowHandlerHoardsNothing(t *testing.T) {
	t.Parallel()
	db := withBacklog(t, 2000)
	blocked, proceed, ended := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	go func() {
		calls, prefetched := 0, false
		ended <- handled(t, db, client.HandleOptions{}, func(_ context.Context, d firn.Delivery) error {
			if d.Attempt != 1 {
				t.Errorf("%s comes as attempt %d", d.Event.Stream, d.Attempt)
			}
			if calls++; !prefetched && calls%50 == 0 {
				if prefetched = len(inFlight(t, db)) > 2; prefetched {
					close(blocked)
					<-proceed
				}
			}
			return nil
		})
	}()
	select {
	case <-blocked:
	case err := <-ended:
		t.Fatalf("nothing was prefetched: %v", err)
	}
	testenv.Await(t, "the release of the buffer", func() bool { return len(inFlight(t, db)) == 1 })
	close(proceed)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestHandlerErasesABufferedEvent(t *testing.T) {
	t.Parallel()
	db := withBacklog(t, 2000)
	seen, erased := map[string]bool{}, ""
	err := handled(t, db, client.HandleOptions{}, func(ctx context.Context, d firn.Delivery) error {
		if d.Event.Stream == erased {
			t.Errorf("%s is handled after its erasure", erased)
		}
		if seen[d.Event.Stream] = true; erased != "" || len(seen)%50 != 0 {
			return nil
		}
		for _, stream := range inFlight(t, db) {
			if !seen[stream] {
				erased = stream
				_, err := db.Erase(ctx, firn.EraseRequest{Stream: stream})
				return err
			}
		}
		return nil
	})
	if err != nil || erased == "" || len(seen) != 1999 {
		t.Errorf("%d events were handled, and %q was erased: %v", len(seen), erased, err)
	}
}

func TestStoppedHandlerReturnsItsBuffer(t *testing.T) {
	t.Parallel()
	const streams, before = 300, 100
	db := withBacklog(t, streams)
	enough, seen := errors.New("enough"), map[string]bool{}
	err := client.Handle(t.Context(), db, "g", client.HandleOptions{}, func(_ context.Context, d firn.Delivery) error {
		if len(seen) == before {
			return client.Stop(enough)
		}
		seen[d.Event.Stream] = true
		return nil
	})
	if !errors.Is(err, enough) {
		t.Fatal(err)
	}
	for _, d := range deliveries(t, consume(t, db, 0), streams-before) {
		if seen[d.Event.Stream] || d.Attempt != 1 {
			t.Errorf("%s comes as attempt %d; it was handled: %t", d.Event.Stream, d.Attempt, seen[d.Event.Stream])
		}
	}
}

func TestBatchOfOneKeepsPositionOrder(t *testing.T) {
	t.Parallel()
	_, db := withGroup(t, tcp.Options{}, firn.Group{})
	for i := range 20 {
		appendTo(t, db, fmt.Sprint("s-", i), fmt.Sprint("s-", i))
	}
	var last firn.Position
	err := handled(t, db, client.HandleOptions{Batch: 1}, func(_ context.Context, d firn.Delivery) error {
		if d.Event.Position < last {
			t.Errorf("position %d comes after %d", d.Event.Position, last)
		}
		last = d.Event.Position
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
