//go:build integration

package console_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// TestChangeSchedules has its own node, because TestConsole pauses schedules.
func TestChangeSchedules(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u = u.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	u.db = servertest.Dial(t, cluster.Addresses, client.Options{Token: u.token})
	leaver := servertest.Dial(t, cluster.Addresses, client.Options{Token: u.addUser("leaver", firn.UserChange{Role: firn.RoleWrite}).token})
	u.must(leaver.Append(u.Context(), firn.ScheduleIn("wake", time.Hour, firn.To("clock-1", firn.Any, firn.Draft{Type: "Rang"}))))
	first := u.get("schedules").follow("wake").lacks("Retry")
	first.submit("do", "move", "due", "soon").is(http.StatusBadRequest).has("not a valid due time")
	first.submit("do", "take").is(http.StatusBadRequest)
	moved := first.submit("do", "move", "due", "2099-03-01 09:00:00 UTC").is(http.StatusOK).has("Due2099-03-01 09:00:00")
	first.submit("do", "cancel").is(http.StatusConflict).has("has been moved", "Cancel the schedule wake?")

	planner := u.addUser("planner", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightDefine | firn.RightRead}}})
	planner.get("schedule?key=wake").has("pending").lacks("Move").lacks("Cancel")
	planner.get("stream?name=clock-1").lacks("or cancel")
	u.get("stream?name=clock-1").has("Move or cancel")
	planner.get("definitions").has("Dry-run")
	u.addUser("sender", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightAppend}}}).get("definitions").has("Folds").lacks("Dry-run")

	stranger := moved
	stranger.user = u.addUser("stranger", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"cart-"}})
	stranger.submit("shown-to", "stranger", "do", "cancel").is(http.StatusNotFound)

	u.define(firn.UserDefinition, "leaver", "") // its schedule fails
	moved.submit("do", "move", "due", "now").has("fire it at once").submit().is(http.StatusOK)
	for {
		s, err := u.db.Schedule(u.Context(), "wake")
		if u.must(nil, err); s.State != firn.SchedulePending {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	failed := u.get("schedule?key=wake").has("failed", "Retry").lacks("Move to")
	retried := failed.submit("do", "retry", "due", "2098-01-01T00:00:00Z").has("Retry the schedule wake?").submit().is(http.StatusOK).has("pending", "Due2098-01-01", "Set byboss")
	retried.follow("Cancel…").has("will not be appended").submit("do", "cancel").has("cancelled").lacks("Cancel…").lacks("Retry")

	u.must(u.db.Append(u.Context(), firn.ScheduleEvery("tick", time.Hour, firn.To("clock-1", firn.Any, firn.Draft{Type: "Ticked"}))))
	confirmation := u.get("schedule?key=tick").follow("Cancel…").has("any later occurrence")
	u.must(u.db.Append(u.Context(), firn.RescheduleIn("tick", 0)))
	confirmation.submit().is(http.StatusConflict).has("has been moved").submit().is(http.StatusOK).has("cancelled")

	tenant := u.addUser("tenant", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"acme-"}})
	bill := firn.To("acme-1", firn.Any, firn.Draft{Type: "Billed"})
	u.must(u.db.Append(u.Context(), firn.ScheduleEvery("bill", time.Hour, firn.To("other-1", firn.Any, firn.Draft{Type: "Billed"}))))
	u.must(servertest.Dial(t, cluster.Addresses, client.Options{Token: tenant.token}).Append(u.Context(), firn.ScheduleEvery("bill", time.Hour, bill)))
	tenant.get("schedule?key=bill").submit("do", "edit", "every", "2h").has("every 1h", "every 2h").submit().is(http.StatusOK).has("every 2h", "acme-1")
	u.get("schedule?key=bill").has("every 1h", "other-1")

	u.must(u.db.Append(u.Context(), firn.ScheduleEvery("guarded", time.Hour, bill, firn.UnlessHas("other-1", "Closed"))))
	tenant.get("schedule?key=guarded").has("Only a user who may read them").lacks("Edit the times").
		submit("do", "edit", "every", "2h").is(http.StatusForbidden).has("you cannot set it again")
}
