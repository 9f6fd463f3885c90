package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
)

func newRewindCommand(c *console) *cobra.Command {
	var to string
	var preview previewFlags
	cmd := &cobra.Command{
		Use:   "rewind NAME --to P",
		Short: "Move a group back or forward to a point in time",
		Long: `Move a consumer group back or forward, so that it continues after the given point in
time. The group's events after that point are delivered again, and any of them that were
parked are removed from the parked list.

Use --to end to skip all existing events.`,
		Example: `  firn group rewind billing --to 2026-03-01 --dry-run
  firn group rewind billing --to @70000`,
		Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if to == "" {
				return usage("--to is required; use a position, a timestamp, start or end")
			}
			p, err := c.parsePoint("--to", to, false)
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runRewind(s, words[0], p, &preview) })
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "point in time to continue after: a position, a timestamp, start or end")
	preview.add(cmd.Flags())
	return cmd
}

func runRewind(s *session, group string, to firn.Point, preview *previewFlags) error {
	return s.change(preview, previewedChange{
		commitsDryRun: true,
		preview:       func(v *deploy.Previewer) *deploy.Preview { return v.Rewind(s.ctx, group, to) },
		commit: func(p *deploy.Preview) error {
			r, err := s.db.Rewind(s.ctx, group, to, preview.dryRun)
			if err != nil {
				return err
			}
			p.Undo = deploy.UndoRewind(group, r)
			fields := append([]output.Field{output.Text("group", group)}, output.Fields(r)...)
			return s.print.Object(append(fields, output.Bool("dry_run", preview.dryRun))...)
		},
	})
}
