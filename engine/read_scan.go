package engine

import (
	"context"
	"math"
	"sort"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// scanSource returns the events of all streams, or of a category, in order of
// position, layer by layer. It uses layers in memory. Others it decodes, or it
// reads their events singly; read_scan_singly.go decides which.
type scanSource struct {
	engine    *Engine
	scope     scope
	heads     []string   // prefixes of the names in scope; nil: any name
	types     typeFilter // for skipping layers without them; the reader checks each event
	follows   bool       // used by a Follower
	limit     uint64
	backwards bool
	bound     lookup.Bound

	left  lookup.Positions // positions that were not started yet
	view  *layers.View     // the layer that is being read; nil before the first and between two
	ranks lookup.Ranks     // of view
	next  int              // index in view.Records
	until lookup.Positions // positions of the current layer that remain
	begun bool             // a whole layer was read before

	inScope int  // events of the current layer that were in scope so far
	dense   bool // most events are in scope, as far as the previous layer tells

	singles *singles // of the layer that was read singly last
	spent   int64    // on single reads; see read_scan_singly.go

	skipper     skipper
	survived    int  // events that readSurvivor has read
	manyChanges bool // openChanges has given up in this layer

	// The current batch.
	out     []lookup.Event
	bytes   int // size of out
	fetched int // how many of them were read singly

	permit layerPermit // of the Follower
}

func newScanSource(e *Engine, q *firn.Query, b lookup.Bound, left lookup.Positions) source {
	src := &scanSource{
		engine: e, scope: scopeOf(q),
		types: typesOf(q), limit: q.Limit, backwards: q.Backwards,
		bound: b, left: left, out: make([]lookup.Event, 0, batchEvents),
	}
	src.heads = src.scope.heads()
	src.skipper = newSkipper(e, selection{scope: src.scope, types: src.types}, q.Backwards)
	return src
}

func (src *scanSource) Fill(ctx context.Context, l *lookup.Reader, want int) ([]lookup.Event, error) {
	src.out, src.bytes, src.fetched = src.out[:0], 0, 0
	if src.follows {
		src.account(l)
	}
	before := src.unread()
	var interrupted error
	for !src.full(want) && (src.view != nil || !src.left.IsEmpty()) {
		if interrupted = src.engine.store.Interrupted(ctx); interrupted != nil {
			break // what it has passed is noted, so the next attempt gets further
		}
		if err := src.step(l, want); err != nil {
			return nil, err
		}
	}
	if src.skips(l.State) {
		src.skipper.note(l.State, src.bound, before.Before(src.unread().Start(src.backwards), src.backwards), src.out)
	}
	if interrupted != nil {
		return nil, interrupted
	}
	return src.out, nil
}

// step passes some positions, or prepares to.
func (src *scanSource) step(l *lookup.Reader, want int) (err error) {
	had, hadView := len(src.out), src.view != nil
	if hadView {
		err = src.fromView(l, want)
	} else {
		src.dense = src.heads == nil || 2*src.inScope > int(src.until.To+1-src.until.From)
		src.inScope = 0
		if skipped, err := src.skipHidden(l); skipped || err != nil {
			return err
		}
		err = src.enterLayer(l, want)
	}
	if opened := !hadView && src.view != nil; !opened && len(src.out) == had {
		src.skipper.waste()
	}
	return err
}

// full reports whether the batch is complete.
func (src *scanSource) full(want int) bool {
	ownsBytes := src.follows || src.fetched > 0
	return len(src.out) >= want || src.fetched >= src.pageSize() || ownsBytes && src.bytes >= batchBytes
}

// enterLayer finds the layer with the next position and decides how to read it.
func (src *scanSource) enterLayer(l *lookup.Reader, want int) error {
	p := src.left.Start(src.backwards)
	tail := l.State.Tail
	if p >= tail.First {
		src.claim(src.left.Within(tail.First, l.State.Progress.Head))
		src.open(tail)
		return nil
	}
	s, ok := layers.Find(l.State.Sealed, p)
	if !ok {
		return firn.Errorf(firn.ErrDamaged, "no layer holds position %d; restore this node from another replica or a backup", p)
	}
	left := src.left.Within(s.First, s.Last)
	if skip, err := src.canSkip(l, s); skip || err != nil {
		src.claim(left)
		return err
	}
	v := src.engine.store.Cache.Peek(s.Number)
	if v == nil {
		advanced, err := src.readSingly(l, s, left, want)
		if advanced || err != nil {
			return err
		}
		if v, err = src.load(l, s); err != nil {
			return err
		}
	}
	src.claim(left)
	src.readAhead(l, s)
	src.open(v)
	return nil
}

// claim moves the next positions from left to until.
func (src *scanSource) claim(next lookup.Positions) {
	src.until = next
	if src.backwards {
		src.left.To = next.From - 1
	} else {
		src.left.From = next.To + 1
	}
}

// canSkip reports whether the layer's summary shows that it contains nothing
// wanted.
func (src *scanSource) canSkip(l *lookup.Reader, s *keys.Layer) (bool, error) {
	entered := src.singles != nil && src.singles.layer == s.Number
	if entered || src.heads == nil && src.types.all() {
		return false, nil
	}
	sum, err := readSummary(l, s)
	if err != nil {
		return false, err
	}
	return !mayHold(&sum, &src.scope, &src.types), nil
}

func readSummary(l *lookup.Reader, s *keys.Layer) (keys.Summary, error) {
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, s.Number)
	value, err := pebbledb.Get(l.DB, key)
	if err != nil {
		return keys.Summary{}, err
	}
	_, _, sum, err := keys.ParseLayer(key, value)
	return sum, err
}

