package count

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/engine/record"
)

// Query is one count.
type Query struct {
	Store *store.Store
	Cache *Cache
	State *lookup.State
	Now   int64 // µs, from which ages are calculated

	// Unless this is 0, events count that were hidden only after this position and Now; see
	// [lookup.Bound].WithTruncated.
	HiddenAfter firn.Position

	Selection
	ByCategory, ByType bool
	Upcaster           Upcaster // of State; nil: the types are the stored ones
}

// Selection says which events count.
type Selection struct {
	Key      string // equal only for equal selections
	Wants    func(stream string) bool
	WantsAll func(prefix string) bool // for "", all streams but the system's
	Heads    []string                 // the wanted names begin with one of these, as for layers.ReadPart; nil: any
	Types    []string                 // as stored; none: all. They need ByType
	MayHold  func(*keys.Summary) bool
}

// Upcaster gives events the types of today.
type Upcaster interface {
	// Applies reports whether Upcast may change an event or fail. If it does so for any schema
	// version, then also for 0.
	Applies(category, typ string, schema uint32) bool

	// Upcast changes the event, or sets its Fault.
	Upcast(ctx context.Context, e *firn.Event) error
}

// counter is a query in progress.
type counter struct {
	*Query
	id      [sha256.Size]byte
	ranks   lookup.Ranks
	present lookup.Ranks // for the changes, which all queries share
	decoder record.Decoder
	batch   []firn.Event
	types   []uint16 // of the current part, by position: 1 + the place in the summary; 0: unknown
}

// Each visits the groups of each part of some positions, in the order of their first events, until
// visit returns false. It ends with ErrConflict if it needs an event that was scavenged or erased
// since the query's state.
func (q *Query) Each(ctx context.Context, left lookup.Positions, visit func(Group) bool) error {
	if left.From > left.To {
		return nil
	}
	c := newCounter(q)
	if err := c.followChanges(ctx, left); err != nil {
		return err
	}
	var layer *layerReader
	for left.From <= left.To {
		if layer == nil || left.From > layer.Last {
			layer = &layerReader{Layer: layerAt(q.State, left.From)}
			layer.asked = left.Within(layer.First, layer.Last)
		}
		part, recurs := c.nextPart(layer, left.From)
		t, err := c.tallyOf(ctx, layer, part, recurs)
		if err != nil {
			return err
		}
		for _, g := range t.groups {
			if !visit(g) {
				return nil
			}
		}
		left.From = part.To + 1
	}
	return nil
}

// tallyOf counts a part, unless the cache has its tally.
func (c *counter) tallyOf(ctx context.Context, layer *layerReader, part lookup.Positions, recurs bool) (*tally, error) {
	k := key{c.id, part}
	t, expiring := c.Cache.get(k, layer.Number, c.State, c.Now)
	if t != nil {
		return t, nil
	}
	hasBlocks := part.Count() > int(c.blockEvents()) && layer.Number >= c.State.Archive.Boundary
	if expiring && hasBlocks {
		return c.sumOfBlocks(ctx, layer)
	}
	t, err := c.countPart(ctx, layer, part)
	if err == nil && recurs {
		c.Cache.put(k, t)
	}
	return t, err
}

// sumOfBlocks returns the groups of a sealed layer whose events are expiring. Its own tally would be
// outdated at once, but that is so for only one of its blocks.
func (c *counter) sumOfBlocks(ctx context.Context, layer *layerReader) (*tally, error) {
	layer.expiring = true
	sum := tallier{index: map[groupKey]int{}}
	for from := layer.First; from <= layer.Last; from += c.blockEvents() {
		t, err := c.tallyOf(ctx, layer, layer.asked.Within(from, from+c.blockEvents()-1), true)
		if err != nil {
			return nil, err
		}
		for _, g := range t.groups {
			sum.add(g)
		}
	}
	return sum.finish(), nil
}

func newCounter(q *Query) *counter {
	id := fmt.Appendf(nil, "%q %q %t %t", q.Key, q.Types, q.ByCategory, q.ByType)
	if q.Upcaster != nil {
		id = fmt.Append(id, q.State.Definitions.RulesAt)
	}
	present := lookup.Bound{Position: q.State.Progress.Head, Time: q.Now}
	bound := present
	if q.HiddenAfter > 0 {
		bound.Position, bound.WithTruncated = q.HiddenAfter, true
		id = fmt.Appendln(id, " after", q.HiddenAfter, q.Now, q.State.ScavengedAt())
	}
	return &counter{Query: q, id: sha256.Sum256(id), ranks: lookup.Ranks{Bound: bound}, present: lookup.Ranks{Bound: present}}
}

const (
	blocksPerLayer = 32
	blockEventsMin = 8
)

func (c *counter) blockEvents() firn.Position {
	return firn.Position(max(c.State.Settings.LayerEvents/blocksPerLayer, blockEventsMin))
}

// nextPart returns the part that begins at a position, and whether other counts may have the same.
// It depends only on the positions that are asked for.
func (c *counter) nextPart(layer *layerReader, from firn.Position) (part lookup.Positions, recurs bool) {
	isSealed := layer.Number != c.State.Tail.Layer
	isWhole := isSealed && layer.asked.Count() == layer.Count()
	if isWhole || layer.Number < c.State.Archive.Boundary { // an outline cannot be read by position
		return layer.asked, true
	}
	size := c.blockEvents()
	block := from - (from-layer.First)%size
	part = layer.asked.Within(block, block+size-1)
	return part, isSealed || part.Count() == int(size)
}

// withReader is one step of a count. Between two steps it holds nothing of Pebble, and the context
// may make it wait for a core.
func (c *counter) withReader(ctx context.Context, use func(*lookup.Reader) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	return c.Store.WithReader(ctx, c.State, use)
}
