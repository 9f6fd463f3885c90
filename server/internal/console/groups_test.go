//go:build integration

package console_test

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/firndb/firn"
)

func testPauseAndRewind(u user) {
	u.write("tape-1", "{}", "{}")
	u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: "tape", Category: "tape"}))
	u.acknowledge("tape", "Noted", "Noted")
	paused := u.get("group?name=tape").submit("do", "pause").has("This group is paused")
	paused.follow("Rewind…").has("Continue after")
	u.get("rewind?group=tape&to=soon").is(http.StatusBadRequest).has(`"soon"`, "Continue after")
	u.get("rewind?group=tape&to=start").has("deliver 2 events again?").submit().has("It delivers 2 events again")
	u.get("rewind?group=tape&to=end").has("skip 2 events?")
	paused.submit("do", "delete").is(http.StatusBadRequest)
	u.post("continue", url.Values{"group": {"tape"}, "plan": {"of-another-version"}}).is(http.StatusConflict).has("the group tape has changed")
	u.get("group?name=tape").has("This group is paused")
	paused.submit("do", "resume").is(http.StatusOK).lacks("This group is paused")
	u.acknowledge("tape", "Noted", "Noted")
	u.post("group", url.Values{"group": {"tape"}, "do": {"pause"}, "back": {"//elsewhere.example"}}).leadsTo("./")
}

func testRedeliver(u user) {
	last := u.write("again-1", `{"n":1}`, `{"n":2}`, `{"n":3}`)
	u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: "again", Category: "again", BypassTypes: []string{"TimedOut"}, Concurrency: 9}))
	u.acknowledge("again", "Noted", "Noted", "Noted")
	consumer, err := u.db.Consume(u.Context(), "again", 1)
	u.must(nil, err)
	defer consumer.Close()
	u.get("group?name=again").has("Bypass typesTimedOut", "At most 9 at once", "held for up to 7 days", "boss tcp").follow("Redeliver…").is(http.StatusOK).has("Count the events")

	u.write("again-2", `{"n":0}`)
	const form = "redeliver?group=again&"
	for _, mistake := range []string{"", "ids=7", "from=soon", "to=soon", "where=.n+>"} {
		u.get(form + mistake).is(http.StatusBadRequest).has("Count the events")
	}
	u.get(form + "types=Other").has("No event of this group matches")
	pinned := u.get(fmt.Sprint(form, "streams=again-1%0D%0Aagain-2&from=1h&to=@", last-2)).Header.Get("Location")
	u.get(pinned).has("Deliver 1 event to again?")
	counted := u.get(form+"where=.n+>+1").has("Deliver 2 events to again?", "2 handled")
	counted.submit("plan", "").has("Deliver 2 events to again?")
	u.write("again-2", `{"n":4}`)
	counted.submit().has("Queued 2 events")

	u.write("overtaken-1", "{}")
	u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: "overtaken", Category: "overtaken"}))
	counted = u.get("redeliver?group=overtaken&streams=overtaken-1").has("1 on the way")
	u.acknowledge("overtaken", "Noted")
	counted.submit().is(http.StatusConflict).has("nothing was done", "1 handled").submit().has("Queued 1 event")
}
