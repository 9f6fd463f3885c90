//go:build integration

package console_test

import (
	"fmt"
	"net/http"

	"github.com/firndb/firn"
)

// park creates a group on the category of its name, with n parked events.
func (u user) park(group string, n int) {
	for _, stream := range numbered(n, group+"-%d") {
		u.write(stream, "{}")
	}
	u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: group, Category: group}))
	u.parkNext(group, n)
}

func (u user) parkNext(group string, n int) {
	consumer, err := u.db.Consume(u.Context(), group, 0)
	u.must(nil, err)
	defer consumer.Close()
	for d, err := range consumer.Deliveries(u.Context()) {
		u.must(nil, err)
		u.must(nil, consumer.Settle(u.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Park, Reason: "<b>declined</b>"}))
		if n--; n == 0 {
			break
		}
	}
}

func (u user) wantParked(group string, want uint64) {
	u.Helper()
	if info, err := u.db.GroupInfo(u.Context(), group); err != nil || info.Parked != want {
		u.Errorf("%d events are parked (%v); want %d", info.Parked, err, want)
	}
}

func dropAll(group string) string { return "parked?do=drop&all=1&group=" + group }

func testParked(u user) {
	u.park("bill", 5)
	u.get("").has("Group bill has 5 parked events")
	group := u.get("groups").follow("bill").has("<b>declined</b>")
	group.follow("Replay all…").has("Replay 5 events")
	group.follow("Drop…").has("Drop 1 event")
	u.get("parked?group=bill&do=drop").has("Nothing to drop")

	var at []string
	for e, err := range u.db.Parked(u.Context(), "bill") {
		u.must(nil, err)
		at = append(at, fmt.Sprintf("&position=%d", e.Position))
	}
	three := u.get("parked?group=bill&do=replay"+at[0]+at[1]+at[2]).has("Replay 3 events", "bill-0", "bill-2")
	all := u.get(dropAll("bill")).has("Drop 5 events")
	stale := u.get("parked?group=bill&do=drop" + at[0])
	u.get("parked?group=bill&do=drop" + at[2]).submit().has("Dropped 1 event")
	two := three.submit().is(http.StatusConflict).has("nothing was done", "Replay 2 events").lacks("bill-2")
	u.wantParked("bill", 4)
	two.submit().has("Replayed 2 events")

	u.parkNext("bill", 2)
	all.submit("do", "replay").is(http.StatusConflict)
	stale.submit().is(http.StatusConflict).has("nothing was done", "Drop 1 event")
	all.submit().has("Dropped 2 events")
	u.wantParked("bill", 2)

	all = u.get(dropAll("bill"))
	u.must(u.db.UpdateGroup(u.Context(), firn.Group{Name: "bill", Category: "bill", MaxAttempts: 3}))
	all.submit().is(http.StatusConflict).has("the group bill has changed").submit().has("Dropped 2 events")
}
