package pgsink

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/firndb/firn"
)

// database is a connection to PostgreSQL. All values travel as text, in unnamed statements that
// take one round trip.
type database struct {
	config *pgconn.Config
	conn   *pgconn.PgConn // nil: not connected

	answerTime time.Duration // the limit for each statement
}

func newDatabase(url string, answerTime time.Duration) (*database, error) {
	config, err := pgconn.ParseConfig(url)
	if err != nil { // its message may hold the password
		return nil, firn.Errorf(firn.ErrInvalid, "--to is not a valid URL like postgres://user@host:5432/database?sslmode=require, or names a file that cannot be read; a password with special characters is best given in PGPASSWORD")
	}
	if config.ConnectTimeout == 0 {
		config.ConnectTimeout = answerTime
	}
	if config.RuntimeParams["application_name"] == "" {
		config.RuntimeParams["application_name"] = "firn sink"
	}
	config.RuntimeParams["client_encoding"] = "UTF8"
	return &database{config: config, answerTime: answerTime}, nil
}

func (d *database) connect(ctx context.Context) (err error) {
	if d.conn != nil && !d.conn.IsClosed() {
		return nil
	}
	if d.conn, err = pgconn.ConnectConfig(ctx, d.config); err != nil {
		return &postgresError{err}
	}
	return nil
}

func (d *database) close() {
	if d.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = d.conn.Close(ctx) // all that counts was committed
		select {              // until a stalled statement is cancelled, which would else keep its locks
		case <-d.conn.CleanupDone():
		case <-ctx.Done():
		}
		d.conn = nil
	}
}

// query returns the rows of one statement. NULL is "".
func (d *database) query(ctx context.Context, sql string, args ...string) (rows [][]string, _ error) {
	values := make([][]byte, len(args))
	for i, arg := range args {
		values[i] = []byte(arg)
	}
	var result *pgconn.Result
	err := d.await(ctx, func(ctx context.Context) error {
		result = d.conn.ExecParams(ctx, sql, values, nil, nil, nil).Read()
		return result.Err
	})
	if err != nil {
		return nil, err
	}
	for _, values := range result.Rows {
		row := make([]string, len(values))
		for i := range values {
			row[i] = string(values[i])
		}
		rows = append(rows, row)
	}
	return rows, nil
}

func (d *database) exec(ctx context.Context, sql string, args ...string) error {
	_, err := d.query(ctx, sql, args...)
	return err
}

// script runs statements without arguments.
func (d *database) script(ctx context.Context, sql string) error {
	return d.await(ctx, func(ctx context.Context) error { return d.conn.Exec(ctx, sql).Close() })
}

// await makes one round trip. When its time is over, pgconn cancels the statement and closes the
// connection.
func (d *database) await(ctx context.Context, roundTrip func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, d.answerTime, &stallError{d.answerTime})
	defer cancel()
	if err := roundTrip(ctx); err != nil {
		return &postgresError{cmp.Or(context.Cause(ctx), err)}
	}
	return nil
}

// The limit frees the claim of a copy that is frozen, or cut off, in the middle of a transaction.
const begin = "BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL idle_in_transaction_session_timeout = '30s'"

func (d *database) transact(ctx context.Context, work func() error) error {
	err := d.script(ctx, begin)
	if err == nil {
		err = work()
	}
	if err == nil {
		return d.script(ctx, "COMMIT")
	}
	if !d.conn.IsClosed() && d.script(ctx, "ROLLBACK") != nil {
		_ = d.conn.Close(ctx) // which also rolls back
	}
	return err
}

// postgresError is any error of the server or of the connection to it.
type postgresError struct{ error }

func (e *postgresError) Unwrap() error { return e.error }

// stateOf returns an error's SQLSTATE; "" if it is not from the server.
func stateOf(err error) string {
	var e *pgconn.PgError
	if errors.As(err, &e) {
		return e.Code
	}
	return ""
}
