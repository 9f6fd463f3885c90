package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/connect/parquetout"
)

type exportOptions struct {
	flags.Filter
	flags.Freshness
	stream, category     string
	from, at             string
	upcast, acceptMissed bool
	into, endpoint       string
}

func newExportCommand(c *console) *cobra.Command {
	var o exportOptions
	cmd := &cobra.Command{
		Use:   "export [STREAM | --category C]",
		Short: "Export events as CloudEvents or Parquet",
		Long: `Print events as CloudEvents, one JSON object per line, in global order. The same events
always produce the same bytes, and firn import can read them.

With -o parquet, write one Parquet file to standard output. Add --into to write files
partitioned by day to a directory or a bucket; later runs add only new events. Exported
files never change, so after an erasure each run ends with exit status 1.

With --upcast, an event that cannot be upcast is exported as stored and reported on
standard error. The export continues, and ends with exit status 1. With --into, it fails
there instead.

See firn docs guides/integrations for Parquet.`,
		Example: `  firn export | gzip > store.ndjson.gz
  firn export --category order --at 2026-03-01
  firn export -o parquet > events.parquet
  firn export -o parquet --into s3://lake/events`,
		Args: cmdline.Args("[STREAM]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if len(words) > 0 {
				o.stream = words[0]
			}
			q, err := o.query(c)
			if err != nil {
				return err
			}
			parquet := c.output == "parquet"
			into, err := o.destination(c, parquet)
			switch {
			case err != nil:
				return err
			case c.output == "csv", cmd.Flags().Changed("output") && c.output != "json" && !parquet:
				return usage("firn export writes JSON lines, or Parquet with -o parquet; for CSV use firn sql -o csv")
			case parquet && into == nil && c.terminalOut:
				return errParquetOnTerminal
			case parquet:
				c.output = ""
			}
			return c.connected(cmd, func(s *session) error {
				if into != nil {
					return runExportInto(s, q, into)
				}
				return runExport(s, q, parquet)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.category, "category", "", "export only the streams of this category")
	o.Filter.Add(f)
	f.StringVar(&o.from, "from", "", "point in time to start from (default: start)")
	f.StringVar(&o.at, "at", "", "export the events as of this point in time")
	f.BoolVar(&o.upcast, "upcast", false, "apply upcasters instead of exporting events as stored")
	f.StringVar(&o.into, "into", "", "with -o parquet: directory or s3://BUCKET/PREFIX to add new events to")
	f.BoolVar(&o.acceptMissed, "accept-missed", false, "with --into: continue past events that were truncated or scavenged before they were exported")
	f.StringVar(&o.endpoint, "bucket-endpoint", "", "endpoint URL of the object storage provider (default: AWS)")
	o.Freshness.Add(f)
	return cmd
}

func (o *exportOptions) query(c *console) (firn.Query, error) {
	target := flags.Target{Stream: o.stream, Category: o.category, All: o.stream == "" && o.category == ""}
	q, err := o.Select(target)
	if err != nil {
		return q, err
	}
	q.Raw, q.Consistency, q.AcceptMissed = !o.upcast, o.Consistency(), o.acceptMissed
	if q.From, err = c.parsePoint("--from", o.from, q.Stream != ""); err != nil {
		return q, err
	}
	q.Bound, err = c.parsePoint("--at", o.at, q.Stream != "")
	return q, err
}

func runExport(s *session, q firn.Query, parquet bool) error {
	if err := s.checkDerivedTags(&q, "add --upcast"); err != nil {
		return err
	}
	show, hide := func(firn.Position) {}, func() {}
	if s.terminalErr && !s.terminalOut {
		head, _, err := s.db.Head(s.ctx, q.Consistency)
		if err != nil {
			return err
		}
		bar := output.NewBar(s.err, "export", int64(head))
		defer bar.Finish()
		hide = func() { bar.Clear() }
		show = func(p firn.Position) { bar.Set64(int64(min(p, head))) }
	}
	if err := s.noteMoment(q.Bound, q.Consistency); err != nil {
		return err
	}
	var line []byte
	write := func(e *firn.Event) error {
		line = cloudevents.Append(line[:0], e)
		return s.print.Line(line)
	}
	finish := func() error { return nil }
	if parquet {
		file := parquetout.NewEventWriter(s.out)
		write, finish = file.Write, file.Close
	}
	faults := uint64(0)
	err := patience.Each(s.patience, s.db.Read(s.ctx, q), func(e *firn.Event) error {
		show(e.Position)
		if e.Fault != nil {
			faults++
			hide()
			if err := s.noteFault(e); err != nil {
				return err
			}
		}
		return write(e)
	})
	if err == nil { // after a failure the file gets no footer, so no reader takes it for complete
		err = finish()
	}
	if err == nil && q.All && len(q.StreamPrefixes)+len(q.Types)+len(q.TypePrefixes)+len(q.Match) == 0 {
		hide()
		_, err = fmt.Fprintln(s.err, "firn: the export contains only events, not retention policies, tombstones, folds, upcasters, schemas, groups, schedules or users; use firn backup create to copy everything")
	}
	if err == nil && faults > 0 {
		return fmt.Errorf("%s could not be upcast and went into the export as stored; each is named above", plural(faults, "event"))
	}
	return err
}
