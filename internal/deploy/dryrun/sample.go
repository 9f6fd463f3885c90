package dryrun

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
)

// The size of a sample. Its prefixes share the events, the bytes and the time.
const (
	sampleEvents    = 100_000
	sampleBytes     = 256 << 20
	sampleLasts     = 4 * time.Second
	prefixEventsMin = 2_000
	prefixEventsMax = 20_000

	probeBits    = 7 // a large prefix is probed at 128 places of the log
	probeEvents  = 8 // whose streams are taken, at each
	probeReaders = 8
)

// sample is a part of the history in memory, as it is stored. It has all events of a small prefix. Of a
// large one it has streams from all times, each from its beginning.
type sample struct {
	events  []firn.Event // in the order of the log
	streams map[string][]firn.Event
	partial []string // the prefixes that have more events
}

// sampler takes the sample of one prefix.
type sampler struct {
	*Options
	store       Events
	prefix      string
	types       []string // of which the first and the last events are looked for
	most, bytes int
}

// takeSample samples the streams with each of some prefixes, so that a narrow one is not missed in a wide one.
func takeSample(ctx context.Context, store Events, prefixes, types []string, o *Options) (*sample, error) {
	var all []firn.Event
	var partial []string
	for _, prefix := range prefixes {
		most := min(max(sampleEvents/len(prefixes), prefixEventsMin), prefixEventsMax)
		p := sampler{Options: o, store: store, prefix: prefix, types: types, most: most, bytes: sampleBytes / len(prefixes)}
		events, more, err := p.read(ctx, prefixQuery(prefix), p.most, p.bytes)
		if more && err == nil {
			partial = append(partial, prefix)
			events, err = p.spread(ctx, events, max(cmp.Or(o.sampleLasts, sampleLasts)/time.Duration(len(prefixes)), time.Second))
		}
		if err != nil {
			return nil, err
		}
		all = append(all, events...)
	}
	s := sampleOf(all)
	s.partial = partial
	return s, nil
}

func sampleOf(events []firn.Event) *sample {
	s := &sample{events: events, streams: map[string][]firn.Event{}}
	slices.SortFunc(s.events, func(a, b firn.Event) int { return cmp.Compare(a.Position, b.Position) })
	s.events = slices.CompactFunc(s.events, func(a, b firn.Event) bool { return a.Position == b.Position })
	for _, e := range s.events {
		s.streams[e.Stream] = append(s.streams[e.Stream], e)
	}
	return s
}

// prefixQuery selects the streams with a prefix, which is "" or has a whole category.
func prefixQuery(prefix string) firn.Query {
	q := firn.Query{All: prefix == "", Category: firn.Category(prefix), Raw: true}
	if prefix != "" && prefix != q.Category+"-" {
		q.StreamPrefixes = []string{prefix}
	}
	return q
}

// read returns the first events of a query, and whether there are more.
func (p *sampler) read(ctx context.Context, q firn.Query, most, bytes int) (events []firn.Event, more bool, _ error) {
	if p.Head == 0 {
		return nil, false, nil
	}
	q.Raw, q.Limit = true, uint64(most)+1
	for e, err := range p.store.Read(ctx, p.query(q)) {
		switch {
		case noevents.Is(err):
			return nil, false, nil
		case err != nil:
			return nil, false, err
		case len(events) == most || bytes < 0:
			return events, true, nil
		}
		events, bytes = append(events, e), bytes-len(e.Data)-len(e.Metadata)
	}
	return events, false, nil
}

// spread returns streams from all over the log. If it gets none in time, the oldest events must do.
func (p *sampler) spread(ctx context.Context, oldest []firn.Event, lasts time.Duration) ([]firn.Event, error) {
	probes := p.probes(oldest[0].Position)
	found, err := p.readAll(ctx, probes, probeEvents, p.bytes/len(probes), lasts/2)
	if err != nil {
		return nil, err
	}
	var streams []firn.Query
	seen := map[string]bool{}
	for _, e := range found {
		if !seen[e.Stream] {
			seen[e.Stream], streams = true, append(streams, firn.Query{Stream: e.Stream})
		}
	}
	if len(streams) == 0 {
		return oldest, nil
	}
	// Most streams are shorter than their share, and long ones should not end after a few events.
	const share = 5
	events, err := p.readAll(ctx, streams, max(share*p.most/len(streams), 1), p.bytes/len(streams), lasts/2)
	if len(events) == 0 && err == nil {
		return oldest, nil
	}
	return events, err
}

// probes returns the queries that find streams, in an order in which any first part covers the log evenly.
func (p *sampler) probes(first firn.Position) []firn.Query {
	newest := prefixQuery(p.prefix)
	newest.Backwards = true
	all := []firn.Query{newest}
	for _, typ := range p.types {
		q := prefixQuery(p.prefix)
		q.Match = firn.Match{{Types: []string{typ}}}
		all = append(all, q)
		q.Backwards = true
		all = append(all, q)
	}
	for i := range uint8(1 << probeBits) {
		q, step := prefixQuery(p.prefix), firn.Position(bits.Reverse8(i)>>(8-probeBits))
		q.From = firn.PositionPoint(first + (p.Head-first)*step>>probeBits)
		all = append(all, q)
	}
	return all
}

// readAll returns the first events of each query that is answered in time, in the order of the queries.
func (p *sampler) readAll(caller context.Context, queries []firn.Query, most, bytes int, lasts time.Duration) ([]firn.Event, error) {
	deadline := time.Now().Add(lasts)
	limited, cancel := context.WithDeadline(caller, deadline)
	defer cancel()
	readers, ctx := errgroup.WithContext(limited)
	readers.SetLimit(probeReaders)
	answers := make([][]firn.Event, len(queries))
	for i, q := range queries {
		readers.Go(func() (err error) {
			answers[i], _, err = p.read(ctx, q, most, bytes)
			return err
		})
	}
	if err := readers.Wait(); err != nil && time.Now().Before(deadline) {
		return nil, err
	}
	return slices.Concat(answers...), caller.Err()
}

// lacks reports whether the store has more events with some prefixes than the sample.
func (s *sample) lacks(prefixes []string) bool {
	return s != nil && slices.ContainsFunc(s.partial, func(partial string) bool { return overlaps(prefixes, partial) })
}

// overlaps reports whether a stream can have a prefix and one of some others.
func overlaps(prefixes []string, other string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(p, other) || strings.HasPrefix(other, p) })
}

// Read is [Events.Read], for queries by streams and types.
func (s *sample) Read(_ context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	events := s.events
	if q.Stream != "" {
		events = s.streams[q.Stream]
	}
	return func(yield func(firn.Event, error) bool) {
		for i := range events {
			e := &events[i]
			inCategory := q.Category == "" || q.Category == firn.Category(e.Stream)
			hasPrefix := len(q.StreamPrefixes) == 0 || slices.ContainsFunc(q.StreamPrefixes, func(p string) bool { return strings.HasPrefix(e.Stream, p) })
			if inCategory && hasPrefix && q.WantsType(e.Type) && !yield(*e, nil) {
				return
			}
		}
	}
}

// Streams is [Events.Streams], for queries by a prefix.
func (s *sample) Streams(_ context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	return func(yield func(firn.StreamInfo, error) bool) {
		for _, name := range slices.Sorted(maps.Keys(s.streams)) {
			if strings.HasPrefix(name, q.Prefix) && !yield(firn.StreamInfo{Name: name, State: firn.Live, Events: uint64(len(s.streams[name]))}, nil) {
				return
			}
		}
	}
}
