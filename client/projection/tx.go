package projection

import (
	"context"
	"database/sql"
	"strings"
)

// Tx is the transaction of one batch of events, for handlers. In its
// statements, {orders} stands for the real name of the table orders in the set
// that is being filled: orders_7 in the seventh set. So the same handler fills
// the tables that serve and the tables that will replace them. An index can be
// called {orders}_by_customer.
//
// A statement that is used more than once in a transaction is prepared. To
// benefit, keep its text the same each time and use parameters ($1, $2 …, for
// PostgreSQL and SQLite, in any order).
//
// A handler may ignore that a statement failed, for example because of a
// duplicate key: only that statement is undone, on PostgreSQL too. A failure of
// the database itself cannot be ignored; the event is tried again.
type Tx struct {
	tx         *sql.Tx
	db         dialect
	guarded    bool // each statement has a savepoint
	names      *strings.Replacer
	statements map[string]*statement // by the text that the handler passed

	saved bool // the last savepoint is ours, and can be released

	// About the handler that runs.
	direct   bool  // it may have run statements without the Tx
	failures int   // of statements
	blame    blame // the greatest of those failures
	broken   error // a failure of the database
}

type statement struct {
	text     string // with the real names of the tables, and the database's placeholders
	prepared *sql.Stmt
}

func newTx(tx *sql.Tx, db dialect, guarded bool, set int, tables []string) *Tx {
	var pairs []string
	for _, table := range tables {
		pairs = append(pairs, "{"+table+"}", tableName(table, set))
	}
	return &Tx{tx: tx, db: db, guarded: guarded && db == postgres, names: strings.NewReplacer(pairs...), statements: map[string]*statement{}}
}

// Table returns the real name of a table in the set that is being filled.
func (t *Tx) Table(name string) string { return t.names.Replace("{" + name + "}") }

// SQL returns the underlying transaction, for libraries that need one. Only the
// runner may commit it or roll it back. Placeholders are those of the driver. On
// PostgreSQL, set a savepoint before a statement that may fail.
func (t *Tx) SQL() *sql.Tx {
	t.direct, t.saved = true, false
	return t.tx
}

// ExecContext is like [sql.Tx.ExecContext].
func (t *Tx) ExecContext(ctx context.Context, query string, args ...any) (result sql.Result, err error) {
	err = t.run(ctx, query, func(s *statement) (err error) {
		if s.prepared == nil {
			result, err = t.tx.ExecContext(ctx, s.text, args...)
		} else {
			result, err = s.prepared.ExecContext(ctx, args...)
		}
		return err
	})
	return result, err
}

// QueryContext is like [sql.Tx.QueryContext]. Close the rows before the next
// statement.
func (t *Tx) QueryContext(ctx context.Context, query string, args ...any) (rows *sql.Rows, err error) {
	err = t.run(ctx, query, func(s *statement) (err error) {
		if s.prepared == nil {
			rows, err = t.tx.QueryContext(ctx, s.text, args...)
		} else {
			rows, err = s.prepared.QueryContext(ctx, args...)
		}
		return err
	})
	return rows, err
}

// QueryRowContext is like [sql.Tx.QueryRowContext].
func (t *Tx) QueryRowContext(ctx context.Context, query string, args ...any) (row *sql.Row) {
	t.run(ctx, query, func(s *statement) error {
		if s.prepared == nil {
			row = t.tx.QueryRowContext(ctx, s.text, args...)
		} else {
			row = s.prepared.QueryRowContext(ctx, args...)
		}
		return row.Err()
	})
	if row == nil { // only a row can report the error, and only a query returns a row
		if t.broken != nil {
			var cancel context.CancelFunc
			ctx, cancel = context.WithCancel(ctx)
			cancel()
		}
		row = t.tx.QueryRowContext(ctx, t.text(query), args...)
	}
	return row
}

// PrepareContext is like [sql.Tx.PrepareContext].
func (t *Tx) PrepareContext(ctx context.Context, query string) (*sql.Stmt, error) {
	t.direct, t.saved = true, false
	return t.tx.PrepareContext(ctx, t.text(query))
}

// text returns a handler's statement with real table names and the database's placeholders.
func (t *Tx) text(query string) string {
	query = t.names.Replace(query)
	if t.db == sqlite {
		return numbered(query)
	}
	return query
}

// statement returns a statement, which is prepared from its second use on.
// Preparing costs a round trip, too much for a transaction with one event.
func (t *Tx) statement(ctx context.Context, query string) (*statement, error) {
	s := t.statements[query]
	if s == nil {
		s = &statement{text: t.text(query)}
		t.statements[query] = s
		return s, nil
	}
	if s.prepared == nil {
		prepared, err := t.tx.PrepareContext(ctx, s.text)
		if err != nil {
			return s, err
		}
		s.prepared = prepared // closed when the transaction ends
	}
	return s, nil
}