// load reads a sealed layer, or only the part that is in scope. A whole layer is cached
// for other readers and can be read ahead, so it is preferred if most of it is wanted.
func (src *scanSource) load(l *lookup.Reader, s *keys.Layer) (*layers.View, error) {
	if v := l.InMemory(s.Number); v != nil {
		return v, nil
	}
	if src.dense {
		v, err := l.Cached(src.engine.store.Cache, s)
		if err == nil || src.heads == nil { // corruption may be outside the scope
			return v, err
		}
	}
	return layers.ReadPart(l.DB, s, src.heads, math.MaxUint64)
}

// open starts to read a layer that is in memory.
func (src *scanSource) open(v *layers.View) {
	src.view, src.singles, src.ranks = v, nil, lookup.Ranks{Bound: src.bound}
	at := src.until.From - v.First
	if src.backwards {
		at = src.until.To - v.First + 1
	}
	src.next = sort.Search(len(v.Records), func(i int) bool { return v.Records[i].Place >= uint32(at) })
	if src.backwards {
		src.next--
	}
}

func (src *scanSource) fromView(l *lookup.Reader, want int) error {
	v := src.view
	for looked := 0; looked < 4096; looked++ {
		if src.next < 0 || src.next >= len(v.Records) {
			src.view = nil
			return nil
		}
		r := &v.Records[src.next]
		p := v.Position(r)
		if p < src.until.From || p > src.until.To {
			src.view = nil
			return nil
		}
		if src.full(want) {
			return nil
		}
		if src.next%layers.PrefetchRecords == 0 && v.Sorted && !src.backwards && src.dense {
			v.Prefetch(v.Records[src.next:min(src.next+layers.PrefetchRecords, len(v.Records))])
		}
		if src.backwards {
			src.next--
		} else {
			src.next++
		}
		name := v.Streams[r.Stream]
		if !src.scope.wants(name) {
			continue
		}
		src.inScope++
		if !src.scope.isChange(name) {
			hidden, err := src.ranks.HidesRecord(l, v, r)
			if err != nil {
				return err
			}
			if hidden {
				continue
			}
		}
		stored := v.BytesOf(r)
		n, client, err := record.ParseNode(name, stored)
		if err != nil {
			return err
		}
		src.out = append(src.out, lookup.Event{Stream: name, Node: n, Stored: stored, Client: client})
		src.bytes += len(stored)
	}
	return nil
}
