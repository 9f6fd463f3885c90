package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/shell"
)

type repairCalls interface {
	Outstanding(ctx context.Context, q firn.OutstandingQuery) (firn.Outstanding, error)
	Redeliver(ctx context.Context, group string, which firn.Redelivery) (firn.Redelivered, error)
}

func newOutstandingCommand(c *console) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "outstanding STREAM",
		Short: "Show a stream's pending schedules and unhandled events",
		Long: `Show what is yet to happen for a stream: its pending and failed schedules, and for each
consumer group the events that are pending, in flight, retrying, parked or waiting, with
the last error.

See firn docs guides/stuck-processes.`,
		Example: `  firn outstanding payout-17
  firn outstanding payout-17 --all`,
		Args: cmdline.Args("STREAM"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error { return runOutstanding(s, words[0], all) })
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, fmt.Sprintf("show the state of each of the last %d events, handled or not", firn.OutstandingEventsMax))
	return cmd
}

const restrictedNote = "your permissions may hide groups and schedules"

func runOutstanding(s *session, stream string, all bool) error {
	info, streamErr := s.db.Stream(s.ctx, stream, firn.Point{})
	q := firn.OutstandingQuery{Stream: stream}
	if all {
		q.Count = min(uint64(info.Revision)+1, firn.OutstandingEventsMax)
		q.From = info.Revision + 1 - firn.Revision(q.Count)
	}
	found, err := s.db.Outstanding(s.ctx, q)
	if err != nil {
		return err
	}
	if streamErr != nil && len(found.Schedules) == 0 { // a misspelt name must not look like a finished process
		return streamErr
	}
	if q.From > 0 {
		_, _ = fmt.Fprintf(s.err, "firn: the events before revision %d are left out\n", q.From)
	}
	if found.Restricted && s.forAssistant {
		s.printNotes([]string{restrictedNote})
	}
	if s.print.Format == "json" {
		line, err := jsonapi.Marshal(jsonapi.OutstandingOf(&found))
		if err != nil {
			return err
		}
		return s.print.Line(line)
	}
	for _, line := range outstandingLines(stream, &found, s.storeNow()) {
		line = s.print.Shown("", escape.Cell(line))
		if !strings.Contains(line, ": firn ") { // a command stays on one line, to be copied
			line = s.print.Wrap(line)
		}
		if _, err := fmt.Fprintln(s.print.W, line); err != nil {
			return err
		}
	}
	return nil
}

func outstandingLines(stream string, o *firn.Outstanding, now time.Time) (lines []string) {
	for i := range o.Groups {
		lines = append(lines, streamGroupLines(stream, &o.Groups[i], now)...)
	}
	if len(o.Groups) == 0 {
		lines = append(lines, "no consumer groups")
	}
	lines = append(lines, scheduleLines(o)...)
	if len(o.Schedules) == 0 {
		lines = append(lines, "no pending schedules")
	}
	if o.Restricted {
		lines = append(lines, restrictedNote)
	}
	return lines
}

func streamGroupLines(stream string, g *firn.StreamGroup, now time.Time) []string {
	title := fmt.Sprintf("group %s (%s)", g.Group, groupCondition(g))
	if len(g.Events) == 0 && !g.More {
		return []string{title + ": nothing outstanding"}
	}
	lines := []string{title}
	for i := range g.Events {
		e := &g.Events[i]
		lines = append(lines, fmt.Sprintf("  %d %s: %s", e.Revision, cmp.Or(e.Type, "(hidden)"), statusText(e, now)))
	}
	if g.More {
		lines = append(lines, "  there may be more unhandled events")
	}
	if g.MayConsume && slices.ContainsFunc(g.Events, func(e firn.EventStatus) bool { return e.State == firn.DeliveryParked }) {
		lines = append(lines, "  to retry: firn group replay "+shell.Quote(g.Group)+" --stream "+shell.Quote(stream))
	}
	return lines
}

func groupCondition(g *firn.StreamGroup) string {
	if g.Paused {
		return "paused"
	}
	return plural(uint64(g.Consumers), "consumer")
}

func statusText(e *firn.EventStatus, now time.Time) string {
	text := strings.ReplaceAll(string(e.State), "_", " ")
	switch {
	case e.State == firn.DeliveryWaiting:
		text += fmt.Sprint(" for revision ", e.WaitsFor)
	case e.State == firn.DeliveryPassed:
		text += ", and may not have been delivered"
	case e.State == firn.DeliveryRetrying && e.Time.After(now):
		text += " in " + roughly(e.Time.Sub(now))
	}
	if e.Failures > 0 {
		text += " after " + plural(uint64(e.Failures), "failed attempt")
	}
	if e.LastError != "" {
		text += ": " + e.LastError
	}
	return text
}

func scheduleLines(o *firn.Outstanding) (lines []string) {
	for i := range o.Schedules {
		s := &o.Schedules[i]
		line := fmt.Sprintf("schedule %s: %s at %s", s.Key, strings.Join(s.Types, ", "), jsonline.FormatTime(s.Due))
		if repeats := jsonapi.ScheduleOf(&s.ScheduleInfo).Repeats(); repeats != "" {
			line += ", repeats " + repeats
		}
		switch {
		case s.Reason != nil:
			line += fmt.Sprintf(", %s: %s", s.State, s.Reason.Message)
		case o.SchedulesPaused:
			line += ", but schedules are paused"
		}
		lines = append(lines, line)
	}
	if o.MoreSchedules {
		lines = append(lines, "there are more schedules")
	}
	return lines
}
