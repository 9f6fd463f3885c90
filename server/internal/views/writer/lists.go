package writer

import (
	"fmt"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/codec"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// advanceLists completes the routes of the next events of some streams with the rows that they remove.
func (b *build) advanceLists(entries []*definition.Entry, routes []definition.Route) error {
	type list struct {
		stream         string
		stored, latest []string
	}
	var lists []list
	places := map[string]int{}
	for i, e := range entries {
		place, found := places[e.Stream]
		if !found {
			stored, err := b.loadList(e.Stream)
			if err != nil {
				return err
			}
			place, places[e.Stream] = len(lists), len(lists)
			lists = append(lists, list{e.Stream, stored, stored})
		}
		lists[place].latest = definition.ListAfter(lists[place].latest, e, &routes[i])
	}
	for _, l := range lists {
		if slices.Equal(l.stored, l.latest) {
			continue
		}
		if err := b.storeList(l.stream, l.latest); err != nil {
			return err
		}
	}
	return nil
}

// A stored list has a uvarint with the length before each key.

func (b *build) loadList(stream string) (keys []string, _ error) {
	var stored codec.Reader
	err := b.db.Each(b.Statement("SELECT keys FROM #lists WHERE stream = ?"), func(stmt *sqlite3.Stmt) { stored.Rest = stmt.ColumnBlob(0, nil) }, stream)
	for len(stored.Rest) > 0 {
		keys = append(keys, string(stored.Bytes()))
	}
	if !stored.Done() {
		return nil, fmt.Errorf("%w: the view %s has a corrupt list of the stream %q", schema.ErrStale, b.Name, stream)
	}
	return keys, err
}

func (b *build) storeList(stream string, keys []string) error {
	if len(keys) == 0 {
		return b.db.Run(b.Statement("DELETE FROM #lists WHERE stream = ?"), stream)
	}
	var stored []byte
	for _, key := range keys {
		stored = codec.AppendBytes(stored, key)
	}
	return b.db.Run(b.Statement("REPLACE INTO #lists VALUES (?, ?)"), stream, stored)
}
