package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/firndb/firn"
)

// begin starts a transaction. Its settings make values look the same on every server. Without
// row_security, a policy that would hide events is an error.
//
// Every query runs in such a transaction. A pooler gives the server's connection to other clients
// between two transactions, so no setting and no prepared statement may outlast one.
const begin = `BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY;
	SET LOCAL DateStyle = 'ISO'; SET LOCAL TimeZone = 'UTC'; SET LOCAL bytea_output = 'hex';
	SET LOCAL row_security = off; SET LOCAL jit = off`

// database is a connection that is opened again after it was lost.
type database struct {
	config *pgx.ConnConfig
	conn   *pgx.Conn
}

func newDatabase(url string, timeout time.Duration) (*database, error) {
	config, err := pgx.ParseConfig(url)
	if err != nil {
		// pgx cannot always find the password in a malformed URL, so its message is not shown.
		return nil, firn.Errorf(firn.ErrInvalid, "--from is not a valid URL like postgres://user@host:5432/database?sslmode=require, or names a certificate that cannot be read; a password with special characters is best given in PGPASSWORD")
	}
	config.ConnectTimeout = cmp.Or(config.ConnectTimeout, timeout)
	config.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec // a table may get columns while it is followed
	config.RuntimeParams["application_name"] = cmp.Or(config.RuntimeParams["application_name"], "firn import")
	config.RuntimeParams["client_encoding"] = "UTF8"
	return &database{config: config}, nil
}

// transaction runs the queries of do on one server. Each of them sees what was committed before it.
func (db *database) transaction(ctx context.Context, do func() error) (err error) {
	if db.isLost() {
		if db.conn, err = pgx.ConnectConfig(ctx, db.config); err != nil {
			return db.explain(ctx, err)
		}
	}
	defer func() {
		if !db.isLost() && db.conn.PgConn().Exec(ctx, "ROLLBACK").Close() != nil {
			db.close() // which ends the transaction too
		}
	}()
	if err := db.conn.PgConn().Exec(ctx, begin).Close(); err != nil {
		return db.explain(ctx, err)
	}
	return do()
}

// each calls do for each row of a query. It must be called within a transaction.
func (db *database) each(ctx context.Context, query string, args []any, do func(pgx.Rows) error) error {
	rows, err := db.conn.Query(ctx, query, args...)
	for err == nil && rows.Next() {
		err = do(rows)
	}
	rows.Close()
	if err = cmp.Or(err, rows.Err()); err != nil {
		return db.explain(ctx, err)
	}
	return nil
}

// scan reads the one row of a query.
func (db *database) scan(ctx context.Context, query string, args []any, into ...any) error {
	return db.each(ctx, query, args, func(rows pgx.Rows) error { return rows.Scan(into...) })
}

func (db *database) isLost() bool { return db.conn == nil || db.conn.IsClosed() }

// explain gives an error its kind, and makes it one line.
func (db *database) explain(ctx context.Context, err error) error {
	const invalidAuthorization, insufficientPrivilege, unknownDatabase = "28", "42501", "3D000"
	code := ""
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		code, err = e.Code, e
	}
	message := strings.Join(strings.Fields(err.Error()), " ")
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case strings.HasPrefix(code, invalidAuthorization), code == insufficientPrivilege:
		return firn.Errorf(firn.ErrForbidden, "PostgreSQL: %s; the import needs a user who may SELECT all rows of the event tables", message)
	case code == unknownDatabase:
		return firn.Errorf(firn.ErrNotFound, "PostgreSQL: %s", message)
	case db.isLost():
		return firn.Errorf(firn.ErrUnavailable, "PostgreSQL: %s", message)
	}
	return fmt.Errorf("PostgreSQL: %s", message)
}

func (db *database) close() error {
	if db.isLost() {
		return nil
	}
	return db.conn.Close(context.Background())
}
