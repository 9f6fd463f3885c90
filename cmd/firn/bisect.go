package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newBisectCommand(c *console) *cobra.Command {
	var o flags.Past
	var q firn.BisectQuery
	cmd := newPastCommand(c, "bisect STREAM --where EXPR", "Find the event that first made a condition on a stream's state true", "STREAM")
	cmd.Long = `Find the first event after which a condition on the stream's state is true. The
condition is a jq expression, in which . is the state and $event is the event that
produced that state.

It tests the state after every event, so it also finds a condition that was true only for
a while.

See firn docs guides/time-travel.`
	cmd.Example = `  firn bisect account-7 --where '.balance < 0'
  firn bisect order-42 --where '.items | length > 3'`
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		if q.Where == "" {
			return usage("--where is required; use a jq expression, such as '.balance < 0'")
		}
		var err error
		if q.StateQuery, err = o.Query(c.nowFor(o.At), words[0]); err != nil {
			return err
		}
		return c.connected(cmd, func(s *session) error { return runBisect(s, q) })
	}
	f := cmd.Flags()
	f.StringVar(&q.Where, "where", "", "condition to search for, as a jq expression on the state")
	o.Add(f)
	return cmd
}

func runBisect(s *session, q firn.BisectQuery) error {
	b, err := s.db.Bisect(s.ctx, q)
	if err != nil {
		return err
	}
	if err := s.notePast(q.At, &b.State); err != nil {
		return err
	}
	s.printNotes(b.State.Warnings)
	if b.Skipped > 0 {
		s.printNotes([]string{fmt.Sprintf("the beginning of %q is hidden, so the search starts at the first snapshot that covers it, and skips %s", q.Stream, plural(b.Skipped, "event"))})
	}
	if note := bisectNote(&b); note != "" {
		if _, err := fmt.Fprintf(s.err, "firn: %s\n", note); err != nil {
			return err
		}
	}
	fields := append([]output.Field{output.Text("stream", q.Stream), output.Text("fold", b.State.Fold), output.Bool("found", b.Found)}, causeFields(s.print, b.Event)...)
	fields = append(fields, output.Bool("at_start", b.AtStart), output.Bool("at_end", b.AtEnd), output.Number("changes", b.Changes), output.Bool("exact", b.Exact))
	if b.Skipped > 0 {
		fields = append(fields, output.Number("skipped", b.Skipped))
	}
	return s.print.Object(append(fields, indented(s.print, "had", b.Had), indented(s.print, "state", b.HasState))...)
}

// bisectNote says what whoever reads the answer may not expect.
func bisectNote(b *firn.Bisected) string {
	switch {
	case b.AtStart && b.Event.Revision > b.State.Begun:
		return fmt.Sprintf("the condition already holds at revision %d, the first one searched", b.Event.Revision)
	case b.Skipped > 0 && !b.Found:
		return "the condition does not hold after any event that was searched"
	case b.AtStart:
		return "the condition already holds after the first event"
	case !b.Found:
		return "the condition does not hold after any visible event of the stream"
	case !b.AtEnd:
		return "the condition no longer holds at the end"
	}
	return ""
}
