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

The command tests the first and last states and a sample of the states between them,
then runs a binary search on the range in which the condition became true. If the
condition changes more than once among the tested states, the search may miss an earlier
event, and the output says so. Use --scan to test every event.

See firn docs guides/time-travel.`
	cmd.Example = `  firn bisect account-7 --where '.balance < 0'
  firn bisect order-42 --where '.items | length > 3' --scan`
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
	f.BoolVar(&q.Scan, "scan", false, "test the state after every event; slower, but exact")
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
	if note := bisectNote(&b, q.Scan); note != "" {
		if _, err := fmt.Fprintf(s.err, "firn: %s\n", note); err != nil {
			return err
		}
	}
	fields := append([]output.Field{output.Text("stream", q.Stream), output.Text("fold", b.State.Fold), output.Bool("found", b.Found)}, causeFields(s.print, b.Event)...)
	fields = append(fields, output.Bool("at_start", b.AtStart), output.Bool("at_end", b.AtEnd), output.Number("changes", b.Changes), output.Bool("exact", b.Exact), output.Number("loads", b.Loads))
	if b.Skipped > 0 {
		fields = append(fields, output.Number("skipped", b.Skipped))
	}
	return s.print.Object(append(fields, indented(s.print, "had", b.Had), indented(s.print, "state", b.HasState))...)
}

// bisectNote says what whoever reads the answer may not expect.
func bisectNote(b *firn.Bisected, scanned bool) string {
	switch {
	case b.AtStart && b.Event.Revision > b.State.Begun:
		return fmt.Sprintf("the condition already holds at revision %d, the first one searched", b.Event.Revision)
	case b.Skipped > 0 && scanned && !b.Found:
		return "the condition does not hold after any event that was searched"
	case b.AtStart:
		return "the condition already holds after the first event"
	case b.Doubtful() && !scanned:
		return fmt.Sprintf("the condition changes more than once: %d times among the states that were checked; use --scan to be sure of finding the first event", b.Changes)
	case !b.Found && b.Exact:
		return "the condition does not hold after any visible event of the stream"
	case !b.Found:
		return "the condition does not hold at the end, or in any state that was checked; use --scan to check every state"
	case !b.AtEnd:
		return "the condition no longer holds at the end"
	}
	return ""
}
