package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/meter"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/jsonline"
	"github.com/firndb/firn/snapshot"
)

func newFoldCheckCommand(c *console) *cobra.Command {
	var failures int
	cmd := &cobra.Command{
		Use:   "check FILE|-",
		Short: "Try a fold on every stream of its category before it is put to use",
		Long: `Try a fold on every stream of its category, on its events in today's shape, and
list where it fails. Nothing is changed. A stream is tried up to its first
failure. The exit status is 0 only where nothing fails, else 1. Sums of decimals that
are not exact, and rules for types that no event has, are noted on standard error.`,
		Example: `  firn fold check cart.yaml`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if failures < 1 {
				return usage("--failures %d; give at least 1", failures)
			}
			fold, _, _, err := c.readFold(words[0])
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runFoldCheck(s, fold, failures) })
		},
	}
	cmd.Flags().IntVar(&failures, "failures", 100, "list at most so many failures; all are counted")
	return cmd
}

// foldCheck is one check at work.
type foldCheck struct {
	*session
	fold  *snapshot.Declared
	bound firn.Point // one past for all streams
	kept  int        // failures that are listed

	mu       sync.Mutex
	streams  int
	events   uint64
	failed   int
	failures []foldFailure   // those of the first streams by name; more than kept for a while
	unmet    map[string]bool // types of rules that no event has had
	rounded  string          // a computed number that is not exact, and the first stream by name that has one
	roundIn  string
	show     func(streams int)
}

// foldFailure is the first event of a stream at which the fold fails.
type foldFailure struct {
	stream   string
	revision firn.Revision
	position firn.Position
	typ      string
	reason   string
}

