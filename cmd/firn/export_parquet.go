package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	logged "github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/connect/parquetout"
)

// errParquetOnTerminal refuses to print binary data.
var errParquetOnTerminal = usage("Parquet is binary, and standard output is a terminal; redirect it, as in > FILE.parquet")

// destination returns the place that --into names, or nil for standard output.
func (o *exportOptions) destination(c *console, parquet bool) (bucket.Bucket, error) {
	switch url := o.into; {
	case o.endpoint != "" && !bucket.IsURL(url):
		return nil, usage("--bucket-endpoint requires --into s3://BUCKET/PREFIX")
	case url == "" && o.acceptMissed:
		return nil, usage("--accept-missed requires --into")
	case url == "":
		return nil, nil
	case !parquet:
		return nil, usage("--into writes Parquet files; add -o parquet")
	case url == "-":
		return nil, usage("--into needs a directory or s3://BUCKET/PREFIX; leave it out for standard output")
	case bucket.IsURL(url):
		return c.openBucket(bucket.Options{URL: url, Endpoint: o.endpoint})
	}
	return bucket.OpenDirectory(o.into)
}

// progressEvents is after how many events the progress of an export is looked at.
const progressEvents = 1024

func runExportInto(s *session, q firn.Query, into bucket.Bucket) error {
	if err := s.checkDerivedTags(&q, "add --upcast"); err != nil {
		return err
	}
	if err := s.noteMoment(q.Bound, q.Consistency); err != nil {
		return err
	}
	_, headTime, err := s.db.Head(s.ctx, q.Consistency)
	if err != nil {
		return err
	}
	status, err := s.db.Status(s.ctx, "")
	if err != nil {
		return err
	}
	s.patience.Rest() // each read has a timer, and a bucket gives up by itself
	show := s.progress("export, position", func() {})
	var events uint64
	export := parquetout.Export{
		Bucket: into, Query: q, HeadTime: headTime, OnlyReads: status.Version < logged.VersionHolds,
		Read: func(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
			return patience.Timed(ctx, s.timeout+s.timeout/timeoutMargin, q, s.db.Read)
		},
		Subscribe: func(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
			return patience.Timed(ctx, s.timeout+s.timeout/timeoutMargin, q, s.db.Subscribe)
		},
		Progress: func(e *firn.Event, head firn.Position) {
			if events++; events%progressEvents == 0 {
				show(uint64(min(e.Position, head)), uint64(head))
			}
		},
	}
	r, err := export.Run(s.ctx)
	if err != nil {
		return err
	}
	if events >= progressEvents && s.terminalErr {
		show(uint64(r.Through), uint64(r.Through)) // removes the bar
	}
	err = s.print.Object(output.Number("events", r.Events), output.Number("files", r.Files), output.Number("bytes", r.Bytes),
		output.Number("position", uint64(r.Through)), output.Text("history", r.History.String()))
	if err != nil {
		return err
	}
	return s.checkErasures(&r, q.Consistency)
}

// checkErasures fails every run, for as long as the files may hold erased values. The run has added its
// events by then, so that readers stay up to date until the export is replaced.
func (s *session) checkErasures(r *parquetout.Result, c firn.Consistency) error {
	var count uint64
	var last time.Time
	unseen := s.checkSeesAllErasures()
	for e, err := range s.db.Erasures(s.ctx, c) {
		switch {
		case errors.Is(err, firn.ErrForbidden):
			unseen = err
		case err != nil:
			return fmt.Errorf("the events are exported, but the check for erased values has failed: %w", err)
		case r.MayHold(&e):
			count, last = count+1, e.Requested
		}
	}
	if count > 0 {
		return fmt.Errorf("the files may hold erased values: %s since this export began, the last at %s (firn erase list). Export into a new place, and delete this one",
			plural(count, "erasure"), last.UTC().Format(time.RFC3339))
	}
	if unseen != nil { // no error, or every exporter would need a permission that is far stronger than read
		_, _ = fmt.Fprintf(s.err, "firn: cannot tell whether the files hold values that were erased since: %v\n", unseen)
	}
	return nil
}
