package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

type unsettledCalls interface {
	Unsettled(ctx context.Context, group string) (firn.Unsettled, error)
}

func newGroupShowCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show a consumer group's settings and progress", Args: cmdline.Args("NAME"),
		Long: fmt.Sprintf(`Show a consumer group's settings and progress. The command also lists events that are in
flight or waiting for a retry, up to %d of each, with their age and last error.`, firn.UnsettledMax),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error { return runGroupShow(s, words[0]) })
		},
	}
}

func runGroupShow(s *session, name string) error {
	info, err := s.db.GroupInfo(s.ctx, name)
	if err != nil {
		return err
	}
	if g := &info.Group; group.IsPaced(g) && !g.Paused && info.Consumers > 0 && info.Lag > info.InFlight+info.Retrying {
		why := group.DescribePace(g)
		if info.InFlight < uint64(g.Concurrency) {
			why += "; after a change of leader or a lost connection, slots stay taken for one lease"
		}
		_, _ = fmt.Fprintln(s.err, "firn: note: events wait for their turn, because the group delivers", why)
	}
	fields := s.groupInfoFields(&info)
	if s.print.Extended() {
		output.Replace(fields, output.Estimate("lag", info.Lag, info.LagExact))
	}
	if info.InFlight == 0 && info.Retrying == 0 {
		return s.print.Object(fields...)
	}
	unsettled, err := s.db.Unsettled(s.ctx, name)
	if err != nil { // the rest is still worth showing
		_, _ = fmt.Fprintln(s.err, "firn: warning: the events in flight and the retries cannot be listed:", escape.Line(err.Error()))
		return s.print.Object(fields...)
	}
	if s.print.Format == "table" {
		if err := s.print.Object(fields...); err != nil {
			return err
		}
		return s.unsettledTable(&unsettled)
	}
	var events [][]byte
	for _, e := range jsonapi.UnsettledOf(&unsettled).Events {
		events = append(events, output.ObjectLine(output.Fields(e)))
	}
	return s.print.Object(append(fields, output.JSON("unsettled", jsonline.List(events)), output.Bool("unsettled_more", unsettled.More))...)
}

func (s *session) unsettledTable(all *firn.Unsettled) error {
	now := s.storeNow()
	if len(all.Events) > 0 {
		_, _ = fmt.Fprintln(s.print.W)
	}
	for i := range all.Events {
		e := &all.Events[i]
		state := "in flight for " + roughly(e.Held)
		if wait := e.Due.Sub(now); !e.InFlight && wait > 0 {
			state = "retry in " + roughly(wait)
		} else if !e.InFlight {
			state = "retry is due"
		}
		err := s.print.As(output.Unsettled).Row(output.Text("state", state), output.Text("stream", e.Stream), output.Number("revision", e.Revision), output.Text("type", e.Type),
			output.Text("age", roughly(e.Age)), output.Number("failures", e.Failures), output.Text("last_error", e.LastError))
		if err != nil {
			return err
		}
	}
	if err := s.print.Settle(); err != nil || !all.More {
		return err
	}
	_, err := fmt.Fprintln(s.print.W, "and more")
	return err
}

// roughly rounds a duration for people.
func roughly(d time.Duration) string {
	if d < time.Second {
		return d.Round(time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}
