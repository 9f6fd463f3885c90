//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestSlowHandlerThatSucceedsIsNotParked(t *testing.T) {
	for _, c := range []struct {
		unordered bool
		options   client.HandleOptions
	}{{false, client.HandleOptions{}}, {false, client.HandleOptions{Parallel: 4, Batch: 2}}, {true, client.HandleOptions{}}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			servertest.Virtual(t, func(t *testing.T) {
				db := newest(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial())
				ctx, stop := context.WithTimeout(t.Context(), time.Minute)
				defer stop()
				if _, err := db.CreateGroup(ctx, firn.Group{Name: "g", All: true, Unordered: c.unordered, Lease: time.Second, MaxAttempts: 3}); err != nil {
					t.Fatal(err)
				}
				done, err := db.Append(ctx, firn.To("a", firn.None, firn.Draft{Type: "Slow"}, firn.Draft{Type: "Quick"}))
				if err != nil {
					t.Fatal(err)
				}
				log, ended := new(servertest.Log), make(chan error)
				c.options.Logger = slog.New(slog.NewTextHandler(log, nil))
				var runs atomic.Int32
				go func() {
					ended <- client.Handle(ctx, db, "g", c.options, func(_ context.Context, d firn.Delivery) error {
						if runs.Add(1); d.Event.Type == "Slow" {
							time.Sleep(10500 * time.Millisecond)
						}
						return nil
					})
				}()
				parked, err := db.WaitGroup(ctx, "g", done.Position)
				stop()
				if err := <-ended; err != nil {
					t.Error(err)
				}
				if err != nil || parked != 0 || runs.Load() != 2 || !strings.Contains(log.String(), "succeeded after its time was up") {
					t.Errorf("%d parked after %d runs, %v; log:\n%s", parked, runs.Load(), err, log)
				}
			})
		})
	}
}

func TestLateSuccessDoesNotCoverAFailureAfterARewind(t *testing.T) {
	servertest.Virtual(t, func(t *testing.T) {
		db := newest(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial())
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		if _, err := db.CreateGroup(ctx, firn.Group{Name: "g", All: true, Lease: time.Second}); err != nil {
			t.Fatal(err)
		}
		done, err := db.Append(ctx, firn.To("a", firn.None, firn.Draft{Type: "Slow"}))
		if err != nil {
			t.Fatal(err)
		}
		var runs atomic.Int32
		ended := make(chan error)
		go func() {
			ended <- client.Handle(ctx, db, "g", client.HandleOptions{Logger: slog.New(slog.DiscardHandler)}, func(context.Context, firn.Delivery) error {
				switch runs.Add(1) {
				case 1:
					time.Sleep(1500 * time.Millisecond)
				case 2:
					return errors.New("the table is locked")
				}
				return nil
			})
		}()
		if _, err = db.WaitGroup(ctx, "g", done.Position); err == nil {
			_, err = db.Rewind(ctx, "g", firn.StartPoint(), false)
		}
		if err == nil {
			_, err = db.WaitGroup(ctx, "g", done.Position)
		}
		stop()
		if err := errors.Join(err, <-ended); err != nil || runs.Load() != 3 {
			t.Errorf("%d runs, want 3: %v", runs.Load(), err)
		}
	})
}
