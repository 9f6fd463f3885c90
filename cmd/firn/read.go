package main

import (
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
)

type readOptions struct {
	flags.Target
	flags.Filter
	flags.Freshness
	missOptions
	from, at  string
	limit     uint64
	backwards bool
	raw       bool
	system    bool
	occurred  bool
	noMark    bool
	follow    bool
}

func newReadCommand(c *console) *cobra.Command {
	var o readOptions
	cmd := &cobra.Command{
		Use:   "read [STREAM | --all | --category C | --tag T | --id UUID]",
		Short: "Read events",
		Long: `Read events from one stream, from a category or from all streams, or find events by tag
or id.

If you read by --tag, by --query or by --types alone, the last line of the output is a
mark instead of an event. To make an append conditional on this read, pass the mark's
position and history id to firn append as --after and --history. Use --no-mark to print
only events.`,
		Example: `  firn read order-42
  firn read --category order --from yesterday --follow
  firn read --all --from @1000 --limit 100
  firn read --tag room:1 --types Booked,Cancelled
  firn read --category order --types OrderPlaced,OrderPaid --at 2026-03-01
  firn read order-42 --occurred --from 2026-01-01 --at 2026-03-01`,
		Args: cmdline.Args("[STREAM]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if len(words) > 0 {
				o.Stream = words[0]
			}
			if o.follow {
				return o.runFollow(c, cmd)
			}
			if o.missOptions != (missOptions{}) {
				return usage("--began and --accept-missed apply only to subscriptions; add --follow, or remove them")
			}
			q, err := o.query(c)
			if err != nil {
				return err
			}
			var wanted func(*firn.Event) bool
			if o.occurred {
				if wanted, err = occurredFilter(&q); err != nil {
					return err
				}
			}
			return c.connected(cmd, func(s *session) error { return runRead(s, q, wanted, !o.noMark) })
		},
	}
	f := cmd.Flags()
	o.Target.Add(f)
	o.Filter.Add(f)
	f.StringVar(&o.from, "from", "", "point in time to start reading from (default: start, or end with --backwards)")
	f.StringVar(&o.at, "at", "", "read the events as of this point in time")
	f.BoolVar(&o.occurred, "occurred", false, "compare timestamps in --from and --at with when events occurred, not when they were recorded; requires a full scan")
	f.Uint64Var(&o.limit, "limit", 0, "maximum number of events to print (default: no limit)")
	f.BoolVar(&o.backwards, "backwards", false, "print the newest events first")
	f.BoolVar(&o.raw, "raw", false, "print events as stored, without upcasting")
	f.BoolVar(&o.system, "system", false, "include system streams, whose names start with $")
	f.BoolVar(&o.noMark, "no-mark", false, "omit the mark that ends a read by --tag, --query or --types")
	f.BoolVarP(&o.follow, "follow", "f", false, "also print new events as they are appended, like firn subscribe, until Ctrl-C or --limit")
	o.missOptions.add(f)
	o.Freshness.Add(f)
	return cmd
}

// runFollow runs the read as a subscription.
func (o *readOptions) runFollow(c *console, cmd *cobra.Command) error {
	for _, name := range []string{"at", "backwards", "id", "occurred"} {
		if f := cmd.Flag(name); f.Value.String() != f.DefValue {
			return usage("--follow cannot be combined with --%s; remove one of them", name)
		}
	}
	subscription := subscribeOptions{
		Target: o.Target, Filter: o.Filter, Freshness: o.Freshness, missOptions: o.missOptions, from: o.from, raw: o.raw, system: o.system, limit: o.limit,
	}
	return subscription.run(c, cmd)
}

// query turns the flags into a query.
func (o *readOptions) query(c *console) (firn.Query, error) {
	q, err := o.Select(o.Target)
	if err != nil {
		return q, err
	}
	q.Limit, q.Backwards, q.Raw, q.System = o.limit, o.backwards, o.raw, o.system
	q.Consistency = o.Consistency()
	if q.From, err = c.parsePoint("--from", o.from, q.Stream != ""); err != nil {
		return q, err
	}
	if q.Bound, err = c.parsePoint("--at", o.at, q.Stream != ""); err != nil {
		return q, err
	}
	return q, nil
}

// runRead prints the events that are wanted; nil: all that the store finds.
func runRead(s *session, q firn.Query, wanted func(*firn.Event) bool, withMark bool) error {
	if err := s.noteMoment(q.Bound, q.Consistency); err != nil {
		return err
	}
	if err := s.checkDerivedTags(&q, "leave out --raw"); err != nil { // which asks for what is stored
		s.printNotes([]string{err.Error()})
	}
	s.print.As(output.EventsOf(q.Stream))
	limit := q.Limit
	if wanted != nil {
		q.Limit = 0 // it counts those that are wanted
	}
	if withMark && q.Match != nil && !q.Raw {
		q.Mark = new(firn.Mark)
		s.print.MinWidths = markWidths
	}
	found := uint64(0)
	err := patience.Each(s.patience, s.db.Read(s.ctx, q), func(e *firn.Event) error {
		if wanted != nil && !wanted(e) {
			return nil
		}
		if err := s.event(e); err != nil {
			return err
		}
		if found++; found == limit {
			if q.Mark != nil && !q.Backwards {
				q.Mark.Kind, q.Mark.At, q.Mark.Time = firn.Checkpoint, e.Position, e.Time
			}
			return errStopped
		}
		return nil
	})
	if err == errStopped {
		err = nil
	}
	if err == nil && q.Mark != nil {
		err = printMark(s.print, q.Mark, "history "+q.Mark.History.String())
	}
	if err != nil || found > 0 {
		return err
	}
	return s.explainNothing(&q)
}

