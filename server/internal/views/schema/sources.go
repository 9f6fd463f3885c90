package schema

import (
	"iter"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// EachSource calls use with the key, id and revision of each source among some revisions of a stream, whose
// positions the engine gives. It returns how many positions there were. See writer/sources.go.
func (l *Layout) EachSource(db *DB, positions iter.Seq2[firn.Position, error], stream string, from, end firn.Revision, use func(*sqlite3.Stmt)) (count int, _ error) {
	indexed := l.Statement("SELECT key, position, revision FROM #sources WHERE stream = ? AND revision >= ? AND revision < ?")
	if err := db.Each(indexed, use, stream, int64(from), int64(end)); err != nil {
		return 0, err
	}
	logged := l.Statement("SELECT key, position, revision FROM #source_log WHERE position >= ? AND position < ?")
	for position, err := range positions {
		if err == nil {
			err = db.Each(logged, use, l.SourceAt(position), l.SourceAt(position+1))
		}
		if err != nil {
			return 0, err
		}
		count++
	}
	return count, nil
}
