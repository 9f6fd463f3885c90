package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
)

func newClusterDismissCommand(c *console) *cobra.Command {
	var recovery bool
	cmd := &cobra.Command{
		Use: "dismiss [ID]", Short: "Clear the warnings about a node, or overrule a recovery", Args: cmdline.Args("[ID]"),
		Long: `Clear what firn status keeps showing about a node: that it has moved, that a copy of its
disk has run, that it has conflicting entries, or that it could not check a full copy of the
store. A warning returns if its cause does.

The nodes that firn cluster recover has given up refuse appends once they hear of it. With
--recovery, they take appends again, as a separate cluster. Use it only if the recovery was
a mistake, and stop the recovered node first. Give --addr the address of one of these nodes.

See firn docs guides/copied-disks.`,
		RunE: func(cmd *cobra.Command, words []string) error {
			if recovery == (len(words) > 0) {
				return usage("specify either a node id or --recovery")
			}
			return c.connected(cmd, func(s *session) error {
				if recovery {
					return s.changeMembers("dismissed", "", s.db.DismissRecovery(s.ctx, s.address()))
				}
				return s.changeMembers("dismissed", words[0], s.db.Dismiss(s.ctx, words[0]))
			})
		},
	}
	cmd.Flags().BoolVar(&recovery, "recovery", false, "take appends again, although the cluster was recovered without these nodes")
	return cmd
}
