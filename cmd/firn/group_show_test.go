//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

func TestGroupShowListsUnsettledEvents(t *testing.T) {
	t.Parallel()
	ctx, o := t.Context(), startNodes(t, 1)
	db, err := client.Dial(ctx, o.addr, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	o.want(exitDone, "", "group", "create", "mail", "--category", "order", "--lease", "10m")
	for i := range 5 {
		o.want(exitDone, "", "append", fmt.Sprint("order-", i), "--type", "Paid")
	}
	consumer, err := db.Consume(ctx, "mail", 10)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = consumer.Close() })
	pauses, deliveries := map[string]time.Duration{"order-1": time.Millisecond, "order-2": time.Hour, "order-3": time.Hour, "order-4": time.Hour}, 0
	for d, err := range consumer.Deliveries(ctx) {
		if pause := pauses[d.Event.Stream]; err == nil && pause > 0 && d.Attempt == 1 {
			err = consumer.Settle(ctx, firn.Settlement{Token: d.Token, Outcome: firn.RetryLater, Delay: pause, Reason: "no mail for " + d.Event.Stream})
		}
		if err != nil {
			t.Fatal(err)
		}
		if deliveries++; deliveries < 6 {
			continue
		}
		o.want(exitDone, "retry in", "group", "show", "mail", "-o", "table")
		wantUnsettled(t, o, "in_flight order-0 Paid 0 ", "in_flight order-1 Paid 1 no mail for order-1",
			"retrying order-2 Paid 1 no mail for order-2", "retrying order-3 Paid 1 no mail for order-3", "retrying order-4 Paid 1 no mail for order-4")

		o.want(exitDone, "", "erase", "--stream", "order-2", "--yes")
		o.want(exitDone, "", "truncate", "order-3", "--before", "1", "--yes")
		if r := o.run("", "group", "show", "mail"); regexp.MustCompile(`no mail for order-[23]`).MatchString(r.out) {
			t.Errorf("an error may quote an event that is gone: %s", r.out)
		}
		break
	}
}

func TestGroupShowNamesThePace(t *testing.T) {
	t.Parallel()
	ctx, o := t.Context(), startNodes(t, 1)
	db, err := client.Dial(ctx, o.addr, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	for i := range 3 {
		o.want(exitDone, "", "append", fmt.Sprint("order-", i), "--type", "Paid")
	}
	o.want(exitDone, "", "group", "create", "mail", "--category", "order", "--rate", "1/h")
	consumer, err := db.Consume(ctx, "mail", 10)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = consumer.Close() })
	for _, err := range consumer.Deliveries(ctx) {
		if err != nil {
			t.Fatal(err)
		}
		o.want(exitDone, "events wait for their turn, because the group delivers at most 1/h", "group", "show", "mail")
		break
	}
}

func wantUnsettled(t *testing.T, o *overTCP, want ...string) {
	t.Helper()
	var shown struct{ Unsettled []jsonapi.UnsettledEvent }
	if err := json.Unmarshal([]byte(o.run("", "group", "show", "mail").out), &shown); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range shown.Unsettled {
		got = append(got, fmt.Sprintf("%s %s %s %d %s", e.State, e.Stream, e.Type, e.Failures, e.LastError))
		if e.AgeSeconds < e.HeldSeconds || e.ID.IsZero() || e.Due.IsZero() {
			t.Errorf("%+v", e)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
