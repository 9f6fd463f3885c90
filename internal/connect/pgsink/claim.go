package pgsink

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/firndb/firn"
)

// claimsTable has a row for each table of its schema that a sink writes.
//
//	run         counts the starts of sinks; only the one that started last may write
//	checkpoint  of the feed
//	staging     the checkpoint is that of the staging table
//	target      the table that the checkpoint is of; one that was dropped and made again has another oid
//	position    at which the table was last equal to the view
//	columns     of the table that the sink has filled; others are the user's
//
// addGapColumns has further columns.
const (
	claimsTable  = "firn_sinks"
	createClaims = `CREATE TABLE %s (table_name text PRIMARY KEY, view_name text NOT NULL, run bigint NOT NULL,
	checkpoint text NOT NULL DEFAULT '', staging boolean NOT NULL DEFAULT false, target oid,
	position bigint NOT NULL DEFAULT 0, columns text[] NOT NULL DEFAULT '{}', updated timestamptz NOT NULL DEFAULT now())`
)

// claim is the part of a row of firn_sinks that moves with the feed.
type claim struct {
	checkpoint string // "": the feed must start again
	staging    bool
	position   firn.Position
}

// errMoved says that the stored claim is not the expected one: PostgreSQL was restored, or a
// person has changed it or dropped the table.
var errMoved = errors.New("the checkpoint has moved")

// claim reads the stored checkpoint. The first time it takes the table from any earlier sink, so
// a sink that was killed holds up nobody.
func (s *sink) claim(ctx context.Context) error {
	var run int64
	err := s.db.transact(ctx, func() (err error) {
		if err := s.prepareSchema(ctx); err != nil {
			return err
		}
		if err := s.prepareGaps(ctx); err != nil {
			return err
		}
		err = s.db.exec(ctx, "INSERT INTO "+s.table.claims()+" (table_name, view_name, run) VALUES ($1, $2, 0) ON CONFLICT DO NOTHING", s.table.name, s.View)
		if err != nil {
			return err
		}
		var before int64
		if s.stored, before, err = s.readClaim(ctx, true); err != nil {
			return err
		}
		if run = s.run; before != run || run == 0 {
			run = max(run, before+1)
		}
		return s.db.exec(ctx, "UPDATE "+s.table.claims()+" SET run = $2, view_name = $3 WHERE table_name = $1", s.table.name, strconv.FormatInt(run, 10), s.View)
	})
	if err == nil {
		s.run = run
	}
	return err
}

// prepareSchema finds the table's schema, and creates firn_sinks there.
func (s *sink) prepareSchema(ctx context.Context) error {
	// Without the lock, one of two sinks that both create the table would fail.
	rows, err := s.db.query(ctx, "SELECT current_schema(), current_setting('server_encoding'), pg_advisory_xact_lock(hashtext($1))", claimsTable)
	if err != nil {
		return err
	}
	if s.encoding = rows[0][1]; s.encoding != "UTF8" && s.encoding != "SQL_ASCII" {
		return firn.Errorf(firn.ErrInvalid, "the database has the encoding %s, which cannot hold all text; use one that was created with ENCODING 'UTF8'", s.encoding)
	}
	if s.table.schema == "" {
		s.table.schema = rows[0][0]
	}
	if s.table.schema == "" {
		return firn.Errorf(firn.ErrNotFound, "the role has no schema in its search_path; use --table SCHEMA.NAME")
	}
	if rows, err = s.db.query(ctx, "SELECT to_regclass($1)", s.table.claims()); err != nil || rows[0][0] != "" {
		return err
	}
	return s.db.script(ctx, fmt.Sprintf(createClaims, s.table.claims()))
}

// readClaim returns the stored claim and its run, unless the table belongs to another sink.
func (s *sink) readClaim(ctx context.Context, lock bool) (c claim, run int64, _ error) {
	sql := `SELECT view_name, run, CASE WHEN target = to_regclass(CASE WHEN staging THEN $2::text ELSE $3::text END)::oid THEN checkpoint END,
		staging, position, target IS NOT NULL FROM ` + s.table.claims() + " WHERE table_name = $1"
	if lock {
		sql += " FOR UPDATE"
	}
	rows, err := s.db.query(ctx, sql, s.table.name, s.table.target(true), s.table.String())
	if err != nil {
		return c, 0, err
	}
	if len(rows) == 0 {
		return c, 0, errMoved
	}
	row := rows[0]
	run, runErr := strconv.ParseInt(row[1], 10, 64)
	position, positionErr := strconv.ParseUint(row[4], 10, 64)
	switch written := row[5] == "t"; {
	case row[0] != s.View && written:
		return c, 0, firn.Errorf(firn.ErrConflict, "%s already belongs to the view %s; use a different --table, or stop that sink and run:\n  DELETE FROM %s WHERE table_name = %s;",
			s.table, row[0], s.table.claims(), literal(s.table.name))
	case s.run != 0 && run > s.run:
		return c, 0, firn.Errorf(firn.ErrConflict, "another sink took over %s; run only one sink per table", s.table)
	}
	return claim{row[2], row[3] == "t", firn.Position(position)}, run, errors.Join(runErr, positionErr)
}

// fence fails unless the stored claim is this sink's. With lock it stays so until the commit.
func (s *sink) fence(ctx context.Context, lock bool) error {
	stored, run, err := s.readClaim(ctx, lock)
	if hasState(err, "42P01") || err == nil && (stored != s.stored || run != s.run) {
		return errMoved
	}
	return err
}

func (s *sink) save(ctx context.Context, c claim) error {
	return s.db.exec(ctx, "UPDATE "+s.table.claims()+" SET checkpoint = $2, staging = $3, position = $4, target = to_regclass($5)::oid, updated = now() WHERE table_name = $1",
		s.table.name, c.checkpoint, strconv.FormatBool(c.staging), strconv.FormatUint(uint64(c.position), 10), s.table.target(c.staging))
}
