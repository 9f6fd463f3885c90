package continuous

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// Point is a place in a store's history.
type Point struct {
	Position firn.Position `json:"position"`
	Time     time.Time     `json:"time,omitzero"` // of the event at Position; zero: not known
}

// Span is a part of a history that has a base, and all of the log after it. Between two spans
// is a gap.
type Span struct {
	From Point `json:"from"`
	To   Point `json:"to"`
}

// Survey is what a history's backups can restore.
type Survey struct {
	Bases  []Base
	Spans  []Span    // the oldest first
	Upload time.Time // of the newest object of the log, or base

	// Stranded says that the newest part of the log has no base yet, and so cannot be restored.
	Stranded bool

	last logObject // the newest marked one
}

// run is objects of the log that follow each other without a gap.
type run struct {
	first, last uint64
	end         logObject // the newest marked one
}

// runs are sorted, and have gaps between them.
type runs []run

// with adds a run that ends no earlier than the others.
func (all runs) with(r run) runs {
	for len(all) > 0 && all[len(all)-1].last+1 >= r.first {
		before := all[len(all)-1]
		if r.first, all = min(r.first, before.first), all[:len(all)-1]; before.end.last > r.end.last {
			r.end = before.end
		}
		r.last = max(r.last, before.last)
	}
	return append(all, r)
}

func runOf(o logObject) run {
	r := run{first: o.first, last: o.last}
	if o.marked {
		r.end = o
	}
	return r
}

// reaches reports whether the run continues a base, or ends with it.
func (r *run) reaches(b Base) bool { return r.first <= b.Index+1 && b.Index <= r.last }

// inventory is what listings say about a history.
type inventory struct {
	bases  []Base
	log    runs
	upload time.Time
	bytes  int64 // of the log after the newest base
}

func (s *Store) inventory(ctx context.Context) (in inventory, err error) {
	if in.bases, err = s.Bases(ctx); err != nil {
		return in, err
	}
	for o, err := range s.logAfter(ctx, 0) {
		if err != nil {
			return in, err
		}
		in.add(o)
	}
	return in, nil
}

func (in *inventory) add(o logObject) {
	in.log = in.log.with(runOf(o))
	if o.modified.After(in.upload) {
		in.upload = o.modified
	}
	if len(in.bases) == 0 || o.last > in.newest().Index {
		in.bytes += o.bytes
	}
}

func (in *inventory) newest() Base { return in.bases[len(in.bases)-1] }

// stranded reports whether the newest entries of the log follow no base.
func (in *inventory) stranded() bool {
	return len(in.log) > 0 && (len(in.bases) == 0 || in.newest().Index+1 < in.log[len(in.log)-1].first)
}

// Survey lists the whole history. Its memory does not grow with the log.
func (s *Store) Survey(ctx context.Context) (Survey, error) {
	in, err := s.inventory(ctx)
	if err != nil {
		return Survey{}, err
	}
	return in.survey(func(b Base) (Point, error) {
		m, err := s.wholeManifest(ctx, b)
		if err != nil {
			return Point{}, err
		}
		return Point{m.Position, m.Time}, nil
	})
}

// LastWrite returns when the cluster wrote the newest entry or base of a survey. In a copied bucket
// that can be long before Upload, which is the time of the copy.
func (s *Store) LastWrite(ctx context.Context, found *Survey) (last time.Time, _ error) {
	for _, b := range found.Bases {
		last = later(last, b.Taken)
	}
	if !found.last.marked {
		return last, nil
	}
	if found.last.position > 0 {
		last = later(last, record.Time(found.last.micros))
	}
	entries, _, err := s.getLog(ctx, &found.last)
	if err != nil && !isFault(err) && !found.last.frozen {
		return last, err
	}
	if len(entries) > 0 {
		if entry, err := command.ParseEntry(entries[len(entries)-1].Data); err == nil {
			last = later(last, record.Time(entry.Micros))
		}
	}
	return last, nil
}

func (s *Store) pointOf(ctx context.Context, b Base) (Point, error) {
	m, err := s.head(ctx, b)
	if err != nil {
		return Point{}, err
	}
	return Point{m.Position, m.Time}, nil
}

// survey leaves out the bases for which pointOf returns an ErrDamaged.
func (in *inventory) survey(pointOf func(Base) (Point, error)) (Survey, error) {
	found := Survey{Bases: in.bases, Upload: in.upload, Stranded: in.stranded()}
	if len(in.log) > 0 {
		found.last = in.log[len(in.log)-1].end
	}
	covered := uint64(0) // the last index of the spans so far
	for _, b := range in.bases {
		if b.Taken.After(found.Upload) {
			found.Upload = b.Taken
		}
		if b.Index <= covered {
			continue
		}
		from, err := pointOf(b)
		if errors.Is(err, firn.ErrDamaged) {
			continue
		} else if err != nil {
			return Survey{}, err
		}
		span, i := Span{from, from}, slices.IndexFunc(in.log, func(r run) bool { return r.reaches(b) })
		if covered = b.Index; i >= 0 && in.log[i].end.last > b.Index {
			end := &in.log[i].end
			span.To, covered = Point{end.position, record.Time(end.micros)}, end.last
		}
		found.Spans = append(found.Spans, span)
	}
	return found, nil
}
