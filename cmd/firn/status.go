package main

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/wire"
)

func newStatusCommand(c *console) *cobra.Command {
	var tasks bool
	cmd := &cobra.Command{
		Use: "status", Short: "Show the cluster's nodes and leader", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			c.prepareStatus()
			if tasks {
				return c.connected(cmd, runTaskStatus)
			}
			return c.connected(cmd, runClusterStatus)
		},
	}
	cmd.Flags().BoolVar(&tasks, "tasks", false, "list the background tasks of one node (chosen with --addr), and any failing tasks on the other nodes")
	return cmd
}

// prepareStatus makes the client one that nodes always admit, and keeps its warnings for the output.
func (c *console) prepareStatus() {
	c.clientName, c.clientWarnings = wire.StatusClient, new(atomic.Pointer[[]string])
}

func runClusterStatus(s *session) error {
	status, err := s.db.Status(s.ctx, s.address())
	if err != nil {
		return err
	}
	if s.print.Format != "json" {
		return s.clusterTable(&status)
	}
	nodes := make([][]byte, len(status.Nodes))
	for i := range status.Nodes {
		nodes[i] = output.ObjectLine(append(nodeFields(&status.Nodes[i]), scrubFields(&status.Nodes[i], s.now())...))
	}
	var o jsonline.Object
	if status.Leader == "" {
		o.Null("leader")
	} else {
		o.String("leader", status.Leader)
	}
	o.Uint("term", status.Term)
	o.String("access", status.Access)
	o.Uint("cluster_version", status.Version)
	o.JSON("nodes", jsonline.List(nodes))
	if warnings := append(s.warningsOfNodes(), status.Warnings...); len(warnings) > 0 {
		o.Strings("warnings", warnings)
	}
	if len(status.Holds) > 0 {
		o.JSON("holds", holdsJSON(status.Holds))
	}
	if status.Bucket != nil {
		o.JSON("bucket", output.ObjectLine(bucketFields(status.Bucket, s.now())))
	}
	if !status.LastBackup.IsZero() {
		o.String("last_backup", jsonline.FormatTime(status.LastBackup))
	}
	if len(status.Tasks) > 0 {
		tasks := make([][]byte, len(status.Tasks))
		for i, t := range status.Tasks {
			tasks[i] = output.ObjectLine(taskFields(t))
		}
		o.JSON("tasks", jsonline.List(tasks))
	}
	if id := firn.ID(status.Cluster); !id.IsZero() {
		o.String("cluster", id.String())
	}
	return s.print.Line(o.Bytes())
}

func (s *session) clusterTable(status *wire.ClusterStatus) error {
	leader := status.Leader
	if leader == "" {
		leader = "none"
	}
	fmt.Fprintf(s.print.W, "leader %s, term %d, access %s, cluster version %d\n", leader, status.Term, status.Access, status.Version)
	rows := make([][]output.Field, len(status.Nodes))
	for i := range status.Nodes {
		if s.print.Extended() {
			rows[i] = nodeRow(status, &status.Nodes[i])
		} else {
			rows[i] = nodeFields(&status.Nodes[i])
		}
	}
	if err := s.print.As(output.Nodes).Rows(rows); err != nil {
		return err
	}
	if id := firn.ID(status.Cluster); !id.IsZero() {
		fmt.Fprintln(s.print.W, "cluster id:", id)
	}
	if holders := versionHolders(status); holders != "" {
		fmt.Fprintln(s.print.W, s.print.Wrap(fmt.Sprintf("cluster version %d is held by %s; to finish the upgrade, restart each without --hold-version", status.Version, holders)))
	}
	if b := status.Bucket; b != nil {
		spans := spanTexts(b)
		fmt.Fprintf(s.print.W, "%s: lag %v, %s, %s\n", escape.Cell(strings.TrimSpace("bucket "+b.URL)), b.Lag.Round(time.Millisecond), spans[len(spans)-1], checkedText(b.Checked, s.now()))
	}
	if !status.LastBackup.IsZero() {
		fmt.Fprintln(s.print.W, "last single backup:", status.LastBackup.UTC().Format(time.RFC3339))
	}
	if ages := scrubAges(status.Nodes, s.now()); ages != "" {
		fmt.Fprintln(s.print.W, s.print.Wrap("last complete scrub: "+ages))
	}
	for i := range status.Holds {
		fmt.Fprintln(s.print.W, s.print.Wrap(describeHold(&status.Holds[i])))
	}
	for _, warning := range status.Warnings {
		fmt.Fprintln(s.print.W, s.print.Wrap("warning: "+warning))
	}
	for _, t := range status.Tasks {
		if t.Failures > 0 {
			fmt.Fprintf(s.print.W, "warning: task %s is failing on node %s (%d in a row, last at %s): %s\n",
				escape.Cell(t.Name), escape.Cell(t.Node), t.Failures, t.FailedAt.Format(time.RFC3339), escape.Line(t.LastError))
		}
	}
	return nil
}

// versionHolders lists the nodes that keep the cluster at its version.
func versionHolders(status *wire.ClusterStatus) string {
	var ids []string
	for _, n := range status.Nodes {
		if n.HoldVersion > 0 && n.HoldVersion == status.Version {
			ids = append(ids, escape.Cell(n.ID))
		}
	}
	return strings.Join(ids, ", ")
}

func nodeFields(n *wire.NodeStatus) []output.Field {
	fields := output.Fields(n, "id", "role", "up", "address", "peer", "http", "applied", "lag", "version", "disk_free")
	if n.Damage != "" {
		fields = append(fields, output.Text("damage", n.Damage))
	}
	if n.CopyBytes > 0 {
		fields = append(fields, output.Number("copied", n.Copied), output.Number("copy_bytes", n.CopyBytes))
	}
	if n.CopyGivenUp != "" {
		fields = append(fields, output.Text("copy_given_up", n.CopyGivenUp))
	}
	if n.MovedFrom != "" {
		fields = append(fields, output.Text("moved_from", n.MovedFrom))
	}
	if n.HoldVersion > 0 {
		fields = append(fields, output.Number("hold_version", n.HoldVersion))
	}
	return fields
}

func runTaskStatus(s *session) error {
	status, err := s.db.Status(s.ctx, s.address())
	if err != nil {
		return err
	}
	for _, t := range status.Tasks {
		if err := s.print.As(output.Tasks).Row(taskFields(t)...); err != nil {
			return err
		}
	}
	for _, n := range status.Nodes {
		if !n.Up {
			fmt.Fprintf(s.err, "firn: node %s is down, so its tasks are not known\n", escape.Cell(n.ID))
		}
	}
	return nil
}

func taskFields(t wire.TaskStatus) []output.Field {
	return output.Fields(t, "node", "name", "scope", "failures", "failed_at", "last_error")
}
