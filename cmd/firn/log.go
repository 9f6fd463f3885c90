package main

import (
	"context"
	"fmt"
	"iter"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/snapshot/history"
)

type logOptions struct {
	flags.Past
	tags            flags.Tags
	match           firn.Match
	from            string
	limit           uint64
	patch, occurred bool
	stream          string
	start, end      firn.Point
}

func newLogCommand(c *console) *cobra.Command {
	var o logOptions
	cmd := newPastCommand(c, "log STREAM", "Show a stream's events, one per line", "STREAM")
	cmd.Long = `Show a stream's events, one per line, with their revision, time, type, actor and data.
With -p, each event is followed by the changes that it made to the state.

JSON output has the same format as firn read. With -p, each event also has a "change"
field, which is a JSON Patch (RFC 6902).

See firn docs guides/time-travel.`
	cmd.Example = `  firn log order-42
  firn log order-42 -p --from 3`
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		o.stream = words[0]
		var err error
		if o.match, err = o.tags.Match(); err != nil {
			return err
		}
		if o.match != nil && o.patch {
			return usage("--patch needs all events of the stream, so it cannot be combined with --tag or --query")
		}
		if o.start, err = c.parsePoint("--from", o.from, true); err != nil {
			return err
		}
		if o.end, err = c.parsePoint("--at", o.At, true); err != nil {
			return err
		}
		return c.connected(cmd, func(s *session) error { return runLog(s, o) })
	}
	f := cmd.Flags()
	f.BoolVarP(&o.patch, "patch", "p", false, "also show how each event changed the state")
	f.StringVar(&o.from, "from", "", "point in time to start from (default: start)")
	f.Uint64Var(&o.limit, "limit", 0, "maximum number of events to show (default: no limit)")
	f.BoolVar(&o.occurred, "occurred", false, "show when each event occurred, if that differs from when it was recorded")
	o.tags.Add(f, "only events")
	o.Add(f)
	f.Lookup("at").Usage = "show only events up to this point in time (default: now)"
	return cmd
}

func runLog(s *session, o logOptions) error {
	if err := s.noteMoment(o.end, o.Consistency()); err != nil {
		return err
	}
	q := firn.Query{Stream: o.stream, Match: o.match, From: o.start, Bound: o.end, Limit: o.limit, Consistency: o.Consistency()}
	if err := q.Check(); err != nil {
		return err
	}
	if !o.patch {
		return eachFound(s, &q, s.db.Read(s.ctx, q), func(e *firn.Event) error { return s.happened(e, o.occurred) })
	}
	entries, err := changes(s, q, o.Fold)
	if err != nil {
		return err
	}
	partial := false
	return eachFound(s, &q, entries, func(e *history.Entry) error {
		if e.Partial != partial {
			partial = e.Partial
			if err := s.notePartial(e); err != nil {
				return err
			}
		}
		if s.print.Format == "json" {
			var line jsonline.Object
			jsonapi.AddEvent(&line, &e.Event)
			line.JSON("change", e.Change.JSON())
			if e.Partial {
				line.JSON("partial", []byte("true"))
			}
			return s.print.Line(line.Bytes())
		}
		if err := s.happened(&e.Event, o.occurred); err != nil {
			return err
		}
		printPatch(s.print, "    ", e.Change)
		return nil
	})
}

// notePartial says on stderr that the partial entries of a log begin, or have ended.
func (s *session) notePartial(e *history.Entry) error {
	note := fmt.Sprintf("the states are complete from revision %d on: a snapshot covers the hidden events", e.Event.Revision)
	if e.Partial {
		note = fmt.Sprintf("the beginning of %q is hidden, by a truncation or a retention policy; the changes from revision %d on are computed without it", e.Event.Stream, e.Event.Revision)
	}
	err := s.print.W.Flush()
	s.printNotes([]string{note})
	return err
}

