package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newStateCommand(c *console) *cobra.Command {
	var o flags.Past
	var occurred bool
	cmd := newPastCommand(c, "state STREAM", "Show a stream's state, now or at any point in time", "STREAM")
	cmd.Long = `Show a stream's state, now or as of any point in time. The state is the result of
applying a fold to the stream's events. The current folds and upcasters are always used,
even for a past state.

A fold's arithmetic is exact for decimals of up to 100 digits, unless firn fold list
shows that the fold uses binary numbers.

With --occurred, a timestamp in --at refers to when events occurred instead of when they
were recorded. The events are applied in the order in which they occurred, so the result
is what was true at that time, including corrections that were recorded later. See
firn docs guides/time-travel#back-dated-events.`
	cmd.Example = `  firn state order-42
  firn state order-42 --at 2026-03-01
  firn state order-42 --at 5 --fold merge`
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		q, err := o.Query(c.nowFor(o.At), words[0])
		if err != nil {
			return err
		}
		if occurred && q.At.Kind() != firn.PointMoment {
			return usage("--occurred requires --at with a timestamp, such as 2026-03-01; revisions and positions do not need it")
		}
		q.Occurred = occurred
		return c.connected(cmd, func(s *session) error { return runState(s, q) })
	}
	o.Add(cmd.Flags())
	cmd.Flags().BoolVar(&occurred, "occurred", false, "compare the timestamp in --at with when events occurred, not when they were recorded")
	return cmd
}

func runState(s *session, q firn.StateQuery) error {
	state, err := s.db.State(s.ctx, q)
	if err != nil {
		return err
	}
	if err := s.notePast(q.At, &state); err != nil {
		return err
	}
	for _, warning := range state.Warnings {
		_, _ = fmt.Fprintln(s.err, "firn: warning:", escape.Line(warning))
	}
	fields := append(placeFields(&state), indented(s.print, "state", state.State))
	if s.print.Format == "json" { // the other formats have the note
		fields = append(fields, output.Bool("partial", state.Partial))
		if len(state.Warnings) > 0 {
			fields = append(fields, list("warnings", state.Warnings))
		}
	}
	return s.print.Object(fields...)
}
