package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/jsonline"
	"github.com/firndb/firn/server/wire"
)

func newClusterCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("cluster", "Add and remove nodes, and move the leadership")
	cmd.Long = "Add and remove nodes, and move the leadership. firn status shows the nodes and the leader."
	cmd.AddCommand(
		cmdline.Unlisted(newStatusCommand(c)),
		&cobra.Command{
			Use: "add ID PEER-ADDRESS", Short: "Add a node: a learner first, a voter once it has caught up; a read replica where it was started as one", Args: cmdline.Args("ID", "PEER-ADDRESS"),
			RunE: func(cmd *cobra.Command, words []string) error {
				return c.connected(cmd, func(s *session) error {
					return s.changeMembers("added", words[0], s.db.AddNode(s.ctx, words[0], words[1]))
				})
			},
		},
		&cobra.Command{
			Use: "remove ID", Aliases: []string{"delete"}, Short: "Remove a node", Args: cmdline.Args("ID"),
			RunE: func(cmd *cobra.Command, words []string) error {
				return c.connected(cmd, func(s *session) error {
					return s.changeMembers("removed", words[0], s.db.RemoveNode(s.ctx, words[0]))
				})
			},
		},
		&cobra.Command{
			Use: "promote ID", Short: "Make a learner or a read replica a voter, at once", Args: cmdline.Args("ID"),
			RunE: func(cmd *cobra.Command, words []string) error {
				return c.connected(cmd, func(s *session) error {
					return s.changeMembers("promoted", words[0], s.db.PromoteNode(s.ctx, words[0]))
				})
			},
		},
		&cobra.Command{
			Use: "transfer [ID]", Short: "Hand leadership to a node, or to the one best suited", Args: cmdline.Args("[ID]"),
			RunE: func(cmd *cobra.Command, words []string) error {
				return c.connected(cmd, func(s *session) error {
					to := ""
					if len(words) > 0 {
						to = words[0]
					}
					return s.changeMembers("transferred", to, s.db.Transfer(s.ctx, to))
				})
			},
		},
		&cobra.Command{
			Use: "connections", Short: "List who is connected to each node", Args: cmdline.Args(),
			RunE: func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, runClusterConnections) },
		},
		newClusterRecoverCommand(c),
	)
	return cmd
}

func newStatusCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show the nodes and the leader", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, runClusterStatus) },
	}
}

func (s *session) changeMembers(done, id string, err error) error {
	if err != nil {
		return err
	}
	if id == "" {
		return s.print.Object(output.Bool(done, true))
	}
	return s.print.Object(output.Text("node", id), output.Bool(done, true))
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
		nodes[i] = output.ObjectLine(nodeFields(&status.Nodes[i]))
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
	if len(status.Warnings) > 0 {
		o.Strings("warnings", status.Warnings)
	}
	if status.Bucket != nil {
		o.JSON("bucket", output.ObjectLine(bucketFields(status.Bucket, s.now())))
	}
	if !status.LastBackup.IsZero() {
		o.String("last_backup", jsonline.FormatTime(status.LastBackup))
	}
	return s.print.Line(o.Bytes())
}

func (s *session) clusterTable(status *wire.ClusterStatus) error {
	leader := status.Leader
	if leader == "" {
		leader = "none"
	}
	fmt.Fprintf(s.print.W, "leader %s, term %d, access %s, cluster version %d\n", leader, status.Term, status.Access, status.Version)
	for i := range status.Nodes {
		if err := s.print.Row(nodeFields(&status.Nodes[i])...); err != nil {
			return err
		}
	}
	if err := s.print.Settle(); err != nil {
		return err
	}
	if b := status.Bucket; b != nil {
		spans := spanTexts(b.Spans)
		fmt.Fprintf(s.print.W, "%s: lag %v, %s\n", escape.Cell(strings.TrimSpace("bucket "+b.URL)), b.Lag.Round(time.Millisecond), spans[len(spans)-1])
	}
	if !status.LastBackup.IsZero() {
		fmt.Fprintln(s.print.W, "last single backup:", status.LastBackup.UTC().Format(time.RFC3339))
	}
	for _, warning := range status.Warnings {
		fmt.Fprintln(s.print.W, "warning:", warning)
	}
	return nil
}

func nodeFields(n *wire.NodeStatus) []output.Field {
	fields := []output.Field{
		output.Text("id", n.ID), output.Text("role", n.Role), output.Bool("up", n.Up),
		output.Text("address", n.Address), output.Text("peer", n.Peer), output.Text("http", n.HTTP),
		output.Number("applied", n.Applied), output.Number("lag", n.Lag), output.Text("version", n.Version), output.Number("disk_free", n.DiskFree),
	}
	if n.Damage != "" {
		fields = append(fields, output.Text("damage", n.Damage))
	}
	if n.CopyBytes > 0 {
		fields = append(fields, output.Number("copied", n.Copied), output.Number("copy_bytes", n.CopyBytes))
	}
	if n.CopyGivenUp != "" {
		fields = append(fields, output.Text("copy_given_up", n.CopyGivenUp))
	}
	return fields
}

// runClusterConnections asks each node that is up. If one does not answer, it lists the
// others and then fails.
func runClusterConnections(s *session) (failed error) {
	status, err := s.db.Status(s.ctx, s.address())
	if err != nil {
		return err
	}
	for _, n := range status.Nodes {
		if !n.Up {
			fmt.Fprintf(s.err, "firn: node %s is down or cut off, and is not listed\n", n.ID)
			continue
		}
		if len(status.Nodes) == 1 {
			n.Address = "" // it may advertise an address that cannot be reached from here
		}
		s.patience.Moved()
		all, err := s.db.Connections(s.ctx, n.Address)
		if err != nil && failed == nil {
			failed = fmt.Errorf("node %s: %w", n.ID, err)
		}
		for _, c := range all {
			err := s.print.Row(output.Text("node", n.ID), output.Text("door", c.Door), output.Text("address", c.Remote), output.TextOrNull("user", c.User), output.TextOrNull("proof", c.Proof), output.Time("since", c.Since), output.TextOrNull("serial", c.Serial))
			if err != nil {
				return err
			}
		}
	}
	return failed
}
