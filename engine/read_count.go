package engine

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/count"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// CountQuery selects visible events, none of the system's, and says by what they are counted.
type CountQuery struct {
	From, To       firn.Position // both included
	Category       string        // "": any
	StreamPrefixes []string      // none: any
	ExceptPrefixes []string
	Types          []string // as stored; none: any. They imply ByType

	ByCategory, ByType bool

	// Unless it is zero, the events that are owed after this cutoff count in place of the visible ones.
	OwedAfter command.Cutoff

	// Upcaster must apply the upcasters that are defined in the store, because its results are cached
	// until these change. nil: the types are the stored ones.
	Upcaster CountUpcaster
}

type (
	// Count is a number of events that agree in what a [CountQuery] counts by.
	Count = count.Group

	// CountUpcaster gives counted events the types of today.
	CountUpcaster = count.Upcaster
)

// Count counts what [Sight.Read] would return, and may end with ErrConflict for the same reasons. It
// yields partial counts in the order of their first events, which the caller adds up. Within a sight,
// only From and To decide between which positions they are divided.
func (s Sight) Count(ctx context.Context, q CountQuery) iter.Seq2[Count, error] {
	return func(yield func(Count, error) bool) {
		query := count.Query{
			Store: s.engine.store, Cache: s.engine.counts, State: s.state, Now: record.Micros(s.now),
			Selection: q.selection(), ByCategory: q.ByCategory, ByType: q.ByType || len(q.Types) > 0,
		}
		if q.OwedAfter.Position > 0 {
			query.HiddenAfter, query.Now = q.OwedAfter.Position, q.OwedAfter.Micros
		}
		if query.ByType {
			query.Upcaster = q.Upcaster
		}
		err := checkUpcasters(s.engine.store.State(), &firn.Query{}, s.Head())
		if err == nil {
			err = query.Each(ctx, lookup.Positions{From: q.From, To: q.To}.Within(1, s.Head()), func(c Count) bool { return yield(c, nil) })
		}
		if err != nil {
			yield(Count{}, err)
		}
	}
}

func (q *CountQuery) selection() count.Selection {
	streams, types := scope{category: q.Category, prefixes: q.StreamPrefixes}, typeFilter{names: q.Types}
	wants := func(stream string) bool {
		return streams.wants(stream) && !slices.ContainsFunc(q.ExceptPrefixes, func(except string) bool { return strings.HasPrefix(stream, except) })
	}
	return count.Selection{
		Key: fmt.Sprintf("%q %q %q", q.Category, q.StreamPrefixes, q.ExceptPrefixes), Heads: streams.heads(), Types: q.Types,
		MayHold: func(sum *keys.Summary) bool { return mayHold(sum, &streams, &types) },
		Wants:   wants,
		WantsAll: func(prefix string) bool {
			return wants(prefix) && !slices.ContainsFunc(q.ExceptPrefixes, func(except string) bool { return strings.HasPrefix(except, prefix) })
		},
	}
}

// PositionAt returns the last position whose time is not after a moment, or 0.
func (s Sight) PositionAt(moment time.Time) (p firn.Position, err error) {
	err = s.withReader(func(l *lookup.Reader) (err error) {
		p, err = l.PositionAt(record.Micros(moment))
		return err
	})
	return p, err
}
