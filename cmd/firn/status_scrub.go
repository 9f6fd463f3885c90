package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server/wire"
)

// scrubFields returns nothing for a node that has completed no scrub.
func scrubFields(n *wire.NodeStatus, now time.Time) []output.Field {
	if n.LastScrub.IsZero() {
		return nil
	}
	return []output.Field{output.Time("last_scrub", n.LastScrub), ageField("last_scrub_age_seconds", n.LastScrub, now)}
}

// scrubAges returns "n1 3h0m0s ago, n2 …", or "" if no node has completed a scrub.
func scrubAges(nodes []wire.NodeStatus, now time.Time) string {
	var ages []string
	for _, n := range nodes {
		if !n.LastScrub.IsZero() {
			ages = append(ages, fmt.Sprintf("%s %v ago", escape.Cell(n.ID), max(0, now.Sub(n.LastScrub)).Round(time.Second)))
		}
	}
	return strings.Join(ages, ", ")
}