// happened prints an event of a log.
func (s *session) happened(e *firn.Event, occurred bool) error {
	if s.print.Format == "json" {
		return s.event(e)
	}
	shown := *e
	shown.Type = escape.Invisible(e.Type)
	if occurred && !e.Occurred.IsZero() {
		shown.Time = e.Occurred
	}
	line := strings.Replace(history.Line(&shown), jsonline.FormatTime(shown.Time), s.print.Timestamp(shown.Time), 1)
	_, err := fmt.Fprintln(s.print.W, s.print.Cut(line))
	if err != nil || e.Fault == nil {
		return err
	}
	return s.noteFault(e)
}

// changes yields what each event that the query selects did to the state. The
// node computes the state before the first of them, and this side continues.
func changes(s *session, q firn.Query, name string) (iter.Seq2[history.Entry, error], error) {
	of := firn.StateQuery{Stream: q.Stream, Fold: name, At: q.Bound, Consistency: q.Consistency}
	end, err := s.db.State(s.ctx, of)
	if err != nil {
		return nil, err
	}
	fold, err := foldNamed(s, end.Fold)
	if err != nil {
		return nil, err
	}
	first := q
	first.Bound, first.Limit = firn.PositionPoint(end.Past), 1
	if end.Empty {
		return func(func(history.Entry, error) bool) {}, nil
	}
	source := &statesOfNode{s: s, fold: end.Fold, query: first, end: &end}
	p := history.Past{Fold: fold, Source: source, End: uint64(end.Revision) + 1}
	p.Begin = p.End
	for e, err := range s.db.Read(s.ctx, first) {
		if err != nil {
			return nil, err
		}
		p.Begin = uint64(e.Revision)
	}
	if p.Begin == p.End { // perhaps because the stream was deleted and scavenged meanwhile
		if _, err := s.db.State(s.ctx, of); err != nil {
			return nil, err
		}
	}
	return limited(p.Log(s.ctx, p.Begin), q.Limit), nil
}

func limited[T any](seq iter.Seq2[T, error], limit uint64) iter.Seq2[T, error] {
	if limit == 0 {
		return seq
	}
	return func(yield func(T, error) bool) {
		left := limit
		for item, err := range seq {
			if left--; !yield(item, err) || err != nil || left == 0 {
				return
			}
		}
	}
}

// foldNamed returns a fold as the cluster has it.
func foldNamed(s *session, name string) (snapshot.Fold, error) {
	if name == firn.MergeFold {
		return snapshot.Merge, nil
	}
	all, err := s.db.Definitions(s.ctx, firn.FoldDefinition, firn.Point{})
	if err != nil {
		return nil, err
	}
	for _, d := range all {
		if d.Name == name {
			return snapshot.ParseStored(&d)
		}
	}
	return nil, firn.Errorf(firn.ErrNotFound, "the fold %s was deleted while this command was running", name)
}

// statesOfNode is a stream's past as a node computes it.
type statesOfNode struct {
	s     *session
	fold  string
	query firn.Query // of the stream, bounded
	end   *firn.StreamState
}

// State is [history.Source.State].
func (n *statesOfNode) State(ctx context.Context, end uint64) (snapshot.Computed, error) {
	if end > uint64(n.end.Revision) {
		return snapshot.Computed{State: n.end.State, Revision: n.end.Revision, Partial: n.end.Partial}, nil
	}
	q := firn.StateQuery{Stream: n.query.Stream, Fold: n.fold, At: firn.StartPoint(), Consistency: n.query.Consistency}
	if end > uint64(n.end.Begun) {
		q.At = firn.RevisionPoint(firn.Revision(end - 1))
	}
	state, err := n.s.db.State(ctx, q)
	return snapshot.Computed{State: state.State, Empty: state.Empty, Revision: state.Revision, Partial: state.Partial}, err
}

// Events is [history.Source.Events].
func (n *statesOfNode) Events(ctx context.Context, from, end uint64) iter.Seq2[firn.Event, error] {
	q := n.query
	q.From, q.Limit = firn.RevisionPoint(firn.Revision(from)), end-from
	return n.s.db.Read(ctx, q)
}
