package main

import (
	"slices"
	"strings"

	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server/wire"
)

// nodeRow is like nodeFields, but adds the node's health, and does not show 0 for what is not known.
func nodeRow(status *wire.ClusterStatus, n *wire.NodeStatus) []output.Field {
	fields := slices.Insert(nodeFields(n), 2, output.Text("health", nodeHealth(status, n)))
	if n.ID == status.Leader {
		output.Replace(fields, output.Text("role", "leader"))
	}
	leaderIsUp := slices.ContainsFunc(status.Nodes, func(n wire.NodeStatus) bool { return n.Up && n.ID == status.Leader })
	if !n.Up {
		output.Replace(fields, output.Unknown("applied"), output.Unknown("lag"), output.Unknown("disk_free"))
	} else if !leaderIsUp {
		output.Replace(fields, output.Unknown("lag"))
	}
	if problem := strings.Trim(n.Damage+"; "+n.CopyGivenUp, "; "); problem != "" {
		fields = append(fields, output.Text("problem", problem))
	}
	return fields
}

// nodeHealth names the worst that is known about a node.
func nodeHealth(status *wire.ClusterStatus, n *wire.NodeStatus) string {
	switch {
	case !n.Up:
		return "down"
	case n.Damage != "":
		return "corrupt"
	case n.CopyGivenUp != "":
		return "copy failed"
	case n.CopyBytes > 0:
		return "copying"
	case status.Leader == "":
		return "no leader"
	case slices.ContainsFunc(status.Tasks, func(t wire.TaskStatus) bool { return t.Node == n.ID && t.Failures > 0 }):
		return "task failing"
	}
	return "up"
}
