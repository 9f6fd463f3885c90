package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/jsonapi"
	"github.com/firndb/firn/internal/jsonline"
)

func newViewCheckCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "check FILE|-",
		Short: "Try a view on the stored events before it is put to use",
		Long: `Try a view on the stored events for a few seconds, and report its first failures, its
largest row, its speed, and an estimate of its size on disk. It also tries the events as
erasures would leave them. Nothing is changed. The exit status is 1 if a row fails. Partial
rows, and events that have a rule but no key, are warnings.`,
		Example: `  firn view check permits.yaml`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			source, _, err := c.readDefinition(words[0])
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runViewCheck(s, source) })
		},
	}
}

func runViewCheck(s *session, source []byte) error {
	check, err := s.db.CheckView(s.ctx, source)
	if err != nil {
		return err
	}
	texts, objects := []string{fmt.Sprint(check.Failed)}, make([][]byte, len(check.Failures))
	for i, f := range check.Failures {
		texts = append(texts, fmt.Sprintf("%s/%d @%d %s: %s", f.Stream, f.Revision, f.Position, f.Type, f.Reason))
		objects[i] = output.ObjectLine(output.Fields(jsonapi.ViewFailure(f)))
	}
	fields := []output.Field{output.Bool("ok", check.Failed == 0)}
	fields = append(fields, output.Fields(jsonapi.ViewCheckOf(&check), "name", "events", "complete", "rows", "largest_key", "largest_bytes", "events_per_second", "failed")...)
	fields = append(fields, output.Lines("failures", texts, jsonline.List(objects)))
	if s.print.Format == "json" { // people get the warnings
		fields = append(fields, output.Number("partial", check.Partial), output.Number("keyless", check.Keyless))
		fields = append(fields, output.Fields(jsonapi.ViewCheckOf(&check), "estimated_bytes")...)
	} else {
		fields = append(fields, sizeField("estimated_size", check.EstimatedBytes))
	}
	if err := s.print.Object(fields...); err != nil {
		return err
	}
	for _, warning := range check.Warnings {
		fmt.Fprintln(s.err, "firn: warning:", escape.Line(warning))
	}
	if !check.Complete {
		fmt.Fprintf(s.err, "firn: the check reached its limit of time or disk space after %s; later ones were not tried\n", plural(check.Events, "event"))
	}
	s.watchEffects(&firn.Definition{Class: firn.ViewDefinition, Name: check.Name, Source: source})()
	if check.Failed > 0 {
		return firn.Errorf(firn.ErrProgram, "the view %s has %s", check.Name, plural(check.Failed, "failed row"))
	}
	return nil
}
