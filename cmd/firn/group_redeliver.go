package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/times"
)

type redeliverOptions struct {
	ids, streams, types []string
	from, to, where     string
	yes, dryRun         bool
}

func newRedeliverCommand(c *console) *cobra.Command {
	var o redeliverOptions
	cmd := &cobra.Command{
		Use:   "redeliver NAME",
		Short: "Deliver selected events again, handled or not",
		Long: fmt.Sprintf(`Deliver selected events again, whether or not the group has handled them. They are marked
as replays. An event must be visible, and match the group's filter and all your flags.

The command counts the events first, and asks unless you pass --yes. It takes at most %d
events at a time; for more, or for hidden events, use firn group rewind.

See firn docs guides/stuck-processes.`, firn.RedeliveryMax),
		Example: `  firn group redeliver billing --stream order-42
  firn group redeliver billing --types OrderPaid --from 2h --where '.currency == "CHF"'`,
		Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			which, err := o.selection(cmd.Flags(), c.nowFor(o.from, o.to))
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runRedeliver(s, words[0], which, &o) })
		},
	}
	f := cmd.Flags()
	flags.AddList(f, &o.ids, "id", "only events with these ids, comma-separated; may be repeated")
	flags.AddRepeatable(f, &o.streams, "stream", "only events of this stream; may be repeated")
	flags.AddList(f, &o.types, "types", "only events of these types, comma-separated; may be repeated")
	f.StringVar(&o.from, "from", "", "only events from this position or time on")
	f.StringVar(&o.to, "to", "", "only events up to this position or time")
	f.StringVar(&o.where, "where", "", "only events whose data meets this jq condition; $event is the whole event")
	f.BoolVar(&o.yes, "yes", false, "do not ask for confirmation")
	f.BoolVar(&o.dryRun, "dry-run", false, "only count the events")
	return cmd
}

func (o *redeliverOptions) selection(f *pflag.FlagSet, now time.Time) (which firn.Redelivery, err error) {
	for _, name := range []string{"id", "stream", "types", "from", "to", "where"} {
		if f.Changed(name) && strings.TrimSpace(f.Lookup(name).Value.String()) == "" { // as from an unset variable
			return which, usage("--%s is empty; set a value, or omit the flag", name)
		}
	}
	which = firn.Redelivery{Streams: o.streams, Types: o.types, Where: o.where}
	for _, text := range o.ids {
		id, err := firn.ParseID(strings.TrimSpace(text))
		if err != nil {
			return which, usage("--id %v", err)
		}
		which.IDs = append(which.IDs, id)
	}
	// With one stream a bare number reads like a revision, which Check refuses.
	if which.From, err = times.ParsePoint("--from", o.from, len(o.streams) == 1, now); err != nil {
		return which, err
	}
	if which.To, err = times.ParsePoint("--to", o.to, len(o.streams) == 1, now); err != nil {
		return which, err
	}
	return which, which.Check()
}

func runRedeliver(s *session, group string, which firn.Redelivery, o *redeliverOptions) error {
	s.patience.Rest() // a condition may have to read all events
	which.DryRun = true
	counts, err := s.db.Redeliver(s.ctx, group, which)
	if err != nil {
		return err
	}
	_, _ = fmt.Fprint(s.err, redeliveryText(&counts, &which))
	if which.Types != nil {
		s.noteRedeliveredTypes(group, which.Types)
	}
	if counts.Count() > counts.Pending && !o.dryRun {
		if !o.yes {
			if err := s.ask("Redeliver them to the group " + group + "?"); err != nil {
				return err
			}
			s.patience.Rest()
		}
		which.DryRun, which.Through = false, counts.Through
		if counts, err = s.db.Redeliver(s.ctx, group, which); err != nil {
			return err
		}
		s.notePausedGroup(group)
	}
	fields := append([]output.Field{output.Text("group", group), output.Number("count", counts.Count())}, output.Fields(counts)...)
	return s.print.Object(append(fields, output.Bool("dry_run", o.dryRun))...)
}

// noteRedeliveredTypes prints the notes on --types. A failure does not fail the command.
func (s *session) noteRedeliveredTypes(group string, types []string) {
	if info, err := deploy.ExactGroupInfo(s.ctx, s.db, group); err == nil {
		s.noteUnmatched(dryrun.Filter{Stream: info.Group.Stream, Categories: []string{info.Group.Category}, Types: types, OfCondition: true})
	}
}

func redeliveryText(counts *firn.Redelivered, which *firn.Redelivery) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s selected\n", plural(counts.Count(), "event"))
	for _, part := range []struct {
		count  uint64
		effect string
	}{
		{counts.Handled, "handled, dropped or passed: delivered again"},
		{counts.Parked, "parked: replayed, followed by any events that wait"},
		{counts.Retrying, "retrying: delivered at once"},
		{counts.Waiting, "waiting for a parked event: delivered ahead of it, out of order"},
		{counts.Pending, "in flight or yet to come: delivered only once"},
	} {
		if part.count > 0 {
			fmt.Fprintf(&text, "  %d %s\n", part.count, part.effect)
		}
	}
	if counts.Estimated {
		text.WriteString("  fewer may arrive: this KurrentDB subscription skips the events outside its own filter\n")
	}
	if counts.Count() == 0 && which.Where != "" {
		text.WriteString("  in --where, . is the event's data, as in .total > 100\n")
	}
	return text.String()
}
