//go:build integration

package console

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/encoding/statusjson"
	"github.com/firndb/firn/server/wire"
)

func TestIndentJSON(t *testing.T) {
	const text = `{"a\"{":[1.10,-1e+2,{},[],"x, y: \\"],"é":{"b":null}}`
	var want bytes.Buffer
	if err := json.Indent(&want, []byte(text), "", "  "); err != nil {
		t.Fatal(err)
	}
	var got string
	for cut := range len(text) + 1 { // a large payload may be cut anywhere
		got = ""
		for _, token := range indentJSON(text[:cut]) {
			got += token.Text
		}
	}
	if got != want.String() {
		t.Errorf("got %s, want %s", got, &want)
	}
}

func TestShownTimesCanBeTyped(t *testing.T) {
	for _, text := range []string{"2020-03-01 14:32:00 UTC", "2020-03-01 16:32:00 UTC+02:00", " 2020-03-01 14:32"} {
		if got, err := new(visit).parsePoint(text, true); err != nil || got.String() != "2020-03-01T14:32:00.999999Z" {
			t.Errorf("%q is %v (%v)", text, got, err)
		}
	}
}

func TestMonthBefore(t *testing.T) {
	for day, want := range map[int]string{15: "2021-02-15", 31: "2021-02-28"} {
		if got := monthBefore(time.Date(2021, 3, day, 0, 0, 0, 0, time.UTC)).Format(time.DateOnly); got != want {
			t.Errorf("a month before %d March is %s, want %s", day, got, want)
		}
	}
}

func TestClusterConcerns(t *testing.T) {
	warnings := []string{"clock", "nodes n1, n3: risky", "node n3: the last reload of the issuers failed", "node n3 refuses this node: old"}
	got := clusterConcerns(&statusjson.Cluster{Node: "n1", Warnings: warnings, Nodes: []wire.NodeStatus{
		{ID: "n1", Up: true, DiskFree: 1 << 40}, {ID: "n2"}, {ID: "n3", Up: true, Lag: 5000, DiskFree: 1 << 20, Damage: "log"},
	}, Tasks: []wire.TaskStatus{{Node: "n1", Name: "audit", LastError: "over"}, {Node: "n3", Name: "scrub", Failures: 1, LastError: "full"}, {Name: "certificates", Failures: 1}}})
	want := []string{
		"no leader", "n2 is not responding", "n3 has corrupt", "Node n3: the last reload", "certificates", "n3 is 5,000", "only 1.0 MiB",
		"n1 reports: clock", "Nodes n1, n3: risky", "n1 reports: node n3 refuses", "scrub is failing on node n3: full",
	}
	if len(got) != len(want) {
		t.Fatalf("got %v, want %q", got, want)
	}
	for i, c := range got {
		if !strings.Contains(c.Text, want[i]) {
			t.Errorf("got %q, want %q", c.Text, want[i])
		}
	}
}
