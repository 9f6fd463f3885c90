//go:build integration

package console_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/console"
)

// stick gives the stream GROUP-0 a parked event, a timeout that waits for it, and a pending schedule.
func (u user) stick(group string) (address string) {
	stream := group + "-0"
	u.park(group, 1)
	u.append(stream, firn.Draft{Type: "TimedOut", CorrelationID: stream})
	u.must(u.db.Append(u.Context(), firn.ScheduleIn(stream+"/refund", 90*time.Minute,
		firn.To(stream, firn.Any, firn.Draft{Type: "Refunded", CorrelationID: stream}))))
	return "stream?name=" + stream
}

// acknowledge consumes the next events of a group, which must have these types.
func (u user) acknowledge(group string, types ...string) {
	u.Helper()
	consumer, err := u.db.Consume(u.Context(), group, 1)
	u.must(nil, err)
	defer consumer.Close()
	for d, err := range consumer.Deliveries(u.Context()) {
		u.must(nil, err)
		if d.Event.Type != types[0] {
			u.Fatalf("%s is delivered; want %s", d.Event.Type, types[0])
		}
		u.must(nil, consumer.Settle(u.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Ack}))
		if types = types[1:]; len(types) == 0 {
			return
		}
	}
}

func testOutstanding(u user) {
	address := u.stick("payout")
	u.get("search?q=payout-0").leadsTo("stream?ambiguous=1&name=payout-0")
	u.get(address + "&ambiguous=1").follow("Other search results").has("The events with this correlation id")
	stream := u.get(address).has("Noted parked <b>declined</b>", "TimedOut waiting Waits for Noted (revision 0)", "Refunded, due in 1 hour")
	stream.follow("Event table").has("payout: parked", "payout: waiting")
	stream.follow("Correlation").has("payout: waiting", "Refunded, due in 1 hour")
	stream.follow("Noted").has("<b>declined</b>", "payout-0/refund", "Replay…")
	testenv.Await(u.T, "a waiting event", func() bool {
		info, err := u.db.GroupInfo(u.Context(), "payout")
		return err == nil && info.WaitingEvents == 1
	})
	u.get("group?name=payout").has("Waiting1").lacks("Nothing left to deliver")

	reader := u.addUser("payout-reader", firn.UserChange{Role: firn.RoleRead})
	reader.get(address).has("<b>declined</b>").lacks("Replay…").lacks("Deliver now…")
	reader.get(stream.link("Deliver now…")).is(http.StatusForbidden)

	stream.follow("Deliver now…").has("1 waiting", "out of order").submit().has("Queued 1 event", "State after TimedOut")
	u.acknowledge("payout", "TimedOut")
	stream.follow("Replay…").submit().has("Replayed 1 event", "State after TimedOut").lacks("Replay…")
	u.acknowledge("payout", "Noted")
	stream.follow("Noted").has("payout handled").follow("Deliver again…").submit().has("Queued 1 event", "Data as stored")
	u.acknowledge("payout", "Noted")
	u.get(address).lacks("Group payout")
}

func testOutstandingWithoutEvents(u user) {
	u.must(u.db.Append(u.Context(), firn.ScheduleIn("unborn", time.Hour, firn.To("unborn-1", firn.Any, firn.Draft{Type: "Born"}))))
	u.get("stream?name=unborn-1").is(http.StatusOK).has("no events yet", "Born, due in")

	address := u.stick("gone")
	u.must(u.db.Change(u.Context(), "gone-0", firn.Any, firn.Delete{}))
	u.get(address).has("This stream is deleted", "A hidden event waiting").follow("Drop…").submit().has("Dropped 1 event", "This stream is deleted")

	address = u.stick("held")
	u.must(u.db.Change(u.Context(), "held-0", firn.Any, firn.Delete{}))
	u.get(address).follow("Replay…").submit().has("Replayed 1 event")
	u.acknowledge("held", "Noted", "TimedOut")
}

func testOutstandingUnchecked(u user) {
	address := u.stick("blind")
	api := http.NewServeMux()
	api.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: u.get(address).Request.URL.Host}))
	api.Handle("/v1/outstanding", http.NotFoundHandler())
	older := httptest.NewServer(console.New(api, nil, nil))
	defer older.Close()
	u.base = older.URL + "/console/"
	stream := u.get(address)
	for _, r := range []reply{stream, stream.follow("Event table"), stream.follow("Correlation"), stream.follow("Open event")} {
		r.is(http.StatusOK).has("TimedOut", "could not be checked").lacks("Nothing is outstanding").lacks("No group")
	}
}
