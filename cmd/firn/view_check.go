package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

func newViewCheckCommand(c *console) *cobra.Command {
	var strict failOnWarning
	cmd := &cobra.Command{
		Use:   "check FILE|-",
		Short: "Test a view against the stored events before you create it",
		Long: `Test a view against the stored events for a few seconds. The report shows the first
failures, the largest row, the throughput and the estimated size on disk. The events are
also tested as they would be after an erasure. Nothing is changed.

The exit status is 1 if a row fails. Partial rows (rows computed without a stream's
earlier, removed events) and events that have a rule but no key produce only warnings.
So do likely mistakes, such as a misspelt field or items that overwrite each other.`,
		Example: `  firn view check permits.yaml`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			source, _, err := c.readDefinition(words[0])
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runViewCheck(s, source, strict) })
		},
	}
	strict.addFlag(cmd)
	return cmd
}

func runViewCheck(s *session, source []byte, strict failOnWarning) error {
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
	for _, warning := range check.Warnings {
		fmt.Fprintln(s.err, "firn: warning:", escape.Line(warning))
	}
	s.printNotes(check.Notes)
	if !check.Complete {
		fmt.Fprintf(s.err, "firn: the check reached its limit of time or disk space after %s; later ones were not tried\n", plural(check.Events, "event"))
	}
	s.watchEffects(&firn.Definition{Class: firn.ViewDefinition, Name: check.Name, Source: source})()
	if check.Failed > 0 {
		return firn.Errorf(firn.ErrProgram, "the view %s has %s", check.Name, plural(check.Failed, "failed row"))
	}
	if bool(strict) && !check.Complete {
		return errors.New("--fail-on-warning needs every event, but the check has tried only some; use firn apply --dry-run --all --fail-on-warning")
	}
	return strict.check(check.Warnings)
}
