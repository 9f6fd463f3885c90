package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
)

func newStateCommand(c *console) *cobra.Command {
	var o flags.Past
	var occurred bool
	cmd := newPastCommand(c, "state STREAM", "Show a stream's state, now or at any point in time", "STREAM")
	cmd.Long = `Show a stream's state, now or as of any point in time. The state is the result of
applying a fold to the stream's events. The current folds and upcasters are always used,
even for a past state.

A fold's arithmetic is exact for decimals of up to 15 digits, unless firn fold list
shows that the fold uses binary numbers.

With --occurred, a timestamp in --at refers to when events occurred instead of when they
were recorded, which is useful for imported events. The result is the state at the
stream's last event that had occurred by that time.`
	cmd.Example = `  firn state order-42
  firn state order-42 --at 2026-03-01
  firn state order-42 --at 5 --fold merge`
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		q, err := o.Query(c.now(), words[0])
		if err != nil {
			return err
		}
		return c.connected(cmd, func(s *session) error { return runState(s, q, occurred) })
	}
	o.Add(cmd.Flags())
	cmd.Flags().BoolVar(&occurred, "occurred", false, "compare the timestamp in --at with when events occurred, not when they were recorded")
	return cmd
}

func runState(s *session, q firn.StateQuery, occurred bool) error {
	if occurred {
		if err := s.byOccurrence(&q); err != nil {
			return err
		}
	}
	state, err := s.db.State(s.ctx, q)
	if err != nil {
		return err
	}
	if err := s.notePast(q.At, &state); err != nil {
		return err
	}
	fields := append(placeFields(&state), indented(s.print, "state", state.State))
	if s.print.Format == "json" { // the other formats have the note
		fields = append(fields, output.Bool("partial", state.Partial))
	}
	return s.print.Object(fields...)
}

// byOccurrence makes of a moment, at which events occurred, the revision of the
// last one that had occurred by then: where they were recorded later, as when
// they were imported, the times of the store do not know it. The stream is read
// through for that.
func (s *session) byOccurrence(q *firn.StateQuery) error {
	if q.At.Kind() != firn.PointMoment {
		return usage("--occurred is for --at with a timestamp, like 2026-03-01; revisions and positions do not need it")
	}
	moment := q.At.Moment()
	var found firn.Point
	var later, between uint64 // events that occurred afterwards: since the one found, and before it
	read := firn.Query{Stream: q.Stream, Raw: true, Consistency: q.Consistency}
	err := patience.Each(s.patience, s.db.Read(s.ctx, read), func(e *firn.Event) error {
		if occurredAt(e).After(moment) {
			later++
			return nil
		}
		found = firn.RevisionPoint(e.Revision)
		between, later = between+later, 0
		return nil
	})
	if err != nil {
		return err
	}
	if found.IsZero() {
		return firn.Errorf(firn.ErrBeforeStore, "no event of stream %q had occurred by %s", q.Stream, q.At)
	}
	q.At = found
	if between > 0 {
		_, err = fmt.Fprintf(s.err, "firn: the stream is not in the order in which its events occurred: %s that occurred later is recorded before revision %s, and is in this state\n",
			plural(between, "event"), found)
	}
	return err
}
