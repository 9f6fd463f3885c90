package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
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
