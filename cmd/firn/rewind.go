package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
)

func newRewindCommand(c *console) *cobra.Command {
	var to string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "rewind NAME --to P",
		Short: "Move a group back or forward to a point in time",
		Long: `Move a consumer group back or forward, so that it continues after the given point in
time. The group's events after that point are delivered again, and any of them that were
parked are removed from the parked list.

Use --to end to skip all existing events.`,
		Example: `  firn group rewind billing --to 2026-03-01 --dry-run
  firn group rewind billing --to @70000`,
		Args:              cmdline.Args("NAME"),
		ValidArgsFunction: c.completeGroups,
		RunE: func(cmd *cobra.Command, words []string) error {
			if to == "" {
				return usage("--to is missing: a position, a timestamp, start or end")
			}
			p, err := times.ParsePoint("--to", to, false, c.now())
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error {
				r, err := s.db.Rewind(s.ctx, words[0], p, dryRun)
				if err != nil {
					return err
				}
				fields := append([]output.Field{output.Text("group", words[0])}, output.Fields(jsonapi.Rewound(r))...)
				return s.print.Object(append(fields, output.Bool("dry_run", dryRun))...)
			})
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "point in time to continue after: a position, a timestamp, start or end")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "report how many events would be redelivered, without changing the group")
	return cmd
}
