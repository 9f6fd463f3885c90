package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/snapshot/history"
)

func newBlameCommand(c *console) *cobra.Command {
	var o flags.Past
	cmd := newPastCommand(c, "blame STREAM [PATH]", "Show which event last changed each field of a stream's state", "STREAM", "[PATH]")
	cmd.Long = `For each field of a stream's state, show the event that last changed it, with the
event's time and actor. An event that writes the same value again does not count as a
change.

PATH is a JSON Pointer (RFC 6901) that restricts the output to one field, or to the
fields nested in it.

See firn docs guides/time-travel.`
	cmd.Example = `  firn blame order-42
  firn blame order-42 /customer --at 2026-03-01`
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		q := firn.BlameQuery{}
		if len(words) > 1 {
			q.Path = words[1]
		}
		var err error
		if q.StateQuery, err = o.Query(c.nowFor(o.At), words[0]); err != nil {
			return err
		}
		return c.connected(cmd, func(s *session) error { return runBlame(s, q) })
	}
	o.Add(cmd.Flags())
	return cmd
}

func runBlame(s *session, q firn.BlameQuery) error {
	blame, err := s.db.Blame(s.ctx, q)
	if err != nil {
		return err
	}
	if err := s.notePast(q.At, &blame.State); err != nil {
		return err
	}
	for i := range blame.Fields {
		f := &blame.Fields[i]
		value := output.JSON("value", f.Value)
		value.Text = history.Shown(f.Value)
		path := output.Text("path", f.Path)
		path.Text = history.Clean(f.Path)
		if err := s.print.As(output.Blame).Row(append([]output.Field{path, value}, causeFields(s.print, f.Event)...)...); err != nil {
			return err
		}
	}
	return nil
}

// causeFields say of an event when it was, what, and by whom; null where there is
// none.
func causeFields(p *output.Printer, e *firn.EventInfo) []output.Field {
	none := func(name string) output.Field { return output.Value(name, "-", []byte("null")) }
	if e == nil {
		return []output.Field{none("revision"), none("position"), none("time"), none("type"), none("actor"), none("id")}
	}
	actor := output.TextOrNull("actor", e.Actor)
	if e.ClaimedActor != "" {
		actor.Text = history.Author(e.Actor, e.ClaimedActor)
	}
	fields := []output.Field{output.Number("revision", e.Revision), output.Number("position", e.Position), output.Time("time", e.Time), output.Text("type", e.Type), actor, output.Text("id", e.ID.String())}
	if p.Format == "json" && e.ClaimedActor != "" {
		fields = append(fields, output.Text("claimed_actor", e.ClaimedActor))
	}
	return fields
}
