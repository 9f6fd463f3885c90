// Command shipping is an example of a process manager: a consumer of a group
// that reacts to events by appending the next ones. So a process of several
// steps runs by itself, over streams that know nothing of each other.
//
// Run each command in a shell of its own. The page of examples/orders says how to place and pay an
// order. Any number of these programs share the work. The trace shows what an event has led to.
//
//	go run ./cmd/firn up
//	go run ./examples/orders
//	go run ./examples/shipping
//	go run ./cmd/firn trace ID
//
// When an order is paid, a shipment is created. What the warehouse reports
// about the shipment ends the order. A second group plays the warehouse. An order
// that is not paid within 14 days is cancelled by a schedule. To see that now:
//
//	go run ./cmd/firn schedule list
//	go run ./cmd/firn schedule move KEY --due now
//
// A delivery may come twice, if the program crashed before its answer was
// stored, or the answer was lost. So the ids of the appended events are derived
// from the id of the delivered event (firn.DeriveID), and the store answers the
// second append with the result of the first one.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

func main() {
	addr := flag.String("addr", "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402", "the store's nodes")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	db, err := client.Dial(ctx, *addr, client.Options{Name: "shipping"})
	if err != nil {
		log.Fatal(err)
	}
	defer db.Close()
	if err := run(ctx, db, logged); err != nil {
		log.Fatal(err)
	}
}

// store is what the handlers need: a *client.Client, or an embedded node.
type store interface {
	firn.Store
	firn.Groups
}

// handler handles one delivery. It may be called again with the same event.
type handler func(context.Context, firn.Delivery) error

// run handles the process and plays the warehouse until the context ends. Every
// handler is given to around first.
func run(ctx context.Context, db store, around func(group string, h handler) handler) error {
	parts := []struct {
		group  firn.Group
		handle handler
	}{
		{processGroup, (&process{db}).handle},
		{warehouseGroup, (&warehouse{db}).handle},
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, len(parts))
	for _, p := range parts {
		if _, err := db.CreateGroup(ctx, p.group); err != nil && !errors.Is(err, firn.ErrAlreadyExists) {
			return err
		}
	}
	for _, p := range parts {
		go func() {
			defer cancel() // one without the other is of no use
			o := client.HandleOptions{Parallel: 8, Strict: true, Logger: slog.Default()}
			ended <- client.Handle(ctx, db, p.group.Name, o, around(p.group.Name, p.handle))
		}()
	}
	var err error
	for range parts {
		err = errors.Join(err, <-ended)
	}
	return err
}

// logged is a handler that says what it handles.
func logged(group string, h handler) handler {
	return func(ctx context.Context, d firn.Delivery) error {
		err := h(ctx, d)
		fmt.Printf("%-9s %s %s, attempt %d: %s\n", group, d.Event.Stream, d.Event.Type, d.Attempt, outcome(err))
		return err
	}
}

func outcome(err error) string {
	if err != nil {
		return err.Error()
	}
	return "done"
}
