package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newClusterCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("cluster", "Manage cluster membership and leadership")
	cmd.Long = `Add and remove nodes, and transfer leadership. To see the nodes and the current leader,
use firn status.

See firn docs guides/operations.`
	cmd.AddCommand(
		&cobra.Command{
			Use: "add ID PEER-ADDRESS", Short: "Add a node to the cluster", Args: cmdline.Args("ID", "PEER-ADDRESS"),
			Long: `Add a node to the cluster. The node joins as a learner, and becomes a voter once it has
caught up. A node that was started as a read replica joins as a read replica, and does
not vote.`,
			RunE: func(cmd *cobra.Command, words []string) error {
				return c.connected(cmd, func(s *session) error {
					return s.changeMembers("added", words[0], s.db.AddNode(s.ctx, words[0], words[1]))
				})
			},
		},
		newClusterRemoveCommand(c),
		newClusterPromoteCommand(c),
		&cobra.Command{
			Use: "transfer [ID]", Short: "Transfer leadership to the given node, or to the best candidate", Args: cmdline.Args("[ID]"),
			RunE: func(cmd *cobra.Command, words []string) error {
				c.prepareStatus()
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
			Use: "connections", Short: "List the client connections of each node", Args: cmdline.Args(),
			RunE: func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, runClusterConnections) },
		},
		newClusterDismissCommand(c),
		newClusterRecoverCommand(c),
	)
	return cmd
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

// runClusterConnections asks each node that is up. If one does not answer, it lists the
// others and then fails.
func runClusterConnections(s *session) (failed error) {
	status, err := s.db.Status(s.ctx, s.address())
	if err != nil {
		return err
	}
	for _, n := range status.Nodes {
		if !n.Up {
			fmt.Fprintf(s.err, "firn: node %s is down or unreachable, and is not listed\n", n.ID)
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
			err := s.print.As(output.Connections).Row(output.Text("node", n.ID), output.Text("door", c.Door).Titled("protocol"), output.Text("address", c.Remote), output.TextOrNull("user", c.User), output.TextOrNull("proof", c.Proof).Titled("auth"), output.Time("since", c.Since), output.TextOrNull("serial", c.Serial))
			if err != nil {
				return err
			}
		}
	}
	return failed
}
