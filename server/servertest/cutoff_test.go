//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"iter"
	"net/http"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// Subscriptions outlast a failover, and end on a node without a leader, unless they are local.
func TestCutOffNodeEndsSubscriptions(t *testing.T) {
	t.Parallel()
	kurrent := []string{servertest.FreeAddress(t), servertest.FreeAddress(t), servertest.FreeAddress(t)}
	c := servertest.StartInMemory(t, 3, func(i int, c *server.Config) { c.Listen.KurrentDB = kurrent[i] })
	leader := c.AwaitLeader()
	stays, other := (leader+1)%3, (leader+2)%3
	conn, err := grpc.NewClient("passthrough:///"+kurrent[stays], grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	node := c.Node(stays)
	through := func(door crossingDoor) func(context.Context, func()) error {
		return func(ctx context.Context, got func()) error {
			return door.subscribe(ctx, eventSelection{stream: "a-1"}, doorCheckpoint{}, func(e givenEvent) bool {
				if !e.caughtUp {
					got()
				}
				return true
			})
		}
	}
	inProcess := func(c firn.Consistency) func(context.Context, func()) error {
		return func(ctx context.Context, got func()) error {
			return untilError(node.Store().Subscribe(ctx, firn.Query{Stream: "a-1", Consistency: c}), func(m firn.Message) {
				if m.Mark == nil {
					got()
				}
			})
		}
	}
	subscriptions := map[string]func(ctx context.Context, got func()) error{
		"HTTP":       through(httpDoor{&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}, "http://" + c.HTTP(stays), ""}),
		"KurrentDB":  through(kurrentDoor{conn, ""}),
		"in process": inProcess(firn.Consistency{}),
		"local":      inProcess(firn.Consistency{Local: true}),
		"SQL": func(ctx context.Context, got func()) error {
			return untilError(node.Views().WatchSQL(ctx, firn.SQLQuery{SQL: "SELECT count(*) FROM events WHERE stream = 'a-1'"}), func(firn.SQLResult) { got() })
		},
	}
	db := c.Dial()
	appendOne := func() {
		if _, err := db.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	appendOne()
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	got, ended := map[string]chan struct{}{}, map[string]chan error{}
	for name, subscribe := range subscriptions {
		events, end := make(chan struct{}, 2), make(chan error, 1)
		got[name], ended[name] = events, end
		running.Go(func() { end <- subscribe(ctx, func() { events <- struct{}{} }) })
	}
	allGetOne := func(when string) {
		for name := range subscriptions {
			select {
			case <-got[name]:
			case err := <-ended[name]:
				t.Fatalf("%s, %s: %v", when, name, err)
			}
		}
	}
	allGetOne("at first")
	c.Stop(leader)
	appendOne()
	allGetOne("after a failover")

	c.Stop(other)
	for name, subscribe := range subscriptions {
		if name == "local" {
			continue
		}
		if err := <-ended[name]; !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("%s has ended with: %v", name, err)
		}
		if err := subscribe(ctx, func() {}); !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("%s, again: %v", name, err)
		}
	}
	if len(ended["local"]) > 0 {
		t.Errorf("the local subscription has ended: %v", <-ended["local"])
	}
}

func untilError[T any](all iter.Seq2[T, error], see func(T)) error {
	for one, err := range all {
		if err != nil {
			return err
		}
		see(one)
	}
	return nil
}
