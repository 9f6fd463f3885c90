// Package postgres reads the event tables of Marten, Message DB and Rails Event Store from a
// running PostgreSQL. It needs the right to SELECT from them, and writes nothing.
package postgres

import (
	"context"
	"time"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/mapping"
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
	db      *database
	table   *table
	options mapping.Options
	mapper  *mapping.Mapper

	identity  identity
	passed    int64 // all rows up to this number were returned, and no more are expected
	roundEnd  int64 // the highest number when the round began; <= passed between rounds
	pageRows  int
	horizon   horizon
	gaps      gaps
	tagsAhead tagsAhead

	isFresh   bool  // the next page says so
	unscanned int64 // rows from this number on can have appeared since the scan ahead; 0: none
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
	s := &source{db: db, options: o.Mapping, mapper: mapper, pageRows: pageRowsMin}
	err = db.transaction(ctx, func() (err error) {
		if s.table, err = findTable(ctx, db, o.Table); err != nil {
			return err
		}
		return s.noteLinks(ctx, o.Note)
	})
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

func (s *source) Name() string { return s.table.database + "." + s.table.qualified() }

func (s *source) Close() error {
	s.tagsAhead.clear()
	return s.db.close()
}

func (s *source) HasSparseVersions() bool { return s.table.hasLinks != "" } // links take versions too

// read runs queries in a transaction, if the table still is the one that was read so far.
func (s *source) read(ctx context.Context, do func() error) error {
	return s.db.transaction(ctx, func() error {
		if err := s.checkIdentity(ctx); err != nil {
			return err
		}
		return do()
	})
}

func (s *source) Next(ctx context.Context) (page importer.Page, err error) {
	err = s.read(ctx, func() (err error) {
		if s.passed >= s.roundEnd {
			if page.Events, err = s.lookIntoGaps(ctx); err != nil || len(page.Events) > 0 {
				return err
			}
			if err := s.db.scan(ctx, s.table.sql(`SELECT coalesce(max({number}), 0) FROM {events} e`), nil, &s.roundEnd); err != nil {
				return err
			}
			s.isFresh = true
		}
		page.Blocker, err = s.advanceHorizon(ctx)
		switch {
		case err != nil, s.passed >= s.roundEnd:
		case s.isFresh:
			if s.table.order != "" {
				err = s.outwaitWriters(ctx)
			}
			page.Fresh, s.isFresh, s.unscanned = err == nil, err != nil, 0
		default:
			page.Events, err = s.readPage(ctx)
		}
		page.CaughtUp = s.passed >= s.roundEnd
		return err
	})
	page.Done, page.Total = s.passed, s.roundEnd
	return page, err
}

func (s *source) Activity(ctx context.Context) (a importer.Activity, err error) {
	err = s.read(ctx, func() error {
		writers, err := s.writers(ctx) // first, so that whoever commits in between is counted
		if err != nil {
			return err
		}
		if len(writers) > 0 {
			a.Writer = writers[0].String()
		}
		return s.db.scan(ctx, s.table.sql(`SELECT count(*) FROM {events} e WHERE {number} > $1 AND {isEvent}`), []any{s.passed}, &a.Ahead)
	})
	return a, err
}
