package query

import (
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// If an upcaster, each, key or remember fails on an event, no row is marked, but the event's rows are
// wrong. Failing every lookup would let one event stop an application. So a lookup fails if the event
// points to its key.

const (
	suspectEventsMax   = 256 // each is read for each query; with more, all lookups fail
	suspectSourcesBack = 256 // revisions
)

// suspects has the rows of a view that such events were probably meant for.
type suspects struct {
	failures []firn.ViewFailure
	byKey    map[string]*firn.ViewFailure // in lower case; nil: the run has not looked yet
}

// eventMeantFor returns a failed event that is missing from a row, as far as can be told; or nil.
func (r *run) eventMeantFor(db *schema.DB, t *table, key string) (*firn.ViewFailure, error) {
	s := &t.suspects
	if s.byKey == nil {
		if err := r.findSuspects(db, t); err != nil {
			return nil, err
		}
	}
	if len(s.failures) > suspectEventsMax {
		return &s.failures[0], nil
	}
	for i := 0; i < len(s.failures) && t.HasEach(); i++ {
		if t.NamesStream(key, s.failures[i].Stream) {
			return &s.failures[i], nil
		}
	}
	return s.byKey[strings.ToLower(key)], nil
}

func (r *run) findSuspects(db *schema.DB, t *table) error {
	s, sql := &t.suspects, "SELECT *"+failedKeys+"AND position <= ?3"
	if t.Remembers() { // the later events of a stream fail with its first
		sql = "SELECT position, key, stream, min(revision), type, reason" + failedKeys + "AND position <= ?3 GROUP BY stream"
	}
	s.byKey = map[string]*firn.ViewFailure{}
	err := t.eachInWhile(db, t.permitted.streamRanges(), sql, func(stmt *sqlite3.Stmt) bool {
		s.failures = append(s.failures, schema.ScanFailure(stmt))
		return len(s.failures) <= suspectEventsMax
	}, r.at)
	for i := 0; i < len(s.failures) && len(s.failures) <= suspectEventsMax && err == nil; i++ {
		err = r.addSuspects(db, t, &s.failures[i])
	}
	return err
}

func (r *run) addSuspects(db *schema.DB, t *table, f *firn.ViewFailure) error {
	for e, err := range r.who.Read(r.ctx, r.store, firn.Query{Stream: f.Stream, From: firn.RevisionPoint(f.Revision), Limit: 1, Raw: true}) {
		var likely []definition.Target
		if err == nil {
			likely, err = t.LikelyKeys(r.ctx, e)
		}
		if err != nil && !noevents.Is(err) {
			return err
		}
		for _, target := range likely {
			t.suspects.byKey[strings.ToLower(target.Key)] = f
		}
	}
	if !t.Remembers() {
		return nil
	}
	from := f.Revision - min(f.Revision, suspectSourcesBack) // its key may be that of an earlier event
	add := func(stmt *sqlite3.Stmt) { t.suspects.byKey[strings.ToLower(stmt.ColumnText(0))] = f }
	_, err := t.EachSource(db, r.store.Positions(f.Stream, from, f.Revision, t.Position), f.Stream, from, f.Revision, add)
	return err
}
