package count

import (
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// visibility finds where the visible part of each stream begins. It spares most streams a look-up.
type visibility struct {
	bound      lookup.Bound
	streams    map[string]start
	categories map[string]lookup.Retention
	lookups    uint64
	changed    map[uint64]struct{} // the hashes of all streams that have a life; nil: not read
}

// start is where the visible part of a stream begins.
type start struct {
	revision uint64
	after    firn.Position
	maxAge   uint64 // with which it moves; 0: none
}

const (
	namesMax   = 1 << 16 // of streams, and of categories, that one count remembers
	changesMax = 1 << 18 // with more, it does not read all lives

	livesPerLookup = 8 // so many are read in order in the time of one look-up
)

func (v *visibility) startOf(l *lookup.Reader, stream string) (start, error) {
	retention, plain, err := v.isPlain(l, stream)
	s := start{after: retention.Expired, maxAge: retention.MaxAge}
	if plain || err != nil {
		return s, err
	}
	if known, ok := v.streams[stream]; ok {
		return known, nil
	}
	life, _, err := l.Life(stream, v.bound.Position)
	if err != nil {
		return s, err
	}
	if life != nil || retention.ByCount {
		status, err := l.Status(stream, v.bound)
		if err != nil {
			return s, err
		}
		s = start{revision: status.First, maxAge: status.MaxAge}
	}
	remember(v.streams, stream, s)
	return s, v.noteLookup(l)
}

// isPlain reports whether it is known without a look-up that only its category's max age can hide a
// stream's events.
func (v *visibility) isPlain(l *lookup.Reader, stream string) (r lookup.Retention, plain bool, err error) {
	if r, err = v.retention(l, stream); err != nil || r.ByCount || v.changed == nil {
		return r, false, err
	}
	_, changed := v.changed[xxhash.Sum64String(stream)]
	return r, !changed, nil
}

// noteLookup reads which streams have a life, once the look-ups have taken as long as that does.
func (v *visibility) noteLookup(l *lookup.Reader) error {
	v.lookups++
	if v.changed == nil && l.State.Progress.Totals.Changes <= min(v.lookups*livesPerLookup, changesMax) {
		return v.readLives(l)
	}
	return nil
}

func (v *visibility) retention(l *lookup.Reader, stream string) (r lookup.Retention, err error) {
	if l.State.Progress.Totals.Shared == 0 {
		return r, nil
	}
	category := firn.Category(stream)
	r, known := v.categories[category]
	if !known {
		r, err = l.Retention(category, v.bound)
		remember(v.categories, category, r)
	}
	return r, err
}

func (v *visibility) readLives(l *lookup.Reader) error {
	v.changed = map[uint64]struct{}{}
	return pebbledb.Each(l.DB, []byte{keys.PrefixLife}, []byte{keys.PrefixLife + 1}, func(key, _ []byte) error {
		stream, _, ok := keys.ParseNamed(key[1:])
		if !ok {
			return keys.DamagedKey(key)
		}
		v.changed[xxhash.Sum64(stream)] = struct{}{}
		return nil
	})
}

func remember[T any](known map[string]T, name string, value T) {
	if len(known) == namesMax {
		clear(known)
	}
	known[strings.Clone(name)] = value
}
