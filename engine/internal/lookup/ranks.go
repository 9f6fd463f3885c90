package lookup

import (
	"cmp"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
)

// Ranks says for many events whether they are hidden as of a bound. It looks up a stream only if that
// has a life or a max count, and remembers the answer. All its readers must have the same State.
type Ranks struct {
	Bound Bound

	categories map[string]*categoryRank
	streams    map[string]Horizon

	view     *layers.View
	asked    int       // about view
	places   []uint32  // by place in view.Streams: 1 + the index in horizons; 0: not known yet
	horizons []Horizon // begins with nothingHidden
}

type categoryRank struct {
	unchanged Horizon // of the streams without a life, unless byCount
	byCount   bool
	expiry    *Expiry // nil: not known yet
}

const (
	ranksMax = 1 << 14 // streams, and categories, that are remembered

	// Setting up so many places of a view takes as long as one question by name.
	placesPerQuestion = 64
)

// Horizon is [Reader.Horizon].
func (r *Ranks) Horizon(l *Reader, stream string) (Horizon, error) {
	h, known, err := r.ofUnchanged(l, stream)
	if known || err != nil {
		return h, err
	}
	if h, known = r.streams[stream]; known {
		return h, nil
	}
	if h, err = l.Horizon(stream, r.Bound); err == nil {
		remember(&r.streams, stream, h)
	}
	return h, err
}

// IsPlain reports whether it is known without a look-up that only its category's max age can hide a
// stream's events.
func (r *Ranks) IsPlain(l *Reader, stream string) (bool, error) {
	_, known, err := r.ofUnchanged(l, stream)
	return known, err
}

// ofUnchanged returns a stream's horizon if it follows from the category.
func (r *Ranks) ofUnchanged(l *Reader, stream string) (h Horizon, known bool, err error) {
	totals := &l.State.Progress.Totals
	if totals.Changes > 0 && l.State.Lives.MayHave(stream) {
		return h, false, nil
	}
	if totals.Shared == 0 {
		return nothingHidden, true, nil
	}
	c, err := r.category(l, firn.Category(stream))
	if err != nil {
		return h, false, err
	}
	return c.unchanged, !c.byCount, nil
}

func (r *Ranks) category(l *Reader, name string) (*categoryRank, error) {
	if c := r.categories[name]; c != nil {
		return c, nil
	}
	h, byCount, err := l.categoryHorizon(name, r.Bound)
	if err != nil {
		return nil, err
	}
	c := &categoryRank{unchanged: h, byCount: byCount}
	remember(&r.categories, name, c)
	return c, nil
}

func remember[T any](known *map[string]T, name string, value T) {
	if *known == nil || len(*known) == ranksMax {
		*known = map[string]T{}
	}
	(*known)[strings.Clone(name)] = value
}

// Hides reports whether an event is hidden.
func (r *Ranks) Hides(l *Reader, e *Event) (bool, error) {
	h, err := r.Horizon(l, e.Stream)
	return h.Hides(uint64(e.Node.Revision), e.Node.Time), err
}

// HidesAt is Hides for an event that was not read.
func (r *Ranks) HidesAt(l *Reader, stream string, revision uint64, p firn.Position) (bool, error) {
	h, err := r.Horizon(l, stream)
	if err != nil {
		return false, err
	}
	return h.HidesAt(l, revision, p)
}

// SurelyHides reports whether a posting alone shows that its event is hidden.
func (r *Ranks) SurelyHides(l *Reader, p keys.Posting) (bool, error) {
	if start := cmp.Or(p.Stream, p.StreamStart); l.State.Progress.Totals.Shared > 0 {
		expiry, err := r.Expiry(l, firn.Category(start))
		if err != nil || expiry.Covers(start, p.Position) {
			return err == nil, err
		}
	}
	if p.Stream == "" {
		return false, nil
	}
	return r.HidesAt(l, p.Stream, p.Revision, p.Position)
}

// Expiry is [Reader.Expiry].
func (r *Ranks) Expiry(l *Reader, category string) (Expiry, error) {
	c, err := r.category(l, category)
	if err != nil {
		return Expiry{}, err
	}
	if c.expiry == nil {
		expiry, err := l.Expiry(category, r.Bound)
		if err != nil {
			return Expiry{}, err
		}
		c.expiry = &expiry
	}
	return *c.expiry, nil
}

// HidesRecord is Hides for a record of a view.
func (r *Ranks) HidesRecord(l *Reader, v *layers.View, record *layers.Record) (bool, error) {
	if !l.State.MayHide() {
		return false, nil
	}
	if r.view != v {
		r.view, r.asked, r.places = v, 0, nil
	}
	if r.places == nil {
		r.asked++
		if r.asked*placesPerQuestion < len(v.Streams) {
			h, err := r.Horizon(l, v.Streams[record.Stream])
			return h.Hides(record.Revision, record.Time), err
		}
		r.places, r.horizons = make([]uint32, len(v.Streams)), []Horizon{nothingHidden}
	}
	place := &r.places[record.Stream]
	if *place == 0 {
		h, known, err := r.ofUnchanged(l, v.Streams[record.Stream])
		if err == nil && !known {
			h, err = l.Horizon(v.Streams[record.Stream], r.Bound)
		}
		if err != nil {
			return false, err
		}
		*place = 1
		if h != nothingHidden {
			r.horizons = append(r.horizons, h)
			*place = uint32(len(r.horizons))
		}
	}
	return r.horizons[*place-1].Hides(record.Revision, record.Time), nil
}
