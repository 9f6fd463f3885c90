package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// idlePerClient is how many idle subscriptions share a client. Over HTTP, each still has a connection.
const idlePerClient = 100

// idleClient connects to a node until the context ends.
type idleClient func(context.Context, *costNode) (idleSubscriber, error)

// idleSubscriber runs the subscription with a number, which selects nothing, until it fails.
type idleSubscriber func(i int, caughtUp func()) error

var errNotIdle = errors.New("it has ended, or got an event")

// appendsBeside measures appends over TCP beside idle subscriptions; with nil, beside none. The
// appends fail once a subscription has ended.
func appendsBeside(connect idleClient) func(context.Context, place) (*costServer, error) {
	return func(ctx context.Context, at place) (*costServer, error) {
		return startCostNode(ctx, at, func(ctx context.Context, n *costNode) (err error) {
			ctx, fail := context.WithCancelCause(ctx)
			send := appender(at, n.client.Append)
			n.call = func(calling context.Context) error {
				if err := send(calling); err != nil {
					fail(err)
				}
				return context.Cause(ctx)
			}
			var subscribe idleSubscriber
			for i := 0; connect != nil && i < at.idle && ctx.Err() == nil; i++ {
				if i%idlePerClient == 0 {
					if subscribe, err = connect(ctx, n); err != nil {
						return err
					}
				}
				catchingUp, caughtUp := context.WithCancel(ctx)
				go func(subscribe idleSubscriber) {
					fail(fmt.Errorf("idle subscription %d: %w", i, cmp.Or(subscribe(i, caughtUp), errNotIdle)))
				}(subscribe)
				<-catchingUp.Done()
			}
			return context.Cause(ctx)
		})
	}
}

func idleOverTCP(ctx context.Context, n *costNode) (idleSubscriber, error) {
	c, err := client.Dial(ctx, n.tcp, client.Options{Name: "idle"})
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { c.Close() })
	return func(i int, caughtUp func()) error {
		kinds := []firn.Query{{Stream: fmt.Sprint("order-", i)}, {Category: fmt.Sprint("idle", i)}, {Match: firn.Match{{Tags: []string{fmt.Sprint("idle:", i)}}}}}
		for m, err := range c.Subscribe(ctx, kinds[i%len(kinds)]) {
			if err != nil || m.Mark == nil {
				return err
			}
			caughtUp()
		}
		return nil
	}, nil
}

func idleOverHTTP(ctx context.Context, n *costNode) (idleSubscriber, error) {
	return func(i int, caughtUp func()) error {
		kinds := []string{"/streams/order-", "/categories/idle", "/all?tag=idle:"}
		body, err := n.request(ctx, http.MethodGet, fmt.Sprint(kinds[i%len(kinds)], i), "text/event-stream", "")
		if err != nil {
			return err
		}
		defer body.Close()
		lines := bufio.NewScanner(body)
		for lines.Scan() {
			if lines.Text() == "event: caught-up" {
				caughtUp()
			}
		}
		return lines.Err()
	}, nil
}

func idleOverKurrentDB(ctx context.Context, n *costNode) (idleSubscriber, error) {
	c, err := grpc.NewClient(n.kurrentDB, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { c.Close() })
	door := &kurrentDoor{streams: pb.NewStreamsClient(c)}
	return func(i int, caughtUp func()) error {
		kinds := []string{"order-", "$ce-idle", "$et-Idle"}
		from := &pb.StreamOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: fmt.Append(nil, kinds[i%len(kinds)], i)}, Start: &pb.Empty{}}
		for _, err := range door.read(ctx, &pb.ReadReq_Options{Stream: from, Subscription: &pb.Empty{}}, func() bool { caughtUp(); return true }) {
			return err
		}
		return nil
	}, nil
}
