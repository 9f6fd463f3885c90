//go:build integration

package web_test

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/trends"
)

// newestSample asks for the trends of a node.
func (d *door) newestSample(t *testing.T, node string, headers ...string) jsonapi.TrendSample {
	t.Helper()
	a := d.send("GET /v1/trends?node="+node, "", headers...).wants(t, 200)
	a.isAsDescribed(t, "GET /v1/trends")
	var got jsonapi.Trends
	if err := json.Unmarshal([]byte(a.body), &got); err != nil || got.Node != node || len(got.Samples) == 0 {
		t.Fatalf("%s: %v", a.body, err)
	}
	return got.Samples[len(got.Samples)-1]
}

// awaitSample returns just after the nodes have taken their next sample.
func awaitSample() {
	time.Sleep(time.Until(time.Now().Truncate(trends.Interval).Add(trends.Interval + 1500*time.Millisecond)))
}

func TestTrendsOfEachNodeThroughAnyNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		leader, follower, other := c.roles()
		d := c.client(follower, nil, time.Minute)
		d.send("POST /v1/groups", `{"name":"mail","category":"a"}`).wants(t, 200)
		awaitSample()
		for range 10 {
			d.send("POST /v1/append", eventFor("a-1")).wants(t, 200)
		}
		d.send("GET /v1/events?stream=a-1", "").wants(t, 200)
		awaitSample()

		led, followed := d.newestSample(t, leader), d.newestSample(t, follower)
		for _, s := range []jsonapi.TrendSample{led, followed} {
			if s.EventsPerSecond == nil || *s.EventsPerSecond < 1.9 || *s.EventsPerSecond > 2.1 || len(s.NodeLag) != 3 {
				t.Errorf("each node knows the cluster's appends and members: %+v", s)
			}
		}
		if !led.Leader || led.Appends == nil || led.Appends.Count != 10 || led.GroupLag["mail"] != 10 || *led.ReadsPerSecond != 0 {
			t.Errorf("the leader has %+v", led)
		}
		if followed.Leader || followed.Appends != nil || followed.GroupLag != nil || *followed.ReadsPerSecond == 0 {
			t.Errorf("the follower has %+v", followed)
		}
		d.send("GET /v1/trends?node=n9", "").wants(t, 404, "the cluster has no node")

		t.Log("Alone, a node knows only its own reads.")
		for _, id := range []string{leader, other} {
			if err := c.nodes[id].Close(); err != nil {
				t.Fatal(err)
			}
		}
		awaitSample()
		awaitSample()
		if s := d.newestSample(t, follower); s.EventsPerSecond != nil || s.NodeLag != nil || s.ReadsPerSecond == nil {
			t.Errorf("%+v", s)
		}
		d.send("GET /v1/trends?node="+leader, "").wants(t, 503, "no response from node "+leader)
	})
}

func TestTrendsNeedOnlyTheRightMetrics(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		leader, follower, _ := c.roles()
		d, store := c.client(follower, nil, time.Minute), c.nodes[leader].Store()
		for _, team := range []string{"ours", "theirs"} {
			d.send("POST /v1/groups", `{"name":"`+team+`","category":"`+team+`"}`).wants(t, 200)
			d.send("PUT /v1/definitions/views/"+team, source(`{view: `+team+`, category: `+team+`, on: {"*": .n += 1}, columns: {n: integer}}`)).wants(t, 200)
		}
		admin := addUser(t, store, "boss", firn.UserChange{Role: firn.RoleAdmin})
		watcher := addUser(t, store, "ops", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightMetrics}}})
		reader := addUser(t, store, "bob", firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"ours-"}})
		awaitSample()
		awaitSample()

		for _, caller := range []string{admin, watcher} {
			if s := d.newestSample(t, leader, caller); len(s.GroupLag) != 2 || len(s.ViewLag) != 2 {
				t.Errorf("want both groups and both views: %+v", s)
			}
		}
		request := "GET /v1/trends?node=" + leader
		d.send(request, "", reader).wants(t, 403, "needs the metrics permission")
		d.send(request, "").wants(t, 401)
	})
}
