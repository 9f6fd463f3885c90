//go:build integration

package servertest_test

import (
	"context"
	"crypto/tls"
	"errors"
	"iter"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// TestFollowersOutlastAnOutage stops the only node for longer than the clients' timeout.
func TestFollowersOutlastAnOutage(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	var outages atomic.Int32
	patient := client.Options{Timeout: time.Second, Outage: func(err error) bool { outages.Add(1); return true }}
	db := servertest.Dial(t, cluster.Address(0), patient)
	setup := cluster.Dial() // the short timeout is only for the calls that outlast it
	if _, err := setup.CreateGroup(ctx, firn.Group{Name: "g", Category: "a"}); err != nil {
		t.Fatal(err)
	}
	next, stop := iter.Pull2(db.Subscribe(ctx, firn.Query{Category: "a"}))
	defer stop()
	if m, err, _ := next(); err != nil || m.Mark == nil {
		t.Fatalf("the subscription begins with %+v, %v", m, err)
	}
	consumer, err := db.Consume(ctx, "g", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	consumed, waited := make(chan error, 1), make(chan error, 1)
	go func() {
		for d, err := range consumer.Deliveries(ctx) {
			if err == nil {
				err = consumer.Settle(ctx, firn.Settlement{Token: d.Token, Outcome: firn.Ack})
			}
			consumed <- err
			return
		}
	}()
	head, _, err := setup.Head(ctx, firn.Consistency{})
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		_, err := db.WaitGroup(ctx, "g", head+1)
		waited <- err
	}()
	type pulled struct {
		m   firn.Message
		err error
	}
	followed := make(chan pulled, 1)
	go func() {
		m, err, _ := next()
		for err == nil && m.Mark != nil { // it may have caught up before the append
			m, err, _ = next()
		}
		followed <- pulled{m, err}
	}()

	cluster.Stop(0)
	for outages.Load() < 9 && ctx.Err() == nil { // three calls, several times each
		time.Sleep(10 * time.Millisecond)
	}
	cluster.Run(0)
	cluster.AwaitReady()
	appendAll(t, cluster.Dial(), "a-1", firn.Draft{Type: "T"})
	if got := <-followed; got.err != nil || got.m.Event.Stream != "a-1" {
		t.Errorf("the subscription goes on with %+v, %v", got.m, got.err)
	}
	if err := <-consumed; err != nil {
		t.Errorf("the consumer: %v", err)
	}
	if err := <-waited; err != nil {
		t.Errorf("waiting for the group: %v", err)
	}
}

// TestDialWaitsForTheCluster starts the only node once the client has found none.
func TestDialWaitsForTheCluster(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	cluster.Stop(0)
	outages := 0
	patient := client.Options{Outage: func(err error) bool {
		if outages++; outages == 1 {
			cluster.Run(0)
		}
		return true
	}}
	db, err := client.Dial(t.Context(), cluster.Address(0), patient)
	if err != nil || outages == 0 {
		t.Fatalf("after %d calls of Outage: %v", outages, err)
	}
	defer db.Close()

	outages = 0
	patient.Outage = func(err error) bool { outages++; return false }
	patient.TLS = new(tls.Config)
	if _, err := client.Dial(t.Context(), cluster.Address(0), patient); !errors.Is(err, firn.ErrInvalid) || outages > 0 {
		t.Errorf("TLS with a node that has none: %v, after %d calls of Outage", err, outages)
	}
}