// eachFound is [each] for what a query found, or says why there is nothing.
func eachFound[T any](s *session, q *firn.Query, seq iter.Seq2[T, error], do func(*T) error) error {
	found := false
	err := patience.Each(s.patience, seq, func(item *T) error {
		found = true
		return do(item)
	})
	if err != nil || found {
		return err
	}
	return s.explainNothing(q)
}

// explainNothing says on standard error why a read found nothing, where the reason is
// likely not what its user thinks.
func (s *session) explainNothing(q *firn.Query) error {
	note := ""
	if moment, ok := unixTime(q.From); ok {
		note = fmt.Sprintf("--from %s was read as a revision or position, and no event has one that high; if you meant a Unix time, use %s", q.From, moment.UTC().Format(time.RFC3339))
	} else if q.Stream != "" {
		info, err := s.db.Stream(s.ctx, q.Stream, firn.Point{})
		if err == nil && info.Events > 0 && (isHidden(&info, q.Bound) || q.Backwards && isHidden(&info, q.From)) {
			note = fmt.Sprintf("%s begins at revision %d; earlier events were truncated or have expired", q.Stream, info.FirstRevision)
		}
	}
	if note == "" {
		s.suggestFor(q)
		return nil
	}
	_, err := fmt.Fprintf(s.err, "firn: nothing found: %s\n", note)
	return err
}

// isHidden reports whether a point lies before the first event that a stream still has,
// though it had others.
func isHidden(info *firn.StreamInfo, p firn.Point) bool {
	switch p.Kind() {
	case firn.PointRevision:
		return p.Revision() < info.FirstRevision
	case firn.PointMoment:
		return info.FirstRevision > 0 && p.Moment().Before(info.FirstTime)
	}
	return false
}

// unixTime returns the moment that a number may be meant for: seconds or milliseconds
// since 1970.
func unixTime(p firn.Point) (time.Time, bool) {
	n := uint64(0)
	switch p.Kind() {
	case firn.PointRevision:
		n = uint64(p.Revision())
	case firn.PointPosition:
		n = uint64(p.Position())
	}
	switch {
	case n >= 1e9 && n < 1e11:
		return time.Unix(int64(n), 0), true
	case n >= 1e12 && n < 1e14:
		return time.UnixMilli(int64(n)), true
	}
	return time.Time{}, false
}

// event prints an event. Why it is not in today's shape goes to standard error
// where it is not part of what is printed.
func (s *session) event(e *firn.Event) error {
	if err := s.print.Event(e); err != nil || e.Fault == nil || s.print.Format == "json" {
		return err
	}
	return s.noteFault(e)
}

func (s *session) noteFault(e *firn.Event) error {
	_, err := fmt.Fprintf(s.err, "firn: %s/%d @%d is shown as it is stored: %s\n", e.Stream, e.Revision, e.Position, escape.Line(e.Fault.Error()))
	return err
}

// errStopped ends a loop over events that are no longer needed.
var errStopped = errors.New("stopped")

// occurredFilter takes the moments out of a query, and returns which events occurred
// within them. The store finds events only by the time at which they were recorded.
func occurredFilter(q *firn.Query) (wanted func(*firn.Event) bool, err error) {
	from, at := q.From, q.Bound
	if from.Kind() != firn.PointMoment && at.Kind() != firn.PointMoment {
		return nil, firn.Errorf(firn.ErrInvalid, "--occurred requires --from or --at with a timestamp, such as 2026-03-01; revisions and positions do not need it")
	}
	var since, until time.Time
	if at.Kind() == firn.PointMoment {
		until, q.Bound = at.Moment(), firn.Point{}
	}
	if from.Kind() == firn.PointMoment {
		q.From = firn.Point{}
		if !q.Backwards {
			since = from.Moment()
		} else if until.IsZero() || from.Moment().Before(until) {
			until = from.Moment()
		}
	}
	return func(e *firn.Event) bool {
		when := occurredAt(e)
		return !when.Before(since) && (until.IsZero() || !when.After(until))
	}, nil
}

// occurredAt is when an event occurred, which is when it was recorded unless it
// says otherwise.
func occurredAt(e *firn.Event) time.Time {
	if e.Occurred.IsZero() {
		return e.Time
	}
	return e.Occurred
}
