package engine

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/streamread"
)

// pastSource returns the events of a stream and the changes of its life from
// the sealed layers, in order of position. It uses the index of both streams,
// so it reads only layers that contain them.
type pastSource struct {
	src     [2]source // nil: no more events
	pending [2][]lookup.Event
	out     []lookup.Event
}

// past returns the source from which a follower of one stream, or of a match, reads
// the sealed layers.
func (f *Follower) past(ctx context.Context, b lookup.Bound) (source, error) {
	if f.stream == "" {
		return newTagSource(f.engine, f.matching, selection{scope: f.scan.scope, match: f.match, raw: f.raw}, b, lookup.Positions{From: f.at + 1, To: f.end}, false), nil
	}
	var src source
	err := f.engine.store.WithReader(ctx, f.state, func(l *lookup.Reader) (err error) {
		src, err = f.pastOfStream(l, b)
		return err
	})
	return src, err
}

func (f *Follower) pastOfStream(l *lookup.Reader, b lookup.Bound) (source, error) {
	if f.withHidden {
		return f.stored(l)
	}
	b.AsThen, b.WithHidden, b.WithDeleted = false, false, b.WithHidden // withMissed looks at what is removed
	first, err := l.FirstVisible(f.stream, b)
	if err != nil {
		return nil, err
	}
	src := new(pastSource)
	if src.src[0], err = f.between(l, f.stream, max(first, f.revision)); err != nil {
		return nil, err
	}
	src.src[1], err = f.between(l, firn.LifeStream(f.stream), 0)
	return src, err
}

// between returns a source of a stream's events in this pass from a revision
// on, or nil if there are none.
func (f *Follower) between(l *lookup.Reader, stream string, first uint64) (source, error) {
	from, err := l.NextAt(stream, f.at)
	if err != nil {
		return nil, err
	}
	end, err := l.NextAt(stream, f.end)
	if err != nil || max(from, first) >= end {
		return nil, err
	}
	return streamread.Forward(l, stream, max(from, first), end-1), nil
}

// stored returns a source of all the stream's events in this pass, with the changes
// of its life.
func (f *Follower) stored(l *lookup.Reader) (source, error) {
	from, err := l.NextAt(f.stream, f.at)
	if err != nil {
		return nil, err
	}
	end, err := l.NextAt(f.stream, f.end)
	if err != nil {
		return nil, err
	}
	events := &storedSource{stream: f.stream, next: max(from, f.revision), end: end}
	changes, err := f.between(l, firn.LifeStream(f.stream), 0)
	if changes == nil {
		return events, err
	}
	return &pastSource{src: [2]source{events, changes}}, nil
}

func (p *pastSource) Fill(ctx context.Context, l *lookup.Reader, want int) ([]lookup.Event, error) {
	for i, src := range p.src {
		if src == nil || len(p.pending[i]) > 0 {
			continue
		}
		var err error
		if p.pending[i], err = src.Fill(ctx, l, want); err != nil {
			return nil, err
		}
		if len(p.pending[i]) == 0 {
			p.src[i] = nil
		}
	}
	p.out = p.out[:0]
	for len(p.pending[0]) > 0 || len(p.pending[1]) > 0 {
		i := 0
		if len(p.pending[0]) == 0 || len(p.pending[1]) > 0 && p.pending[1][0].Node.Position < p.pending[0][0].Node.Position {
			i = 1
		}
		p.out = append(p.out, p.pending[i][0])
		p.pending[i] = p.pending[i][1:]
		if len(p.pending[i]) == 0 && p.src[i] != nil {
			break // its next events may come before the remaining ones of the other
		}
	}
	return p.out, nil
}
