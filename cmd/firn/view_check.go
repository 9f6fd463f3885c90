package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

func newViewCheckCommand(c *console) *cobra.Command {
	var accepted deploy.Acceptance
	cmd := &cobra.Command{
		Use:   "check FILE|-",
		Short: "Test a view against the stored events before you create it",
		Long: `Build a view for a few seconds, and report the first failures, the largest row, the
throughput and the estimated size on disk. Then test it against all stored events, also
as they would be after an erasure. Nothing is changed.

The exit status is 1 if anything fails, or if a deployment would stop at a harmful
effect or a likely mistake.`,
		Example: `  firn view check permits.yaml`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			source, _, err := c.readDefinition(words[0])
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runViewCheck(s, source, accepted) })
		},
	}
	addAccept(cmd.Flags(), &accepted)
	return cmd
}

func runViewCheck(s *session, source []byte, accepted deploy.Acceptance) error {
	check, err := s.db.CheckView(s.ctx, source)
	if err != nil {
		return err
	}
	texts, objects := []string{fmt.Sprint(check.Failed)}, make([][]byte, len(check.Failures))
	for i, f := range check.Failures {
		texts = append(texts, fmt.Sprintf("%s/%d @%d %s: %s", f.Stream, f.Revision, f.Position, f.Type, f.Reason))
		objects[i] = output.ObjectLine(output.Fields(f))
	}
	fields := []output.Field{output.Bool("ok", check.Failed == 0)}
	fields = append(fields, output.Fields(&check, "name", "events", "complete", "rows", "largest_key", "largest_bytes", "events_per_second", "failed")...)
	fields = append(fields, output.Lines("failures", texts, jsonline.List(objects)))
	if s.print.Format == "json" { // people get the warnings
		fields = append(fields, output.Number("partial", check.Partial), output.Number("keyless", check.Keyless))
		fields = append(fields, output.Fields(&check, "estimated_bytes")...)
	} else {
		fields = append(fields, s.sizeField("estimated_size", check.EstimatedBytes))
	}
	if err := s.print.Object(fields...); err != nil {
		return err
	}
	if check.Failed > 0 {
		err = firn.Errorf(firn.ErrProgram, "the view %s has %s", check.Name, plural(check.Failed, "failed row"))
	}
	_ = s.print.W.Flush() // the command's last flush reports the error
	next := &firn.Definition{Class: firn.ViewDefinition, Name: check.Name, Source: source}
	return s.check(next, deploy.Options{}, accepted, func(*dryrun.Report) error { return err })
}