func runFoldCheck(s *session, fold *snapshot.Declared, failures int) error {
	head, _, err := s.db.Head(s.ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	f := &foldCheck{session: s, fold: fold, bound: firn.PositionPoint(head), kept: failures, unmet: map[string]bool{}, show: func(int) {}}
	for _, typ := range fold.Types() {
		f.unmet[typ] = true
	}
	if head > 0 {
		if err := f.run(); err != nil {
			return err
		}
	}
	return f.report()
}

// listed calls do for each stream that has events.
func (f *foldCheck) listed(ctx context.Context, do func(name string) error) error {
	streams := f.db.Streams(ctx, firn.StreamQuery{Category: f.fold.Category(), Bound: f.bound})
	return patience.Each(f.patience, streams, func(info *firn.StreamInfo) error {
		if info.State != firn.Live || info.Events == 0 {
			return nil
		}
		return do(info.Name)
	})
}

// run hands the streams to as many goroutines as there are processors.
func (f *foldCheck) run() error {
	if f.terminalErr { // a bar needs to know how many there are
		streams := 0
		if err := f.listed(f.ctx, func(string) error { streams++; return nil }); err != nil {
			return err
		}
		bar := meter.NewBar(f.err, "check", int64(max(streams, 1)))
		defer bar.Finish()
		f.show = func(streams int) { bar.Set(streams) }
	}
	ctx, cancel := context.WithCancelCause(f.ctx)
	defer cancel(nil)
	names := make(chan string)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for name := range names {
				if err := f.stream(ctx, name); err != nil {
					cancel(err)
				}
			}
		})
	}
	err := f.listed(ctx, func(name string) error {
		select {
		case names <- name:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	close(names)
	f.patience.Rest()
	workers.Wait()
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// stream tries the fold on one stream. The error is that of a read, never the
// fold's.
func (f *foldCheck) stream(ctx context.Context, name string) error {
	if ctx.Err() != nil {
		return nil
	}
	p := patience.New(ctx, f.timeout+f.timeout/timeoutMargin)
	defer p.Stop()
	var last firn.Event
	var unread error
	var events uint64
	met := map[string]bool{}
	watched := jq.WithRounded(ctx, func(number string) { f.foundRounded(name, number) })
	_, failed := snapshot.Compute(watched, f.fold, nil, func(yield func(firn.Event, error) bool) {
		unread = patience.Each(p, f.db.Read(p.Context(), firn.Query{Stream: name, Bound: f.bound}), func(e *firn.Event) error {
			events++
			last = *e
			for typ := range e.Types() {
				met[typ] = true
			}
			var shown error
			if e.Fault != nil {
				shown = e.Fault
			}
			if !yield(*e, shown) {
				return errStopped
			}
			return nil
		})
	})
	switch {
	case unread == nil || unread == errStopped:
	case errors.Is(unread, firn.ErrTombstoned), errors.Is(unread, firn.ErrNotFound): // gone since it was listed
		return nil
	default:
		return p.Explain(unread)
	}
	if ctx.Err() != nil {
		return nil // why is known
	}
	if errors.Is(failed, firn.ErrUnavailable) {
		return failed
	}
	f.found(&last, events, met, failed)
	return nil
}

// errStopped ends a loop over events that are no longer needed.
var errStopped = errors.New("stopped")

func (f *foldCheck) found(last *firn.Event, events uint64, met map[string]bool, failed error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.streams++
	f.events += events
	maps.DeleteFunc(f.unmet, func(typ string, _ bool) bool { return met[typ] })
	f.show(f.streams)
	if failed == nil {
		return
	}
	f.failed++
	f.failures = append(f.failures, foldFailure{last.Stream, last.Revision, last.Position, last.Type, snapshot.Reason(f.fold, last, failed)})
	if len(f.failures) >= 2*f.kept {
		f.cut()
	}
}

func (f *foldCheck) foundRounded(stream, number string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.roundIn == "" || stream < f.roundIn {
		f.rounded, f.roundIn = number, stream
	}
}

// cut keeps the failures that will be listed.
func (f *foldCheck) cut() {
	slices.SortFunc(f.failures, func(a, b foldFailure) int { return cmp.Compare(a.stream, b.stream) })
	f.failures = f.failures[:min(len(f.failures), f.kept)]
}

func (f *foldCheck) report() error {
	f.cut()
	texts, objects := []string{fmt.Sprint(f.failed)}, make([][]byte, len(f.failures))
	for i, at := range f.failures {
		texts = append(texts, fmt.Sprintf("%s/%d @%d %s: %s", at.stream, at.revision, at.position, at.typ, at.reason))
		objects[i] = output.ObjectLine([]output.Field{
			output.Text("stream", at.stream), output.Number("revision", at.revision), output.Number("position", at.position), output.Text("type", at.typ), output.Text("reason", at.reason),
		})
	}
	err := f.print.Object(
		output.Bool("ok", f.failed == 0), output.Text("fold", f.fold.Name()), output.Text("category", f.fold.Category()),
		output.Number("streams", f.streams), output.Number("events", f.events), output.Number("failed", f.failed),
		output.Lines("failures", texts, jsonline.List(objects)),
	)
	switch {
	case err != nil:
	case f.events == 0:
		err = f.noteNoEvents("fold", f.fold.Category())
	case f.failed == 0 && len(f.unmet) > 0: // behind a failure there may be events of any type
		err = f.noteUnmet()
	}
	if err == nil && f.rounded != "" {
		_, err = fmt.Fprintf(f.err, "firn: the fold computes with decimals, which are rounded: %s has %s. Amounts that are integers in the smallest unit are exact\n", f.roundIn, f.rounded)
	}
	if err == nil && f.failed > 0 {
		err = fmt.Errorf("the fold %s fails in %d of %s", f.fold.Name(), f.failed, plural(uint64(f.streams), "stream"))
	}
	return err
}

// noteUnmet names the types that have a rule and no events: they may be misspelt.
func (f *foldCheck) noteUnmet() error {
	const most = 5
	types := slices.Sorted(maps.Keys(f.unmet))
	more := ""
	if len(types) > most {
		types, more = types[:most], fmt.Sprintf(" and %d more", len(types)-most)
	}
	_, err := fmt.Fprintf(f.err, "firn: the fold has rules for types that no event has: %s%s; are they spelt like those of the events?\n", strings.Trim(fmt.Sprintf("%q", types), "[]"), more)
	return err
}
