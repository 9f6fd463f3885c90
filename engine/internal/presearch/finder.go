package presearch

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

const (
	eventSteps      = 8    // what the look-up of an event or a stream costs, in steps of the index
	batchCandidates = 4096 // a reader is closed after so many, and forgets their streams
)

// Finder finds the first event that fails a condition, as Apply does.
type Finder struct {
	Offline bool            // it fails where it would need the bucket
	First   command.Finding // the result, without its question

	ctx     context.Context
	store   *store.Store
	cond    *lookup.Condition
	micros  int64
	search  tagindex.Search
	fetcher tagindex.Fetcher
	ranks   lookup.Ranks // of the current batch
	skipper
}

// NewFinder prepares a search among some positions. Ages are evaluated at the time micros.
func NewFinder(ctx context.Context, s *store.Store, cond *lookup.Condition, within lookup.Positions, micros int64) *Finder {
	f := &Finder{ctx: ctx, store: s, cond: cond, micros: micros, fetcher: tagindex.Fetcher{Index: s.TagIndex}}
	f.search = tagindex.Search{Index: s.TagIndex, Left: within, Scope: [3]string{cond.Streams.Stream, cond.Streams.Category, cond.Streams.Prefix}}
	f.search.Spend = func(int) error { return s.Interrupted(ctx) }
	if cond.Query != nil {
		f.search.Items = cond.Query.Items
	}
	return f
}

// Run searches until it has found an event, or has passed all positions.
func (f *Finder) Run(state *lookup.State) error {
	for !f.done() {
		if err := f.store.WithReader(f.ctx, state, f.batch); err != nil {
			return err
		}
	}
	return nil
}

func (f *Finder) done() bool { return f.First.Position > 0 || f.search.Done() }

func (f *Finder) batch(l *lookup.Reader) (err error) {
	if f.Offline {
		l.DB = f.store.Archive.Offline()
	}
	f.ranks = lookup.Ranks{Bound: lookup.Bound{Position: l.State.Progress.Head, Time: f.micros}}
	if f.cond.Streams.Stream != "" {
		_, next, err := f.nextInStream(l, f.cond.Streams.Stream, f.search.Left.From)
		if err != nil {
			return err
		}
		f.search.SkipTo(next)
	} else {
		f.search.FirstWanted = func(category string) (firn.Position, error) { return f.firstWanted(l, category) }
	}
	for left := batchCandidates; left > 0 && !f.done() && err == nil; {
		err = f.search.Next(l, func(p keys.Posting) (bool, error) {
			left--
			if err := f.evaluate(l, p); err != nil {
				return false, err
			}
			err := f.skipExpired(l)
			return left > 0 && !f.done(), err
		})
	}
	return err
}

// evaluate sets First if a candidate fails the condition.
func (f *Finder) evaluate(l *lookup.Reader, p keys.Posting) (err error) {
	only := f.cond.Streams.Stream
	if only == "" {
		if out, err := f.rulesOut(l, p); out || err != nil {
			return err
		}
	}
	if err := f.search.Spend(eventSteps); err != nil {
		return err
	}
	if only != "" { // the stream and the index skip to each other
		var next firn.Position
		if p.Revision, next, err = f.nextInStream(l, only, p.Position); err != nil || next != p.Position {
			f.search.SkipTo(next)
			return err
		}
		p.Stream, p.StreamStart = only, ""
	}
	if p, err = f.fetcher.WithStream(l, p); err != nil {
		return err
	}
	if p.Stream != "" { // so a hidden candidate is not read
		if counts, err := f.counts(l, p.Stream, p.Revision, p.Position); !counts || err != nil {
			return err
		}
	}
	found, err := f.currentEvent(l, p)
	if err != nil || found.Stored == nil {
		return err
	}
	d, conflicts, err := f.cond.Conflicts(&found)
	if err != nil || !conflicts {
		return err
	}
	if counts, err := f.counts(l, found.Stream, uint64(found.Node.Revision), p.Position); !counts || err != nil {
		return err
	}
	n := &found.Node
	f.First = command.Finding{Position: n.Position, Revision: n.Revision, Micros: n.Time, Stream: found.Stream, Type: string(d.Type), ID: d.ID}
	return nil
}

// rulesOut reports whether a posting shows without a look-up that the condition does not see its event.
func (f *Finder) rulesOut(l *lookup.Reader, p keys.Posting) (bool, error) {
	if !lookup.MayCover(f.cond.Streams, p) {
		return true, nil
	}
	if f.cond.HiddenToo || l.State.Progress.Totals.Shared == 0 {
		return false, nil
	}
	start := cmp.Or(p.Stream, p.StreamStart)
	expiry, err := f.ranks.Expiry(l, firn.Category(start))
	return expiry.Covers(start, p.Position), err
}

// counts reports whether the condition sees an event.
func (f *Finder) counts(l *lookup.Reader, stream string, revision uint64, p firn.Position) (bool, error) {
	if covered := f.cond.Streams.Covers(stream); !covered || f.cond.HiddenToo || planted.Is(planted.DeletedEventMatches) {
		return covered, nil
	}
	hidden, err := f.ranks.HidesAt(l, stream, revision, p)
	return !hidden, err
}

// currentEvent returns a candidate's event as it is after all erasures.
func (f *Finder) currentEvent(l *lookup.Reader, p keys.Posting) (lookup.Event, error) {
	e, err := f.fetcher.Event(l, p)
	if err != nil || e.Stored == nil || !f.store.State().Erased.Has(p.Position) {
		return e, err
	}
	if e.Stored, err = f.store.CurrentRecord(f.ctx, e.Stream, p.Position, e.Stored); err != nil {
		return e, err
	}
	e.Node, e.Client, err = record.ParseNode(e.Stream, e.Stored)
	return e, err
}

// nextInStream returns a stream's first event at or after a position that the condition sees. If
// there is none, the position is after the head.
func (f *Finder) nextInStream(l *lookup.Reader, stream string, from firn.Position) (revision uint64, p firn.Position, err error) {
	head := l.State.Progress.Head
	end, err := l.NextAt(stream, head)
	if err == nil {
		revision, err = l.NextAt(stream, from-1)
	}
	if err == nil && !f.cond.HiddenToo {
		var first uint64
		first, err = l.FirstVisible(stream, f.ranks.Bound)
		revision = max(revision, first)
	}
	if err != nil || revision >= end {
		return 0, head + 1, err
	}
	if revision, err = l.SkipGap(stream, revision); err != nil {
		return 0, 0, err
	}
	n, err := l.Node(stream, revision)
	return revision, n.Position, err
}
