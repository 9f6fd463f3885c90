package lookup

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
)

// PositionsOf returns the positions of a stretch, also of removed events. It needs no network.
func (l *Reader) PositionsOf(stream string, s Stretch) (all []firn.Position, _ error) {
	db, err := l.localForm(s.Layer)
	if err != nil {
		return nil, err
	}
	if db == nil {
		return l.outlinedPositions(stream, s)
	}
	removed, err := layers.ReadRemoved(db, s.Layer, stream)
	if err != nil {
		return nil, err
	}
	for revision := s.First; revision < s.End; revision++ {
		if removed.Has(revision) { // nodeOf would read all remnants again
			all = append(all, removed.Node(revision).Position)
			continue
		}
		n, err := l.nodeOf(s.Layer, stream, revision)
		if err != nil {
			return nil, err
		}
		all = append(all, n.Position)
	}
	return all, nil
}

func (l *Reader) outlinedPositions(stream string, s Stretch) (all []firn.Position, _ error) {
	run, err := archive.ReadRun(l.it, s.Layer, stream)
	if err != nil {
		return nil, err
	}
	if s.First < run.First || s.End > run.End() {
		return nil, keys.MissingEvent(stream, s.First, "its layer %d does not hold it", s.Layer)
	}
	for _, place := range run.Places[s.First-run.First : s.End-run.First] {
		all = append(all, l.State.Sealed[s.Layer].First+firn.Position(place))
	}
	return all, nil
}
