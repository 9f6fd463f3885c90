//go:build integration

package console_test

import (
	"net/http"
	"time"

	"github.com/firndb/firn"
)

func testSchedules(u user) {
	const odd = `-<b>&key=#/..`
	ring := firn.To("alarm-1", firn.Any, firn.Draft{Type: "Rang"})
	writes := []firn.Write{firn.ScheduleIn(odd, -2*time.Hour, ring, firn.Check("alarm-2", firn.None))}
	for _, key := range numbered(60, "alarm/%02d") {
		writes = append(writes, firn.ScheduleIn(key, 100*time.Hour, ring))
	}
	u.must(nil, u.db.PauseSchedules(u.Context()))
	u.must(u.db.Append(u.Context(), writes...))

	list := u.get("").has("Schedules are paused").follow("Open schedules").has(" schedule resume", "2 hours overdue", "in 4 days").lacks("alarm/59")
	list.follow(odd).has("Rang", "alarm-2", " schedule delete -- '"+odd+"'")
	list.follow("More schedules").has("alarm/59").lacks("alarm/01")
	u.get("schedules?prefix=alarm/5&order=key").has("alarm/59").lacks("alarm/01")
	u.get("schedules?state=late").is(http.StatusBadRequest)

	u.must(u.db.Append(u.Context(), firn.ScheduleCron("alarm/00", "0 6 29 2 *", "Europe/Zurich", ring)))
	u.get("schedules?prefix=alarm/00").has("Repeats 0 6 29 2 * in Europe/Zurich").follow("alarm/00").has("Fires for each", "Not yet")

	other := u.addUser("no-alarms", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"cart-"}})
	other.get("schedules").has("No pending schedules")
	other.get("schedule?key=alarm/01").is(http.StatusNotFound)
}
