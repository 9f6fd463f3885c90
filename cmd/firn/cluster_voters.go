package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
)

const forceVotersUsage = "make the change even if the voters that are up would not be a majority"

func newClusterRemoveCommand(c *console) *cobra.Command {
	var force bool
	cmd := &cobra.Command{
		Use: "remove ID", SuggestFor: []string{"delete"}, Short: "Remove a node from the cluster", Args: cmdline.Args("ID"),
		Long: `Remove a node from the cluster. The command is refused, with exit status 3, if the voters
that are up would not be a majority afterwards. You can remove a node that is down.`,
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error {
				remove := s.db.RemoveNode
				if force {
					remove = s.db.ForceRemoveNode
				}
				return s.changeMembers("removed", words[0], remove(s.ctx, words[0]))
			})
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, forceVotersUsage)
	return cmd
}

func newClusterPromoteCommand(c *console) *cobra.Command {
	var force bool
	cmd := &cobra.Command{
		Use: "promote ID", Short: "Promote a learner or read replica to a voter immediately", Args: cmdline.Args("ID"),
		Long: `Promote a learner or read replica to a voter immediately. The command is refused, with exit
status 3, if the voters that are up would not be a majority afterwards.`,
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error {
				promote := s.db.PromoteNode
				if force {
					promote = s.db.ForcePromoteNode
				}
				return s.changeMembers("promoted", words[0], promote(s.ctx, words[0]))
			})
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, forceVotersUsage)
	return cmd
}
