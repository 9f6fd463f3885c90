package proof

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
)

// source reads a store's events as they are stored, system streams included. A node refuses such
// reads to a user who may not see all of the log, so no view is partial.
type source struct{ db firn.Store }

// span selects the positions first to bound, as a reader saw them at bound.
func span(first, bound firn.Position) firn.Query {
	return firn.Query{All: true, System: true, Raw: true, From: firn.PositionPoint(first), Bound: firn.PositionPoint(bound)}
}

// each visits the events of a query, until visit returns errEnough or another error.
func (s source) each(ctx context.Context, q firn.Query, visit func(*firn.Event) error) error {
	return eachOf(s.db.Read(ctx, q), visit)
}

var errEnough = errors.New("enough")

func eachOf[T any](all iter.Seq2[T, error], visit func(*T) error) error {
	var current T // one allocation for all
	for one, err := range all {
		if current = one; err == nil {
			err = visit(&current)
		}
		if errors.Is(err, errEnough) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// eachInStream is each for one stream, which need not exist.
func (s source) eachInStream(ctx context.Context, q firn.Query, visit func(*firn.Event) error) error {
	q.Raw = true
	var visitErr error
	err := s.each(ctx, q, func(e *firn.Event) error {
		visitErr = visit(e)
		return visitErr
	})
	if noevents.Is(err) && visitErr == nil {
		return nil
	}
	return err
}

// resolve returns the position of a point, 0 if it is before the first event, and the store's history.
func (s source) resolve(ctx context.Context, point firn.Point) (firn.Position, firn.ID, error) {
	var mark firn.Mark
	q := firn.Query{All: true, System: true, Raw: true, From: firn.EndPoint(), Bound: point, Mark: &mark}
	err := s.each(ctx, q, func(*firn.Event) error { return nil })
	if errors.Is(err, firn.ErrBeforeStore) {
		err = nil
	}
	return mark.At, mark.History, err
}

// requireHistory returns an error if the store was replaced. A long read would not notice: it
// continues at whichever node answers.
func (s source) requireHistory(ctx context.Context, history firn.ID) error {
	_, now, err := s.resolve(ctx, firn.EndPoint())
	if err == nil && now != history {
		return firn.Errorf(firn.ErrOtherHistory, "the store's history has changed from %s to %s during this command; run it again", history, now)
	}
	return err
}

// scavenge has removed what was hidden at its position, with ages as of an earlier moment: usually
// milliseconds, and after a leap of the clock up to a day.
type scavenge struct {
	position firn.Position // 0: there is none
	agesAsOf time.Time
	kept     *kept // nil: nothing
}

// kept says that a scavenge has left hidden events: those of holds, and those hidden after a position.
type kept struct {
	Position            firn.Position
	Categories, Streams json.RawMessage
}

// hasRemovedAll reports whether all that was hidden at the moment for ages is gone.
func (s source) hasRemovedAll(ctx context.Context, last scavenge) (bool, error) {
	if k := last.kept; k == nil || k.Categories != nil || k.Streams != nil {
		return k == nil, nil
	}
	p, _, err := s.resolve(ctx, firn.MomentPoint(last.agesAsOf))
	return p <= last.kept.Position, err
}

// lastScavenge returns the last scavenge up to a bound.
func (s source) lastScavenge(ctx context.Context, bound firn.Position) (last scavenge, err error) {
	q := firn.Query{Stream: firn.ScavengesStream, Bound: firn.PositionPoint(bound), Backwards: true, Limit: 1}
	err = s.eachInStream(ctx, q, func(e *firn.Event) error {
		ages, err := agesAsOf(e)
		if err != nil {
			return err
		}
		var data struct{ Kept *kept }
		err = json.Unmarshal(e.Data, &data)
		last = scavenge{position: min(e.Position, bound), agesAsOf: ages, kept: data.Kept}
		return err
	})
	return last, err
}

// agesAsOf returns the moment by which the scavenge that an event records has evaluated ages.
func agesAsOf(e *firn.Event) (time.Time, error) {
	data := struct {
		AgesAsOf time.Time `json:"ages_as_of"`
	}{e.Time}
	err := json.Unmarshal(e.Data, &data)
	return data.AgesAsOf, err
}

// readsAtOnce is how many reads of single events are in flight.
const readsAtOnce = 16

// readHidden visits the events at some positions that a delete or a limit hides today, in no order.
// Reads of the past still show them. One read as of the last position finds most. With oneByOne, it also
// reads the others as of their own positions, which finds all that are left in the store.
func (s source) readHidden(ctx context.Context, ascending []firn.Position, oneByOne bool, visit func(*firn.Event) error) error {
	found := make([]bool, len(ascending))
	var mu sync.Mutex
	read := func(ctx context.Context, first, last firn.Position) error {
		return s.each(ctx, span(first, last), func(e *firn.Event) error {
			mu.Lock()
			defer mu.Unlock()
			i, wanted := slices.BinarySearch(ascending, e.Position)
			if !wanted || found[i] {
				return nil
			}
			found[i] = true
			return visit(e)
		})
	}
	last := len(ascending) - 1
	if err := read(ctx, ascending[0], ascending[last]); err != nil || !oneByOne {
		return err
	}
	reads, ctx := errgroup.WithContext(ctx)
	reads.SetLimit(readsAtOnce)
	for i, done := range slices.Clone(found[:last]) {
		if !done {
			reads.Go(func() error { return read(ctx, ascending[i], ascending[i]) })
		}
	}
	return reads.Wait()
}

// conflictsMax is how often a read of a stream may end because events were removed meanwhile.
const conflictsMax = 100

// readRevisions visits a stream's revisions from first up to end, hidden ones too, each once. It
// returns the revision below which the store shows none of them any longer.
func (s source) readRevisions(ctx context.Context, stream string, first, end firn.Revision, visit func(*firn.Event) error) (firn.Revision, error) {
	// Hidden events are always the oldest, so each read shows the end of what is left.
	for first < end {
		lowest, next := end, first
		for try := 1; ; try++ {
			q := firn.Query{Stream: stream, From: firn.RevisionPoint(next), Bound: firn.RevisionPoint(end - 1)}
			err := s.eachInStream(ctx, q, func(e *firn.Event) error {
				if e.Revision < next || e.Revision >= end {
					return errEnough
				}
				lowest, next = min(lowest, e.Revision), e.Revision+1
				return visit(e)
			})
			if err == nil {
				break
			}
			if !errors.Is(err, firn.ErrConflict) || try == conflictsMax {
				return 0, err
			}
		}
		if lowest == end {
			break
		}
		end = lowest
	}
	return end, nil
}
