package lookup

import (
	"sort"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Run is the part of a stream that is in one layer. It begins with the revision
// first and ends before the next run. Its i key never changes.
type Run struct {
	First uint64
	Layer uint32
}

// NoRun is the result if there is no run.
var NoRun = Run{First: keys.MaxRevision}

// RunsMax is the number of runs that are looked up at once.
const RunsMax = 32

// RunsFrom returns the runs of a stream that begin at or above a revision, at
// most the first RunsMax. Their keys are adjacent, so one seek finds all of
// them.
func RunsFrom(it pebbledb.Iterator, buf []byte, stream string, revision uint64) ([]Run, error) {
	runs := make([]Run, 0, 16)
	buf = keys.AppendIndexKey(buf[:0], stream, revision)
	for ok := it.SeekPrefixGE(buf); ok && len(runs) < RunsMax; ok = it.Next() {
		r, err := parseRun(it, buf[:len(buf)-8])
		if err != nil || r == NoRun {
			return runs, err
		}
		runs = append(runs, r)
	}
	return runs, it.Error()
}

// parseRun reads the i key at the iterator's position. It returns NoRun if the
// key does not begin with the prefix, which is that of the stream.
func parseRun(it pebbledb.Iterator, prefix []byte) (Run, error) {
	key := it.Key()
	if len(key) != len(prefix)+8 || string(key[:len(prefix)]) != string(prefix) {
		return NoRun, nil
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return NoRun, err
	}
	layer, err := keys.ParseNumber(key, value)
	if err == nil && layer > 1<<32-1 {
		err = keys.DamagedValue(key, value)
	}
	_, first, _ := keys.ParseNamed(key[1:])
	return Run{first, uint32(layer)}, err
}

// RunAt returns the index of the run that contains a revision, or -1 if there
// is none.
func RunAt(runs []Run, revision uint64) int {
	return sort.Search(len(runs), func(i int) bool { return runs[i].First > revision }) - 1
}

// newestRun returns the last run of a stream that begins at or below a
// revision, or NoRun. runs are the stream's first runs.
//
// Most streams are in few layers, so runs has all of them. A search backwards
// from the end would have to read a block of each table before it, because
// bloom filters do not help in this direction.
func newestRun(it pebbledb.Iterator, buf []byte, stream string, runs []Run, revision uint64) (Run, error) {
	i := RunAt(runs, revision)
	if i < 0 {
		return NoRun, nil
	}
	if i < RunsMax-1 {
		return runs[i], nil
	}
	buf = keys.AppendIndexKey(buf[:0], stream, revision)
	if !it.SeekLT(append(buf, 0)) {
		return NoRun, it.Error()
	}
	return parseRun(it, buf[:len(buf)-8])
}

// FindRun is newestRun without known runs.
func FindRun(it pebbledb.Iterator, buf []byte, stream string, revision uint64) (Run, error) {
	runs, err := RunsFrom(it, buf, stream, 0)
	if err != nil {
		return NoRun, err
	}
	return newestRun(it, buf, stream, runs, revision)
}

// RunOf is FindRun, but remembers the runs of the last stream.
func (l *Reader) RunOf(stream string, revision uint64) (Run, error) {
	it, err := l.Iterator()
	if err != nil {
		return NoRun, err
	}
	if l.stream != stream {
		if l.runs, err = RunsFrom(it, l.Buf, stream, 0); err != nil {
			return NoRun, err
		}
		l.stream = stream
	}
	return newestRun(it, l.Buf, stream, l.runs, revision)
}

// LastFrom steps over at most lastSteps events, and only if none is larger than
// lastBytes.
const (
	lastSteps = 16
	lastBytes = 4 << 10
)

// LastFrom returns a stream's last event in a layer with a revision from first
// to last. stored is nil if there is none, and valid until the iterator moves.
//
// There are mostly few events, so it steps forwards from the first one, for the
// same reason as newestRun. The caller usually reads these events next.
func LastFrom(it pebbledb.Iterator, buf []byte, layer uint32, stream string, first, last uint64) (revision uint64, stored []byte, err error) {
	buf = keys.AppendEventKey(buf[:0], layer, stream, first)
	ok := it.SeekPrefixGE(buf)
	for step := 0; ok && step < lastSteps; step++ {
		_, _, at, _ := keys.ParseEventKey(it.Key())
		if at > last {
			return revision, stored, nil
		}
		value, err := it.ValueAndErr()
		if err != nil {
			return 0, nil, err
		}
		if len(value) > lastBytes {
			return LastIn(it, buf, layer, stream, last)
		}
		revision, stored = at, append(stored[:0], value...)
		ok = it.Next()
	}
	if ok {
		return LastIn(it, buf, layer, stream, last)
	}
	return revision, stored, it.Error()
}

// LastIn returns the stream's last event in a layer with a revision at or below
// the given one. stored is nil if there is none. It is valid until the iterator
// moves.
func LastIn(it pebbledb.Iterator, buf []byte, layer uint32, stream string, revision uint64) (last uint64, stored []byte, err error) {
	buf = keys.AppendEventKey(buf[:0], layer, stream, revision)
	if !it.SeekLT(append(buf, 0)) {
		return 0, nil, it.Error()
	}
	key, prefix := it.Key(), len(buf)-8
	if len(key) != len(buf) || string(key[:prefix]) != string(buf[:prefix]) {
		return 0, nil, nil
	}
	stored, err = it.ValueAndErr()
	_, _, last, _ = keys.ParseEventKey(key)
	return last, stored, err
}

// KnownRuns returns the runs of a stream between two revisions, followed by one that
// marks the end, or nil if they were not looked up yet.
func (l *Reader) KnownRuns(stream string, first, last uint64) []Run {
	from, to := RunAt(l.runs, first), RunAt(l.runs, last)
	if l.stream != stream || from < 0 || to >= RunsMax-1 {
		return nil
	}
	return append(l.runs[from:to+1:to+1], Run{First: last + 1})
}
