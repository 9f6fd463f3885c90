//go:build integration

package console_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/firndb/firn"
)

func testSearchNames(u user) {
	u.append("ticket-Quince1820", firn.Draft{Type: "TicketQuinced"})
	u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: "quince-mail", Category: "ticket"}))
	u.define(firn.ViewDefinition, "quinces", `{view: quinces, category: ticket, on: {"*": .n += 1}, columns: {n: integer}}`)
	u.must(u.db.Append(u.Context(), firn.ScheduleIn("close/Quince1820", 9000*time.Hour, firn.To("ticket-Quince1820", firn.Any, firn.Draft{Type: "Closed"}))))
	defer func() { u.must(u.db.Append(u.Context(), firn.CancelSchedule("close/Quince1820"))) }()

	found := u.get("search?budget=5s&q=QUINCE").lacks("not finished")
	for _, name := range []string{"ticket-Quince1820", "TicketQuinced", "quince-mail", "quinces", "close/Quince1820"} {
		found.follow(name).is(http.StatusOK).has(name)
	}
	u.get("search?q=TicketQ").follow("The streams with an event whose type starts with this").has("ticket-Quince1820")
	u.write("quince-mail", "{}")
	u.get("search?q=quince-mail").has("The stream of this name", "Groups")

	stranger := u.addUser("searcher", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"haystack-"}})
	var writes []firn.Write
	for _, name := range numbered(60, "haystack-Needle%02d") {
		writes = append(writes, firn.To(name, firn.None, firn.Draft{Type: "Dropped"}))
	}
	u.must(u.db.Append(u.Context(), writes...))
	stranger.get("search?budget=5s&q=uinc").has("Nothing matches")
	stranger.get("search?budget=5s&q=needle").has("Needle49", "not finished").lacks("Needle50").
		follow("Continue the search").has("Needle50", "Needle59").lacks("Needle49").lacks("not finished")
	stranger.get("search?budget=0s&q=needle01").has("Nothing found yet", "Searched 1 name, up to haystack-Needle00").
		follow("Continue the search").has("haystack-Needle01")
}

func testCounts(u user) {
	u.append("census-1", firn.Draft{Type: "Added"}, firn.Draft{Type: "Removed"}, firn.Draft{Type: "Removed"})
	u.append("census-2", firn.Draft{Type: "Removed"})
	const whole = "Categories2 streams census 2 Event types4 events Removed 3Added 1"
	u.get("streams?category=census&budget=0s").has("only the first 1 stream", "only the newest 1 event").
		follow("Count for up to 10 seconds").has(whole).lacks("Partial")
	u.addUser("counter", firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"census-"}}).get("streams?budget=5s").has(whole)
}

func testLiveData(u user) {
	u.write("sale-1", `{"who":"Ada","total":5}`, `"no object"`, `{"who":"Bo","note":"`+strings.Repeat("x", 300)+`","total":500}`)
	last := u.write("sale-2", numbered(1100, `{"n":%d}`)...)
	filtered := func(data string) reply { return u.get("live?category=sale&data=" + url.QueryEscape(data)) }
	filtered("aDA").has(`"who": "Ada"`).lacks("Bo").lacks("Older events")
	filtered(".total > 100").has(`"total": 500`, "The condition failed on", "which the list leaves out").lacks(`"Ada"`)
	filtered(".n >= 1040").has(`{"n":1050}`).lacks(`{"n":1049}`).follow("Older events").has(`{"n":1049}`, `{"n":1040}`).lacks(`{"n":1039}`)
	filtered(".total >").has(".total >").lacks("following")
	filtered(".n = 5").has("use ==")
	filtered(".total < 50").has("The condition failed on", "// 0")
	u.get(fmt.Sprint("live?category=sale&data=1099&await=", last-1099)).has(`{"n":1099}`).lacks(`{"n":1098}`)

	u.write("lot-1", `{"n":1}`, `"no object"`)
	first := u.get("live?stream=lot-&data=.n>0").has(`{"n":1}`, "failed on 1 event")
	u.write("lot-2", `{"n":0}`, `{"n":2}`)
	second := first.poll().has(`{"n":2}`, `{"n":1}`, "failed on 1 event", "The first failure").lacks(`{"n":0}`).lacks("Older events")
	u.write("lot-3", numbered(51, `{"n":10%02d}`)...)
	second.poll().has(`{"n":1050}`, `{"n":1001}`, "1 more event arrived").lacks(`{"n":1000}`).follow("Older events").has(`{"n":1000}`, `{"n":1}`)
}

func testLiveSearchesAgain(u user) {
	u.write("spool-1", `{"kept":1}`)
	u.write("spool-2", numbered(51, `{"n":%d}`)...)
	full := u.get("live?stream=spool-").lacks("kept")
	u.must(u.db.Change(u.Context(), "spool-2", firn.Any, firn.Delete{}))
	u.write("spool-3", "{}")
	full.poll().has("kept", "spool-3").lacks("spool-2")

	none := u.get("live?stream=spool-&type=Renamed").has("Waiting for events")
	u.define(firn.UpcasterDefinition, "spool", `{upcaster: spool, category: spool, steps: [{type: Noted, from: 1, to: 1, renameType: Renamed}]}`)
	u.write("spool-3", "{}")
	none.poll().has("kept")

	u.write("spool-4", `{"unseen":1}`)
	neighbour := u.addUser("spooler", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "spool-1"}}})
	u.get(neighbour.get("live?data=unseen").lacks("spool-4").attribute(`id="pause"[^>]* href="([^"]*)"`)).has("paused", "spool-4")

	one := u.get("live?only=spool-1").has("kept")
	u.must(u.db.Erase(u.Context(), firn.EraseRequest{Stream: "spool-1"}))
	one.poll().is(http.StatusOK).has("tombstoned or erased").lacks("kept")
}

func testRetries(u user) {
	for attempts, want := range map[uint32]string{
		1: "None. An event that fails is parked at once.",
		2: "tried up to 1 more time, after 1 second. Then it is parked.",
		5: "tried up to 4 more times, first after 1 second. The pause doubles each time, up to 90 seconds.",
	} {
		name := fmt.Sprint("tries", attempts)
		u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: name, Category: "tries", MaxAttempts: attempts, RetryMax: 90 * time.Second}))
		u.get("group?name="+name).has(want, "30 seconds for each attempt")
	}
}
