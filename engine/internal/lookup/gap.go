package lookup

import "github.com/firndb/firn/engine/internal/keys"

// SkipGap returns the first revision from one on that the stream has ever stored. The
// two differ only in a gap, which a copy from another store has left. A gap ends where
// a run begins. The revision must be below the stream's next one.
func (l *Reader) SkipGap(stream string, revision uint64) (uint64, error) {
	it, err := l.Iterator()
	if err != nil {
		return 0, err
	}
	later, err := RunsFrom(it, l.Buf, stream, revision)
	if err != nil || len(later) == 0 {
		return revision, err
	}
	at, err := l.RunOf(stream, revision)
	if err != nil || at == NoRun {
		return later[0].First, err
	}
	end, err := l.nextWithin(stream, at, revision, keys.MaxPosition)
	if end <= revision {
		return later[0].First, err
	}
	return revision, err
}

// Stretch is consecutive revisions of a stream in one layer. End is not included.
type Stretch struct {
	Layer      uint32
	First, End uint64
}

// Stretch returns the first stored revisions from one on, removed ones included. The
// revision must be below the stream's next one.
func (l *Reader) Stretch(stream string, revision uint64) (s Stretch, err error) {
	if s.First, err = l.SkipGap(stream, revision); err != nil {
		return s, err
	}
	at, err := l.RunOf(stream, s.First)
	if err == nil && at == NoRun {
		err = keys.MissingEvent(stream, s.First, "no layer is known to hold it")
	}
	if err != nil {
		return s, err
	}
	s.Layer = at.Layer
	s.End, err = l.nextWithin(stream, at, keys.MaxRevision, keys.MaxPosition)
	return s, err
}
