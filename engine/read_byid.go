package engine

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/hashindex"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// idSource returns the events that have an id as their own id, correlation id
// or causation id, in all streams. It looks the id up in the tables of the
// layers that the index names.
type idSource struct {
	kind      keys.IDKind
	id        string // the id's bytes
	hash      uint64
	system    bool
	backwards bool
	bound     lookup.Bound
	within    lookup.Positions
	layers    []uint32 // those that are left, in the order of the query
}

func newIDSource(index *hashindex.Index, s *lookup.State, q *firn.Query, b lookup.Bound, within lookup.Positions) source {
	src := &idSource{kind: keys.IDAlone, id: string(q.ID[:]), system: q.System, backwards: q.Backwards, bound: b, within: within}
	switch {
	case q.Correlation != "":
		src.kind, src.id = keys.IDCorrelation, q.Correlation
	case q.Causation != "":
		src.kind, src.id = keys.IDCausation, q.Causation
	}
	src.hash = keys.HashID(src.kind, []byte(src.id))
	src.layers = index.Candidates(src.hash, s.LayerAt(within.From), s.LayerAt(within.To)+1)
	if q.Backwards {
		slices.Reverse(src.layers)
	}
	return src
}

// carries reports whether a draft has the id.
func (src *idSource) carries(d *record.Draft) bool {
	switch src.kind {
	case keys.IDCorrelation:
		return string(d.CorrelationID) == src.id
	case keys.IDCausation:
		return string(d.CausationID) == src.id
	}
	return string(d.ID[:]) == src.id
}

func (src *idSource) Fill(ctx context.Context, l *lookup.Reader, _ int) ([]lookup.Event, error) {
	var out []lookup.Event
	for len(out) == 0 && len(src.layers) > 0 {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		found, err := src.layer(l)
		if err != nil {
			return nil, err
		}
		for _, p := range found {
			if out, err = src.appendMatch(l, out, p); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// layer returns the positions in the next layer at which the id may occur.
func (src *idSource) layer(l *lookup.Reader) ([]firn.Position, error) {
	layer := src.layers[0]
	src.layers = src.layers[1:]
	var first firn.Position
	var entries []keys.IDEntry
	if layer == l.State.Progress.Layer {
		first, entries = l.State.Tail.First, l.State.Tail.IDsWith(src.hash)
	} else {
		s := &l.State.Sealed[layer]
		var buf [layers.IDsPartRoom]keys.IDEntry
		var err error
		if entries, err = layers.ReadIDs(buf[:0], l.DB, layer, keys.IDPart(src.hash, s.Parts)); err != nil {
			return nil, err
		}
		first = s.First
	}
	var found []firn.Position
	for _, entry := range entries {
		if p := first + firn.Position(entry.Place()); entry.Hash == src.hash && entry.Kind() == src.kind && src.within.From <= p && p <= src.within.To {
			found = append(found, p)
		}
	}
	slices.Sort(found)
	if src.backwards {
		slices.Reverse(found)
	}
	return found, nil
}

// appendMatch adds the event at p if it is visible and really has the id, not only the
// same hash.
func (src *idSource) appendMatch(l *lookup.Reader, out []lookup.Event, p firn.Position) ([]lookup.Event, error) {
	found, err := l.At(p)
	if err != nil || found.Stored == nil {
		return out, err
	}
	d, err := record.ParseDraft(found.Client)
	if err != nil {
		return nil, keys.DamagedRecord(&found.Node, found.Stream, err)
	}
	if !src.carries(&d) || firn.IsSystem(found.Stream) && !src.system {
		return out, nil
	}
	first, err := l.FirstVisible(found.Stream, src.bound)
	if err == nil && uint64(found.Node.Revision) >= first {
		out = append(out, found)
	}
	return out, err
}
