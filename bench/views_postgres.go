package bench

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// postgres keeps read models as projections, which run in this process.
type postgres struct {
	db      *sql.DB
	source  firn.Store
	runners map[string]*projection.Runner // by table
}

func (postgres) name() string { return "postgres" }

func (p postgres) build(ctx context.Context, table string, m *model) (func() error, error) {
	head, _, err := p.source.Head(ctx, firn.Consistency{})
	if err != nil {
		return nil, err
	}
	runner, err := projection.New(p.db, p.source, projection.Projection{
		Name: table, Query: firn.Query{Category: m.category}, Tables: []string{table},
		Setup: func(ctx context.Context, tx *projection.Tx) error {
			_, err := tx.ExecContext(ctx, strings.ReplaceAll(m.setup, "{t}", tx.Table(table)))
			return err
		},
		Otherwise: m.handler("{" + table + "}"),
	}, projection.Options{})
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancelCause(ctx)
	ended := make(chan struct{})
	go func() { stop(runner.Run(running)); close(ended) }()
	if _, err := runner.WaitFor(running, head); err != nil {
		stop(err)
		<-ended
		return nil, context.Cause(running)
	}
	p.runners[table] = runner
	return func() error {
		failure := context.Cause(running)
		stop(nil)
		<-ended
		// Or autovacuum would work on the table during later runs.
		_, err := p.db.ExecContext(ctx, "DROP TABLE "+firstSet(table)+" CASCADE")
		return errors.Join(failure, err)
	}, nil
}

// settle does at once what autovacuum would do later. Without it PostgreSQL has no statistics,
// and cannot answer from an index alone.
func (p postgres) settle(ctx context.Context, table string) error {
	_, err := p.db.ExecContext(ctx, "VACUUM ANALYZE "+firstSet(table))
	return err
}

// firstSet returns the real name of a projection's table that was never rebuilt.
func firstSet(table string) string { return table + "_1" }

func (p postgres) query(ctx context.Context, table string, q question) (all [][]any, err error) {
	if q.after > 0 {
		if _, err := p.runners[table].WaitFor(ctx, q.after); err != nil {
			return nil, err
		}
	}
	rows, err := p.db.QueryContext(ctx, strings.ReplaceAll(q.sql, "{t}", table), q.args...)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Err(), rows.Close()) }()
	columns, err := rows.Columns()
	for err == nil && rows.Next() {
		row, into := make([]any, len(columns)), make([]any, len(columns))
		for i := range row {
			into[i] = &row[i]
		}
		all, err = append(all, row), rows.Scan(into...)
	}
	return all, err
}

// newPostgresSchema returns connections that work in a new schema, so that no table of the
// database is touched.
func newPostgresSchema(ctx context.Context, url string) (db *sql.DB, drop func() error, err error) {
	config, err := pgx.ParseConfig(url)
	if err != nil { // whose message may have the password
		return nil, nil, firn.Errorf(firn.ErrInvalid, "--postgres is not a valid URL like postgres://user@127.0.0.1:5432/database")
	}
	schema := "firn_bench_" + strings.ReplaceAll(firn.NewID().String(), "-", "")
	config.RuntimeParams["search_path"] = schema
	db = stdlib.OpenDB(*config)
	db.SetMaxIdleConns(8) // a projection and a reader use more than the default of two
	if _, err := db.ExecContext(ctx, "CREATE SCHEMA "+schema); err != nil {
		return nil, nil, errors.Join(fmt.Errorf("--postgres: %w", err), db.Close())
	}
	return db, func() error {
		_, err := db.ExecContext(context.WithoutCancel(ctx), "DROP SCHEMA "+schema+" CASCADE")
		return errors.Join(err, db.Close())
	}, nil
}
