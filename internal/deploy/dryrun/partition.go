package dryrun

import (
	"cmp"
	"context"
	"hash/maphash"
	"maps"
	"math/bits"

	"github.com/firndb/firn"
)

const (
	rowsBytesDefault = 256 << 20
	rowBytes         = 1 << 10 // that a row or a stream's memory takes, besides its state
	decodedPerByte   = 4       // of a state's text
	hashesEnd        = 1 << 32
)

// partition bounds the memory of a replay in which any event may belong to any row. It keeps the rows
// whose keys hash into a range, and halves that whenever they outgrow their memory. Further passes over
// the events compute the other rows. Rows never go to a temporary file, because no erasure would reach it.
type partition struct {
	*Options
	store    Events
	seed     maphash.Seed
	from, to uint64
	grown    int // about how much the rows have grown since they were measured
}

// eachPartition calls pass until all keys have been in the range at its end.
func (o *Options) eachPartition(store Events, pass func(*partition) error) error {
	for p := (partition{Options: o, store: store, seed: maphash.MakeSeed(), to: hashesEnd}); p.from < hashesEnd; {
		if err := pass(&p); err != nil {
			return err
		}
		p.from, p.to = p.to, min(2*p.to-p.from, hashesEnd)
	}
	return nil
}

// has is true for any key if p is nil.
func (p *partition) has(key string) bool {
	if p == nil || p.to-p.from == hashesEnd {
		return true
	}
	hash := maphash.String(p.seed, key) % hashesEnd
	return p.from <= hash && hash < p.to
}

// isFirst reports whether this pass counts what is about events, and not about rows.
func (p *partition) isFirst() bool { return p == nil || p.from == 0 }

// fit follows each event, and reports whether it has dropped rows.
func (p *partition) fit(e *firn.Event, a, b *rows) (shrunk bool) {
	bytesMax := cmp.Or(p.RowsBytesMax, rowsBytesDefault)
	if p.grown += rowBytes + 2*decodedPerByte*len(e.Data) + a.growth() + b.growth(); p.grown < bytesMax/2 {
		return false
	}
	for p.grown = 0; p.to-p.from > 1 && len(a.byKey)+len(b.byKey) > 2 && a.bytes()+b.bytes() > bytesMax; shrunk = true {
		p.to = (p.from + p.to) / 2
		for _, s := range []*rows{a, b} {
			maps.DeleteFunc(s.byKey, func(key string, _ *row) bool { return !p.has(key) })
		}
	}
	for _, s := range []*rows{a, b} {
		if len(s.remembered) > bytesMax/rowBytes {
			s.remembered, s.hasForgotten = map[string]any{}, true
		}
	}
	return shrunk
}

func (s *rows) bytes() (n int) {
	for _, w := range s.byKey {
		n += w.bytes()
	}
	return n
}

// growth estimates what the last event has added to its rows, which can be far more than its own size.
// Measuring encodes a row, so each is measured only when the number of its events has doubled.
func (s *rows) growth() (n int) {
	for _, t := range s.targets {
		if w := s.byKey[t.Key]; w != nil && bits.OnesCount64(w.events) == 1 {
			n += w.bytes()
		}
	}
	return n
}

func (w *row) bytes() int {
	if w.failure != nil {
		return rowBytes
	}
	return rowBytes + decodedPerByte*w.state.Bytes()
}

// recall precedes each event. If fit has dropped what its stream remembers, it routes the earlier events
// again, beginning at a revision.
func (s *rows) recall(ctx context.Context, e *firn.Event, from firn.Revision, shown func(context.Context, firn.Event) (Event, error)) error {
	if _, known := s.remembered[e.Stream]; known || !s.hasForgotten || e.Revision == 0 {
		return nil
	}
	s.remembered[e.Stream] = nil
	for stored, err := range s.part.store.Read(ctx, s.part.query(firn.Query{Stream: e.Stream, Raw: true})) {
		if err != nil || stored.Revision >= e.Revision {
			return err
		}
		earlier, err := shown(ctx, stored)
		if err != nil {
			return err
		}
		if route, _ := s.Route(ctx, &earlier, s.remembered[e.Stream]); route.Remembers != nil && stored.Revision >= from { // its failure is counted
			s.remembered[e.Stream] = route.Remembers
		}
	}
	return nil
}
