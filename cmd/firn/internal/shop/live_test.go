//go:build integration

package shop

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// visitor is a test that looks at a live shop, and meddles with it.
type visitor struct {
	*testing.T
	db *client.Client
}

func (v visitor) must(_ any, err error) {
	v.Helper()
	if err != nil {
		v.Fatal(err)
	}
}

// open runs the shop fifty times as fast. wait returns why it has ended.
func (v visitor) open() (stop context.CancelFunc, wait func() error) {
	ctx, stop := context.WithCancel(v.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- (&live{db: v.db, log: slog.New(slog.NewTextHandler(v.Output(), nil)), speed: 50}).run(ctx)
	}()
	wait = sync.OnceValue(func() error { return <-ended })
	v.Cleanup(func() { _ = wait() }) // the test has looked at the error
	return stop, wait
}

func (v visitor) head() firn.Position {
	head, _, err := v.db.Head(v.Context(), firn.Consistency{})
	v.must(nil, err)
	return head
}

func (v visitor) eventsAfter(p firn.Position) (events []firn.Event) {
	for e, err := range v.db.Read(v.Context(), firn.Query{All: true, From: firn.PositionPoint(p + 1)}) {
		v.must(nil, err)
		events = append(events, e)
	}
	return events
}

// awaitNew waits until events of these types have come after a position.
func (v visitor) awaitNew(after firn.Position, types ...string) {
	v.Helper()
	testenv.Await(v.T, fmt.Sprint("new events of the types ", types), func() bool {
		for _, e := range v.eventsAfter(after) {
			types = slices.DeleteFunc(types, func(typ string) bool { return typ == e.Type })
			after = e.Position
		}
		return len(types) == 0
	})
}

func TestLiveShop(t *testing.T) {
	t.Parallel()
	cluster := servertest.StartInMemory(t, 3, func(int, *server.Config) {})
	v, ctx := visitor{t, cluster.Dial()}, t.Context()
	v.must(nil, Fill(ctx, v.db, time.Now()))
	filled := v.head()
	stop, wait := v.open()
	v.awaitNew(filled, "CustomerRegistered", "OrderPaid", "OrderDelivered", "PaymentOverdue", "OrderCancelled")
	v.must(v.db.WaitGroup(ctx, group, filled+20))
	stop()
	v.must(nil, wait())

	t.Log("While it is closed, a visitor removes its newest order, takes a later number, and erases customers.")
	last, err := (&live{db: v.db}).findLastOrder(ctx)
	v.must(nil, err)
	v.must(v.db.Change(ctx, orderStream(last), firn.Any, firn.Delete{}))
	v.must(v.db.Append(ctx, firn.To(orderStream(last+4), firn.None, firn.Draft{Type: "Noted"})))
	v.must(v.db.Erase(ctx, firn.EraseRequest{Subject: customerTag(customers + 1)}))
	v.must(v.db.Erase(ctx, firn.EraseRequest{Stream: customerStream(1)}))
	v.must(v.db.PauseGroup(ctx, group))
	meddled := v.head()
	_, wait = v.open()
	v.awaitNew(meddled, "OrderPlaced", "OrderShipped")

	t.Log("It outlasts its leader.")
	stopped := cluster.AwaitLeader()
	cluster.Stop(stopped)
	v.awaitNew(v.head(), "OrderPlaced", "CustomerRegistered")
	v.must(v.db.ResumeGroup(ctx, group))
	v.must(v.db.WaitGroup(ctx, group, meddled))
	for _, e := range v.eventsAfter(meddled) {
		removed := e.Stream == orderStream(last) || e.Stream == orderStream(last+4) || e.Stream == customerStream(1)
		erased := slices.Contains(e.Tags, customerTag(1)) || slices.Contains(e.Tags, customerTag(customers+1))
		if removed || erased && e.Revision == 0 {
			t.Errorf("%s has a new event %s %s", e.Stream, e.Type, e.Data)
		}
	}
	twice, err := v.db.SQL(ctx, firn.SQLQuery{SQL: "SELECT stream, type FROM events GROUP BY 1, 2 HAVING count(*) > 1"})
	if err != nil || len(twice.Rows) > 0 {
		t.Errorf("these came twice: %v, %v", twice.Rows, err)
	}

	t.Log("It ends when the store gets users.")
	cluster.Run(stopped) // the first user needs every member
	cluster.AwaitReady()
	admin := firn.UserChange{Role: firn.RoleAdmin, Token: new(firn.TokenHash(firn.NewToken()))}
	v.must(v.db.Define(ctx, firn.UserDefinition, "boss", admin.Source(), firn.None))
	if err := wait(); !errors.Is(err, firn.ErrUnauthenticated) {
		t.Errorf("it has ended with %v", err)
	}
}

func TestNoNameContainsAnother(t *testing.T) {
	var names []string
	for n := range customersMax {
		names = append(names, customerName(n+1))
	}
	slices.Sort(names) // all begin with a business, so only a prefix can be contained
	for i := 1; i < len(names); i++ {
		if strings.HasPrefix(names[i], names[i-1]) {
			t.Errorf("%q contains %q", names[i], names[i-1])
		}
	}
}

func TestOnlyFirstAttemptsFail(t *testing.T) {
	outcomes := map[firn.Outcome]int{}
	for p := range firn.Position(1000) {
		event := firn.Event{Position: p}
		first, _ := handle(&firn.Delivery{Event: event, Attempt: 1})
		outcomes[first.Outcome]++
		for _, again := range []firn.Delivery{{Event: event, Attempt: 2}, {Event: event, Attempt: 1, Replay: true}} {
			if answer, _ := handle(&again); answer.Outcome != firn.Ack {
				t.Fatalf("%+v is answered with %+v", again, answer)
			}
		}
	}
	if outcomes[firn.Park] == 0 || outcomes[firn.RetryLater] == 0 || outcomes[firn.Ack] < 900 {
		t.Errorf("%v", outcomes)
	}
}
