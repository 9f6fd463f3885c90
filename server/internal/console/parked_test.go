//go:build integration

package console_test

import (
	"net/http"
	"net/url"

	"github.com/firndb/firn"
)

// park creates a group on the category of its name, with n parked events, and returns their ids.
func (u user) park(group string, n int) (ids []string) {
	for _, stream := range numbered(n, group+"-%d") {
		u.write(stream, "{}")
	}
	u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: group, Category: group}))
	consumer, err := u.db.Consume(u.Context(), group, 0)
	u.must(nil, err)
	defer consumer.Close()
	for d, err := range consumer.Deliveries(u.Context()) {
		u.must(nil, err)
		u.must(nil, consumer.Settle(u.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Park, Reason: "<b>declined</b>"}))
		if ids = append(ids, d.Event.ID.String()); len(ids) == n {
			break
		}
	}
	return ids
}

func (u user) wantParked(group string, want uint64) {
	u.Helper()
	if info, err := u.db.GroupInfo(u.Context(), group); err != nil || info.Parked != want {
		u.Errorf("%d events are parked (%v); want %d", info.Parked, err, want)
	}
}

func dropAll(group, count string) url.Values {
	return url.Values{"group": {group}, "do": {"drop"}, "all": {"1"}, "count": {count}}
}

func testParked(u user) {
	ids := u.park("bill", 5)
	u.get("").has("Group bill has 5 parked events")
	group := u.get("groups").follow("bill").has("<b>declined</b>")
	group.follow("Replay all…").has("Replay 5 events")
	group.follow("Drop…").has("Drop 1 event")
	u.get("parked?group=bill&do=drop").has("Nothing to drop")
	u.post("parked", dropAll("bill", "4")).is(http.StatusConflict).has("Drop 5 events")
	u.wantParked("bill", 5)

	u.post("parked", url.Values{"group": {"bill"}, "do": {"replay"}, "id": ids[:2], "count": {"2"}}).leadsTo("group?name=bill&replay=2")
	u.wantParked("bill", 3)
	u.post("parked", dropAll("bill", "3")).leadsTo("group?drop=3&name=bill")
	u.wantParked("bill", 0)
}
