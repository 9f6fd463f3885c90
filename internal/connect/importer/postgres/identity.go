package postgres

import (
	"context"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// identity tells whether the table is still the one that was read. After a restore, or a failover
// to a standby that lagged, the same numbers are given to other events.
//
// Each transaction checks it, because a pooler changes the server without a new connection.
type identity struct {
	number int64 // of the last event that was returned; 0: none
	id     string

	server  string // its start and the table's oid at the last check; "": none was made
	wasGone bool   // the event had been deleted by then
}

// cursor returns the last event's number and its id.
func (i *identity) cursor() string { return strconv.FormatInt(i.number, 10) + " " + i.id }

func (s *source) StartAfter(ctx context.Context, cursor string) (err error) {
	if cursor == "" {
		return nil
	}
	number, id, _ := strings.Cut(cursor, " ")
	if s.passed, err = strconv.ParseInt(number, 10, 64); err != nil {
		return firn.Errorf(firn.ErrConflict, "the import's name belongs to a source that is not PostgreSQL; use a different --name")
	}
	s.identity = identity{number: s.passed, id: id}
	return s.read(ctx, func() error { return nil })
}

func (s *source) checkIdentity(ctx context.Context) error {
	typeColumn := "''"
	if s.table.compacts {
		typeColumn = "e.type"
	}
	query := s.table.sql(`SELECT pg_postmaster_start_time() || ' ' || $2::text::regclass::oid, coalesce(number, 0), coalesce(id, ''), coalesce(type, '')
		FROM (SELECT) one LEFT JOIN (SELECT {number} AS number, {id}::text AS id, ` + typeColumn + ` AS type
			FROM {events} e WHERE {number} >= $1 ORDER BY 1 LIMIT 1) next ON true`)
	i := &s.identity
	var server, id, eventType string
	var number int64
	if err := s.db.scan(ctx, query, []any{i.number, s.table.quote(s.table.events)}, &server, &number, &id, &eventType); err != nil {
		return err
	}
	isGone := number != i.number
	var isSame bool
	switch {
	case i.number == 0:
		isSame = true
	case !isGone:
		isSame = id == i.id || mapping.IsCompacted(eventType) // which gives the row a new id
	case i.server == "": // it may have been deleted since the last run
		isSame = number > i.number
	default:
		isSame = server == i.server || i.wasGone
	}
	if !isSame {
		return importer.DeadEnd{Err: firn.Errorf(firn.ErrConflict, "%s does not have the event %s as number %d, which was imported last: it was deleted, or the database was restored to an earlier state; "+
			"use --again to reread and compare it from the beginning; if it is another database, use a different --name", s.Name(), i.id, i.number)}
	}
	if i.server != "" && server != i.server {
		if err := s.table.inspect(ctx, s.db); err != nil {
			return err
		}
		s.horizon, s.roundEnd = horizon{}, s.passed
		s.tagsAhead.clear()
	}
	i.server, i.wasGone = server, isGone
	return nil
}
