//go:build integration

package servertest_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestEraseThroughAFollower(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testEraseThroughAFollower)
}

func testEraseThroughAFollower(t *testing.T) {
	c := servertest.Start(t, 3)
	put(t, c.Dial(), "person-1", "person-2")
	follower := (c.AwaitLeader() + 1) % 3
	db := servertest.Dial(t, c.Address(follower), client.Options{})
	if e, err := db.Erase(t.Context(), firn.EraseRequest{Stream: "person-1"}); err != nil || e.Events != 1 {
		t.Errorf("over TCP: %+v, %v", e, err)
	}
	d := &doing{ctx: t.Context(), http: "http://" + c.HTTP(follower), t: t}
	if lines, err := d.get("POST", "/v1/erase", "", `{"stream":"person-2","purge":true}`); err != nil {
		t.Errorf("over HTTP: %v, %v", lines, err)
	}
	var purged []string
	for e, err := range c.Node(follower).Eraser().Erasures(t.Context(), firn.Consistency{}) {
		if err == nil && e.Purged() {
			purged = append(purged, e.Stream)
		}
	}
	if got := strings.Join(purged, " "); got != "person-1 person-2" {
		t.Errorf("the follower lists as purged: %q", got)
	}
}
