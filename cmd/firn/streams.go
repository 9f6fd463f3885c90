package main

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

type streamsOptions struct {
	flags.Freshness
	tags                        flags.Tags
	category, prefix, after, at string
	limit                       uint64
	system, bytes               bool
}

func newStreamsCommand(c *console) *cobra.Command {
	var o streamsOptions
	cmd := &cobra.Command{
		Use:   "streams",
		Short: "List streams, sorted by name",
		Args:  cmdline.ArgsWithHint("select streams with --category C or --prefix P"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			q := firn.StreamQuery{
				Category: o.category, Prefix: o.prefix, After: o.after,
				Limit: o.limit, System: o.system, Bytes: o.bytes, Consistency: o.Consistency(),
			}
			match, err := o.tags.Match()
			if err != nil {
				return err
			}
			if match != nil {
				q.Match = &match
			}
			if q.Bound, err = c.parsePoint("--at", o.at, false); err != nil {
				return err
			}
			if err := q.Check(); err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runStreams(s, q) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.category, "category", "", "only streams in this category")
	f.StringVar(&o.prefix, "prefix", "", "only streams whose name starts with this prefix")
	f.StringVar(&o.after, "after", "", "only streams whose name sorts after this name, for pagination")
	f.StringVar(&o.at, "at", "", "list the streams as of this point in time")
	f.Uint64Var(&o.limit, "limit", 0, "maximum number of streams to list (default: no limit)")
	f.BoolVar(&o.system, "system", false, "include system streams, whose names start with $")
	f.BoolVar(&o.bytes, "bytes", false, "also show the size of each stream's events; this reads all of the events")
	o.tags.Add(f, "only streams that have events")
	o.Freshness.Add(f)
	return cmd
}

func runStreams(s *session, q firn.StreamQuery) error {
	if err := s.noteMoment(q.Bound, q.Consistency); err != nil {
		return err
	}
	selected := firn.Query{Category: q.Category, StreamPrefixes: []string{q.Prefix}}
	if q.Match != nil {
		selected.Match = *q.Match
	}
	return eachFound(s, &selected, s.db.Streams(s.ctx, q), func(i *firn.StreamInfo) error {
		fields := streamFields(i, q.Bytes)
		output.Replace(fields, output.Text("life", i.State.String()).Titled("status"))
		return s.print.As(output.Streams).Row(fields...)
	})
}

func streamFields(i *firn.StreamInfo, bytes bool) []output.Field {
	fields := output.Fields(jsonapi.StreamOf(i), "stream", "category", "revision", "events", "first_time", "last_time", "life")
	if bytes {
		fields = slices.Insert(fields, 4, output.Number("bytes", i.Bytes))
	}
	return fields
}
