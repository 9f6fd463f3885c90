package dryrun

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// UpcasterReport is the result of [Upcaster].
type UpcasterReport struct {
	*upcaster.Report
	Erasure ErasureReport // of the rules for personal fields, also those of other upcasters
	Groups  []string      // the consumer groups that get events which the upcaster is about
	Notes   []string      // what looks like a mistake, and is no failure
	Remarks []string      // what else a reader should know
}

// Upcaster tries an upcaster together with those that are in force, in place of the one
// that has its name.
func Upcaster(ctx context.Context, store Store, source []byte, inForce []firn.Definition, o Options) (*UpcasterReport, error) {
	u, err := upcaster.Parse(source, firn.DecimalNumbers)
	if err != nil {
		return nil, err
	}
	if numbers := numbersOf(inForce, u.Name); numbers != firn.DecimalNumbers {
		u, err = upcaster.Parse(source, numbers)
	}
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	all, category, remarks := withUpcaster(inForce, u)
	registry, err := upcaster.NewRegistry(all...)
	if err != nil {
		return nil, err
	}
	reader := &rangeReader{store: store, query: o.query(firn.Query{All: category == "", Category: category, Raw: true}), head: o.Head}
	options := upcaster.CheckOptions{Failures: o.Failures, Samples: o.Samples, Workers: o.Workers}
	if o.Progress != nil {
		options.Progress = func(uint64) { o.Progress(reader.done.Load(), uint64(o.Head)) }
	}
	observer := upcasterObserver(u, &o)
	options.Watch = observer.watch
	report, err := upcaster.Check(ctx, registry, options, reader.ranges(ctx, rangeMin, o.Workers)...)
	if err != nil {
		return nil, err
	}
	groups, err := store.Groups(ctx)
	if err != nil {
		return nil, err
	}
	erasure, err := tryUpcasters(ctx, store, all, u, category, o)
	if err != nil {
		return nil, err
	}
	observed, err := observer.notes(ctx, o.namesWith(store, registry))
	if err != nil {
		return nil, err
	}
	return &UpcasterReport{
		Report: report, Erasure: erasure, Groups: affectedGroups(groups, u),
		Notes: append(observed, erasure.Notes...), Remarks: append(remarks, erasure.Remarks...),
	}, nil
}

// withUpcaster returns the upcasters that would be in force with u, and the category whose
// events that can change; "": all. One that cannot be read is left out with a note, so that
// it does not keep people from trying the others.
func withUpcaster(inForce []firn.Definition, u *upcaster.Definition) (all []*upcaster.Definition, category string, notes []string) {
	all, category = []*upcaster.Definition{u}, u.Category
	for _, d := range inForce {
		other, err := upcaster.ParseStored(&d)
		switch replaced := d.Name == u.Name; {
		case !replaced && err != nil:
			notes = append(notes, fmt.Sprintf("the active upcaster %s cannot be read, and is skipped in this check: %v", d.Name, err))
		case !replaced:
			all = append(all, other)
		case err != nil || other.Category != u.Category: // its events lose it
			category = ""
		}
	}
	return all, category, notes
}

// rangeReader reads the history in ranges of positions, so that several can be read at once.
type rangeReader struct {
	store Store
	query firn.Query
	head  firn.Position
	done  atomic.Uint64 // positions that have been passed, in all ranges
}

// rangeMin is about a layer: no range is read for a few events.
const rangeMin = 65_536

// ranges returns a few for each reader: enough that none is left alone with a
// long one, and few enough for what is read beyond their ends not to count.
func (r *rangeReader) ranges(ctx context.Context, least firn.Position, readers int) (all []iter.Seq2[firn.Event, error]) {
	size := max(least, r.head/firn.Position(4*readers)+1)
	for from := firn.Position(1); from <= r.head; from += size {
		all = append(all, r.events(ctx, from, min(from+size-1, r.head)))
	}
	return all
}

// events yields the events from one position through another.
func (r *rangeReader) events(ctx context.Context, from, through firn.Position) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		q := r.query
		q.From, q.Limit = firn.PositionPoint(from), uint64(through-from+1)
		passed := from - 1
		for e, err := range r.store.Read(ctx, q) {
			if err != nil {
				yield(firn.Event{}, err)
				return
			}
			if e.Position > through || !yield(e, nil) {
				break
			}
			r.done.Add(uint64(e.Position - passed))
			passed = e.Position
		}
		r.done.Add(uint64(through - passed))
	}
}
