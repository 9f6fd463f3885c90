//go:build integration

package main

import (
	"testing"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server/wire"
)

func TestStatusShowsScrubs(t *testing.T) {
	now := time.Unix(1790000000, 0).UTC()
	nodes := []wire.NodeStatus{{ID: "n1", LastScrub: now.Add(-time.Hour)}, {ID: "n2"}, {ID: "n3", LastScrub: now.Add(time.Second)}}
	if got, want := scrubAges(nodes, now), "n1 1h0m0s ago, n3 0s ago"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	got := string(output.ObjectLine(scrubFields(&nodes[0], now)))
	if want := `{"last_scrub":"2026-09-21T13:13:20.000000Z","last_scrub_age_seconds":3600.000}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
