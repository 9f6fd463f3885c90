// Package postgres reads the event tables of Marten, Message DB and Rails Event Store from a
// running PostgreSQL. It needs the right to SELECT from them, and writes nothing.
package postgres

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/importer"
	"github.com/firndb/firn/cmd/firn/internal/importer/mapping"
)

// Options say what to read.
type Options struct {
	URL     string
	Table   string // "": the only event table of the database
	Mapping mapping.Options
	Timeout time.Duration // for connecting
	Note    func(line string)
}

// source implements [importer.Source]. Rows are identified by the number that their table's
// sequence gave them.
type source struct {
	db     *database
	table  *table
	mapper *mapping.Mapper

	takesTags bool // from the system's tables, because the user names no other source

	passed   int64 // all rows up to this number were returned, and no more can appear
	roundEnd int64 // the highest number when the round began; <= passed between rounds
	pageRows int
	horizon  horizon
}

// Open connects, and finds the table with the events.
func Open(ctx context.Context, o Options) (importer.Source, error) {
	mapper, err := mapping.New(o.Mapping)
	if err != nil {
		return nil, err
	}
	db, err := newDatabase(o.URL, o.Timeout)
	if err != nil {
		return nil, err
	}
	s := &source{db: db, mapper: mapper, takesTags: o.Mapping.Tags == nil, pageRows: pageRowsMin}
	if s.table, err = findTable(ctx, db, o.Table); err == nil {
		err = s.noteLinks(ctx, o.Note)
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (s *source) noteLinks(ctx context.Context, note func(string)) error {
	if s.table.hasLinks == "" {
		return nil
	}
	var hasLinks bool
	err := s.db.scan(ctx, s.table.sql(s.table.hasLinks), nil, &hasLinks)
	if hasLinks {
		note("firn: each event goes into the first stream that it was put in; its links in other streams are not copied")
	}
	return err
}

func (s *source) UseLegacyRules() { s.mapper.UseLegacyRules() }

func (s *source) Name() string { return s.table.database + "." + s.table.qualified() }
func (s *source) Close() error { return s.db.close() }

// cursorOf returns a row's number and its id. The id shows whether a table is the same later.
func cursorOf(number int64, id string) string { return strconv.FormatInt(number, 10) + " " + id }

func (s *source) StartAfter(ctx context.Context, cursor string) error {
	if cursor == "" {
		return nil
	}
	number, id, _ := strings.Cut(cursor, " ")
	var err error
	if s.passed, err = strconv.ParseInt(number, 10, 64); err != nil {
		return firn.Errorf(firn.ErrConflict, "the import's name belongs to a source that is not PostgreSQL; give another --name")
	}
	var isSame bool // the row may have been deleted since
	const query = `SELECT coalesce((SELECT {number} > $1 OR {id}::text = $2 FROM {events} e WHERE {number} >= $1 ORDER BY {number} LIMIT 1), false)`
	if err := s.db.scan(ctx, s.table.sql(query), []any{s.passed, id}, &isSame); err != nil || isSame {
		return err
	}
	return firn.Errorf(firn.ErrConflict, "%s does not have the event %s as number %d, where the last import ended; if it is another database, give this import a --name of its own; --again reads it from the beginning", s.Name(), id, s.passed)
}

func (s *source) Next(ctx context.Context) (page importer.Page, err error) {
	if s.passed >= s.roundEnd {
		if err := s.db.scan(ctx, s.table.sql(`SELECT coalesce(max({number}), 0) FROM {events} e`), nil, &s.roundEnd); err != nil {
			return page, err
		}
	}
	if page.Blocker, err = s.advanceHorizon(ctx); err == nil && s.passed < s.roundEnd {
		page.Events, err = s.readPage(ctx)
	}
	page.CaughtUp, page.Done, page.Total = s.passed >= s.roundEnd, s.passed, s.roundEnd
	return page, err
}

func (s *source) Count(ctx context.Context) (n importer.Count, err error) {
	writers, err := s.writers(ctx) // first, so that whoever commits in between is counted
	if err != nil {
		return n, err
	}
	if len(writers) > 0 {
		n.Writer = writers[0].String()
	}
	const query = `SELECT count(*) FILTER (WHERE {number} <= $1), count(*) FILTER (WHERE {number} > $1) FROM {events} e WHERE {isEvent}`
	if err := s.db.scan(ctx, s.table.sql(query), []any{s.passed}, &n.Passed, &n.Ahead); err != nil {
		return n, fmt.Errorf("counting the events: %w", err)
	}
	return n, nil
}
