package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
)

type truncateOptions struct {
	stream  string
	before  uint64
	preview previewFlags
}

func newTruncateCommand(c *console) *cobra.Command {
	var o truncateOptions
	cmd := &cobra.Command{
		Use:   "truncate STREAM --before N",
		Short: "Remove a stream's events before a revision",
		Long: `Remove a stream's events before a revision. Reads do not return them, as of any point
in time. A consumer group that existed before still gets them until a scavenge, also
after a rewind. To end that, tombstone or erase the stream.

See firn docs guides/retention.`,
		Args: cmdline.Args("STREAM"),
		RunE: func(cmd *cobra.Command, words []string) error {
			o.stream = words[0]
			if !cmd.Flags().Changed("before") {
				return usage("--before is required; specify the first revision to keep")
			}
			return c.connected(cmd, func(s *session) error { return runTruncate(s, o) })
		},
	}
	f := cmd.Flags()
	f.Uint64Var(&o.before, "before", 0, "first revision to keep")
	o.preview.add(f)
	o.preview.addExamples(f)
	return cmd
}

func runTruncate(s *session, o truncateOptions) error {
	info, err := s.db.Stream(s.ctx, o.stream, firn.Point{})
	if err != nil {
		return err
	}
	before := firn.Revision(o.before)
	gone := deploy.EventsBefore(&info, before)
	fields := []output.Field{output.Text("stream", o.stream), output.Number("before", before), output.Number("events", gone)}
	return s.change(&o.preview, previewedChange{
		question: fmt.Sprintf("This removes %s of %q before revision %d, from every point in time. Continue?", plural(gone, "event"), o.stream, before),
		fields:   fields,
		preview:  func(v *deploy.Previewer) *deploy.Preview { return v.Truncate(s.ctx, &info, before) },
		commit: func(*deploy.Preview) error {
			at, err := s.db.Change(s.ctx, o.stream, firn.Any, firn.Truncate{Before: before})
			if err != nil {
				return err
			}
			return s.print.Object(append(fields, output.Number("position", at))...)
		},
	})
}
