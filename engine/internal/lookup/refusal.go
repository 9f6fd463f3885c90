package lookup

import "github.com/firndb/firn"

func TombstonedError(stream string, since firn.Position) *firn.Error {
	e := firn.Errorf(firn.ErrTombstoned, "the stream %q was tombstoned at position %d, and its name cannot be reused; choose another name", stream, since)
	e.Stream, e.Positions = stream, []firn.Position{since}
	return e
}

func DeletedError(stream string, since firn.Position) *firn.Error {
	e := firn.Errorf(firn.ErrDeleted, "the stream %q was deleted at position %d; read it as of an earlier point, or append to start it again", stream, since)
	e.Stream, e.Positions = stream, []firn.Position{since}
	return e
}

func NotFoundError(stream string) *firn.Error {
	e := firn.Errorf(firn.ErrNotFound, "the stream %q does not exist at this point in time; check the name", stream)
	e.Stream = stream
	return e
}

// EndingBefore returns the exact expectation of a stream with a next revision.
func EndingBefore(next uint64) firn.Expectation {
	if next == 0 {
		return firn.None
	}
	return firn.At(firn.Revision(next - 1))
}
