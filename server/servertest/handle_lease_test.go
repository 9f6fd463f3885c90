//go:build integration

package servertest_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// slowHandlers are the consumers of a group with a lease of one second and two events of one stream.
type slowHandlers struct {
	unordered bool
	consumers int
	options   client.HandleOptions
}

// run returns once the group has passed the events. slow handles the first; its context ends then.
func (s slowHandlers) run(t *testing.T, slow func(context.Context, firn.Delivery)) (runs int32, parked uint64, logged string) {
	db := newest(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial())
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	defer stop()
	if _, err := db.CreateGroup(ctx, firn.Group{Name: "g", All: true, Unordered: s.unordered, Lease: time.Second, MaxAttempts: 3}); err != nil {
		t.Fatal(err)
	}
	done, err := db.Append(ctx, firn.To("a", firn.None, firn.Draft{Type: "Slow"}, firn.Draft{Type: "Quick"}))
	if err != nil {
		t.Fatal(err)
	}
	log := new(servertest.Log)
	s.options.Logger = slog.New(slog.NewTextHandler(log, nil))
	var count atomic.Int32
	var consumers sync.WaitGroup
	for range s.consumers {
		consumers.Go(func() {
			err := client.Handle(ctx, db, "g", s.options, func(_ context.Context, d firn.Delivery) error {
				if d.Event.Type == "Slow" {
					count.Add(1)
					slow(ctx, d)
				}
				return nil
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	if parked, err = db.WaitGroup(ctx, "g", done.Position); err != nil {
		t.Error(err)
	}
	stop()
	consumers.Wait()
	return count.Load(), parked, log.String()
}

func TestSlowHandlerThatSucceedsIsNotParked(t *testing.T) {
	for _, s := range []slowHandlers{
		{false, 1, client.HandleOptions{}},
		{false, 1, client.HandleOptions{Parallel: 4, Batch: 2}},
		{false, 3, client.HandleOptions{Parallel: 4}},
		{true, 1, client.HandleOptions{}},
		{true, 1, client.HandleOptions{Batch: 2}},
		{true, 1, client.HandleOptions{Parallel: 4}},
	} {
		t.Run(fmt.Sprint(s), func(t *testing.T) {
			servertest.Virtual(t, func(t *testing.T) {
				runs, parked, log := s.run(t, func(context.Context, firn.Delivery) { time.Sleep(10500 * time.Millisecond) })
				if runs != 1 || parked != 0 {
					t.Errorf("%d parked after %d runs; log:\n%s", parked, runs, log)
				}
			})
		})
	}
}

func TestHandlerThatHangsLosesItsEvent(t *testing.T) {
	for _, c := range []struct {
		consumers int
		runs      int32
		parked    uint64
	}{{1, 1, 1}, {2, 2, 0}} {
		servertest.Virtual(t, func(t *testing.T) {
			runs, parked, log := slowHandlers{consumers: c.consumers}.run(t, func(ctx context.Context, d firn.Delivery) {
				if d.Attempt == 1 {
					<-ctx.Done()
				}
			})
			if runs != c.runs || parked != c.parked || !strings.Contains(log, "lease is not extended") {
				t.Errorf("%d consumers: %d parked after %d runs; log:\n%s", c.consumers, parked, runs, log)
			}
		})
	}
}
