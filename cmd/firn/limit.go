package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/times"
)

type limitOptions struct {
	stream, category string
	maxAge, maxCount *string // nil: not given
	preview          previewFlags
}

func newLimitCommand(c *console) *cobra.Command {
	var o limitOptions
	cmd := &cobra.Command{
		Use:        "limit [STREAM | --category C] [--max-age AGE] [--max-count N]",
		SuggestFor: []string{"retention"},
		Short:      "Show or set the retention policy of a stream or category",
		Long: `Show or set the retention policy of a stream or category: a maximum age and a maximum
number of events. Events that exceed either limit expire. They are hidden immediately,
and a later scavenge removes them.

A stream inherits each limit from its category, unless it sets that limit itself. A
limit that you do not specify is left unchanged. To remove a limit, set it to none.`,
		Example: `  firn limit order-42 --max-count 100
  firn limit --category session --max-age 30d --dry-run
  firn limit order-42 --max-count none`,
		Args: cmdline.Args("[STREAM]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if len(words) > 0 {
				o.stream = words[0]
			}
			for name, given := range map[string]**string{"max-age": &o.maxAge, "max-count": &o.maxCount} {
				if cmd.Flags().Changed(name) {
					*given = new(cmd.Flag(name).Value.String())
				}
			}
			return c.connected(cmd, func(s *session) error { return runLimit(s, o) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.category, "category", "", "show or set the retention policy of this category instead of a stream")
	f.String("max-age", "", "maximum age of events, such as 6m0s, 36h or 30d, or none")
	f.String("max-count", "", "maximum number of events per stream, or none; the oldest events expire first")
	o.preview.add(f)
	o.preview.addExamples(f)
	return cmd
}

func (o *limitOptions) setsLimits() bool { return o.maxAge != nil || o.maxCount != nil }

func runLimit(s *session, o limitOptions) error {
	if (o.stream == "") == (o.category == "") {
		return usage("specify either STREAM or --category C")
	}
	if !o.setsLimits() && (o.preview.dryRun || o.preview.confirm) {
		return usage("--dry-run and --confirm require --max-age or --max-count")
	}
	before, info, err := s.currentLimits(o)
	if err != nil {
		return err
	}
	if !o.setsLimits() {
		return s.print.Object(limitFields(o.stream, before)...)
	}
	next := before
	if err := o.apply(&next); err != nil {
		return err
	}
	err = s.change(&o.preview, previewedChange{
		fields: limitFields(o.stream, next),
		preview: func(v *deploy.Previewer) *deploy.Preview {
			if o.category != "" {
				return v.CategoryLimits(s.ctx, before, next)
			}
			return v.StreamLimits(s.ctx, info, next)
		},
		commit: func(*deploy.Preview) error { return storeLimits(s, o) },
	})
	if isLimited := next.MaxAge > 0 || next.MaxCount > 0; err == nil && o.category != "" && isLimited {
		s.noteUnmatched(dryrun.Filter{Categories: []string{o.category}})
	}
	return err
}

// storeLimits reads the limits again, because the one that was not given may have changed during a preview.
func storeLimits(s *session, o limitOptions) error {
	limits, _, err := s.currentLimits(o)
	if err != nil {
		return err
	}
	if err := o.apply(&limits); err != nil {
		return err
	}
	if _, err := s.db.Change(s.ctx, cmp.Or(o.stream, firn.CategoriesStream), firn.Any, limits); err != nil {
		return err
	}
	return s.print.Object(limitFields(o.stream, limits)...)
}

// apply puts the limits that were given over those that hold.
func (o *limitOptions) apply(l *firn.Limits) error {
	if o.maxAge != nil {
		if l.MaxAge = 0; *o.maxAge != "none" {
			if err := times.CheckRetention(*o.maxAge); err != nil {
				return usage("--max-age %v", err)
			}
			d, err := times.ParseSpan(*o.maxAge)
			if err != nil || d == 0 {
				return usage("--max-age %q is not valid; use a duration such as 36h or 30d, or none", *o.maxAge)
			}
			l.MaxAge = d
		}
	}
	if o.maxCount != nil {
		if l.MaxCount = 0; *o.maxCount != "none" {
			if err := json.Unmarshal([]byte(*o.maxCount), &l.MaxCount); err != nil || l.MaxCount == 0 {
				return usage("--max-count %q is not valid; use a positive integer, or none", *o.maxCount)
			}
		}
	}
	return nil
}

// currentLimits returns what holds now, so that what is not given stays.
func (s *session) currentLimits(o limitOptions) (firn.Limits, *firn.StreamInfo, error) {
	if o.stream != "" {
		info, err := s.db.Stream(s.ctx, o.stream, firn.Point{})
		if errors.Is(err, firn.ErrNotFound) && o.setsLimits() {
			info.Name, err = o.stream, nil // limits may be set before the first event
		}
		return firn.Limits{MaxAge: info.MaxAge, MaxCount: info.MaxCount}, &info, err
	}
	limits := firn.Limits{Category: o.category}
	if err := firn.CheckCategory(o.category); err != nil {
		return limits, nil, err
	}
	q := firn.Query{Stream: firn.CategoriesStream, Backwards: true, Raw: true}
	for e, err := range s.db.Read(s.ctx, q) {
		if errors.Is(err, firn.ErrNotFound) {
			break // no category was ever given limits
		}
		if err != nil {
			return limits, nil, err
		}
		var recorded struct {
			Category string `json:"category"`
			MaxAge   int64  `json:"max_age_us"`
			MaxCount uint64 `json:"max_count"`
		}
		if json.Unmarshal(e.Data, &recorded) == nil && recorded.Category == o.category {
			limits.MaxAge, limits.MaxCount = time.Duration(recorded.MaxAge)*time.Microsecond, recorded.MaxCount
			break
		}
	}
	return limits, &firn.StreamInfo{}, nil
}

func limitFields(stream string, l firn.Limits) []output.Field {
	age, count := output.JSON("max_age", []byte("null")), output.JSON("max_count", []byte("null"))
	if l.MaxAge > 0 {
		age = output.Text("max_age", l.MaxAge.String())
	}
	if l.MaxCount > 0 {
		count = output.Number("max_count", l.MaxCount)
	}
	if l.Category != "" {
		return []output.Field{output.Text("category", l.Category), age, count}
	}
	return []output.Field{output.Text("stream", stream), age, count}
}
