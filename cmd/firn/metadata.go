package main

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/times"
)

type metadataOptions struct {
	stream, category string
	maxAge, maxCount *string // nil: not given
	set              *string
	limitsOnly       bool // the free metadata is not printed
	preview          previewFlags
}

func newMetadataCommand(c *console) *cobra.Command {
	var o metadataOptions
	cmd := &cobra.Command{
		Use:   "metadata STREAM [--set JSON]",
		Short: "Show or set a stream's custom metadata",
		Long: `Show or set a stream's custom metadata. The output also includes the stream's retention
policy, which you set with firn limit.`,
		Example: `  firn metadata order-42 --set '{"owner":"shop"}'`,
	}
	o.complete(c, cmd)
	cmd.Flags().String("set", "", "replace the custom metadata with this JSON; an empty string removes it")
	cmdline.UnlistFlags(cmd, "category", "max-age", "max-count", "dry-run", "confirm")
	return cmd
}

func newLimitCommand(c *console) *cobra.Command {
	o := metadataOptions{limitsOnly: true}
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
	}
	o.complete(c, cmd)
	return cmd
}

// complete adds what firn metadata and firn limit share to a command.
func (o *metadataOptions) complete(c *console, cmd *cobra.Command) {
	cmd.Args = cmdline.Args("[STREAM]")
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		if len(words) > 0 {
			o.stream = words[0]
		}
		for name, given := range map[string]**string{"max-age": &o.maxAge, "max-count": &o.maxCount, "set": &o.set} {
			if cmd.Flags().Changed(name) {
				*given = new(cmd.Flag(name).Value.String())
			}
		}
		return c.connected(cmd, func(s *session) error { return runMetadata(s, *o) })
	}
	f := cmd.Flags()
	f.StringVar(&o.category, "category", "", "show or set the retention policy of this category instead of a stream")
	f.String("max-age", "", "maximum age of events, such as 36h or 30d, or none")
	f.String("max-count", "", "maximum number of events per stream, or none; the oldest events expire first")
	o.preview.add(f)
}

func runMetadata(s *session, o metadataOptions) error {
	if (o.stream == "") == (o.category == "") {
		return usage("specify either STREAM or --category C")
	}
	if o.category != "" && o.set != nil {
		return usage("--set is for a stream; a category has a retention policy, but no custom metadata")
	}
	if o.set != nil && *o.set != "" && !jsonline.Valid([]byte(*o.set)) {
		return flags.NotJSON("--set", *o.set)
	}
	if o.setsLimits() {
		return changeLimits(s, o)
	}
	if o.set != nil && (o.preview.dryRun || o.preview.confirm) {
		return usage("--dry-run and --confirm apply only to --max-age and --max-count; --set hides no events")
	}
	return storeMetadata(s, o)
}

func (o *metadataOptions) setsLimits() bool { return o.maxAge != nil || o.maxCount != nil }

func changeLimits(s *session, o metadataOptions) error {
	before, info, err := s.currentLimits(o)
	if err != nil {
		return err
	}
	next := before
	if err := o.apply(&next); err != nil {
		return err
	}
	if o.set != nil {
		info.Metadata = []byte(*o.set)
	}
	err = s.change(&o.preview, previewedChange{
		fields: o.fields(next, info.Metadata),
		preview: func(v *deploy.Previewer) (p *deploy.Preview) {
			if o.category != "" {
				p = v.CategoryLimits(s.ctx, before, next)
			} else {
				p = v.StreamLimits(s.ctx, info, next)
			}
			if o.maxAge != nil {
				p.Notes = append(p.Notes, deploy.MinutesNotes(*o.maxAge)...)
			}
			return p
		},
		commit: func(*deploy.Preview) error { return storeMetadata(s, o) },
	})
	if isLimited := next.MaxAge > 0 || next.MaxCount > 0; err == nil && o.category != "" && isLimited {
		s.noteUnmatched(dryrun.Filter{Categories: []string{o.category}})
	}
	return err
}

// storeMetadata stores what was given, and prints all. It reads the limits itself, because the other
// one may have changed during a preview.
func storeMetadata(s *session, o metadataOptions) error {
	limits, info, err := s.currentLimits(o)
	if err != nil {
		return err
	}
	metadata := info.Metadata
	if o.setsLimits() {
		if err := o.apply(&limits); err != nil {
			return err
		}
		on := o.stream
		if o.category != "" {
			on = firn.CategoriesStream
		}
		if _, err := s.db.Change(s.ctx, on, firn.Any, limits); err != nil {
			return err
		}
	}
	if o.set != nil {
		metadata = []byte(*o.set)
		if _, err := s.db.Change(s.ctx, o.stream, firn.Any, firn.Metadata{Data: metadata}); err != nil {
			return err
		}
	}
	return s.print.Object(o.fields(limits, metadata)...)
}

// apply puts the limits that were given over those that hold.
func (o *metadataOptions) apply(l *firn.Limits) error {
	if o.maxAge != nil {
		if l.MaxAge = 0; *o.maxAge != "none" {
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
func (s *session) currentLimits(o metadataOptions) (firn.Limits, *firn.StreamInfo, error) {
	if o.stream != "" {
		info, err := s.db.Stream(s.ctx, o.stream, firn.Point{})
		if errors.Is(err, firn.ErrNotFound) && (o.setsLimits() || o.set != nil) {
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

func (o *metadataOptions) fields(l firn.Limits, metadata []byte) []output.Field {
	age, count := output.JSON("max_age", []byte("null")), output.JSON("max_count", []byte("null"))
	if l.MaxAge > 0 {
		age = output.Text("max_age", l.MaxAge.String())
	}
	if l.MaxCount > 0 {
		count = output.Number("max_count", l.MaxCount)
	}
	if o.category != "" {
		return []output.Field{output.Text("category", o.category), age, count}
	}
	if o.limitsOnly {
		return []output.Field{output.Text("stream", o.stream), age, count}
	}
	free := output.JSON("metadata", []byte("null"))
	if len(metadata) > 0 && jsonline.Valid(metadata) {
		free = output.JSON("metadata", metadata)
	} else if len(metadata) > 0 {
		free = output.Text("metadata", string(metadata))
	}
	return []output.Field{output.Text("stream", o.stream), age, count, free}
}
