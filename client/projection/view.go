package projection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// refused is the SQLSTATE with which a block refuses to drop a protection. Only an operator can end that.
const refused = "FIRN1"

// block fills in one of the blocks. Names of tables need no escaping.
func block(text string, tables []string, number int, more ...string) string {
	return strings.NewReplacer(append(more, "{tables}", strings.Join(tables, " "), "{number}", strconv.Itoa(number))...).Replace(text)
}

// show creates the views of a set's tables, in place of the former ones.
func show(ctx context.Context, tx *sql.Tx, kind dialect, former []string, number int, tables []string) error {
	for _, table := range former {
		if kind == sqlite || !slices.Contains(tables, table) {
			if _, err := tx.ExecContext(ctx, `DROP VIEW IF EXISTS "`+table+`"`); err != nil {
				return err
			}
		}
	}
	for _, table := range tables {
		var err error
		if kind == postgres && slices.Contains(former, table) {
			_, err = tx.ExecContext(ctx, block(replaceView, tables, number, "{view}", table))
		} else {
			_, err = tx.ExecContext(ctx, `CREATE VIEW "`+table+`" AS SELECT * FROM `+tableName(table, number))
		}
		if err != nil {
			return fmt.Errorf("the view %q of the table %s, through which it is read: %w", table, tableName(table, number), err)
		}
	}
	if kind != postgres {
		return nil
	}
	_, err := tx.ExecContext(ctx, block(obeyPolicies, tables, number, "{switches}", "true"))
	return err
}

// refuseHiddenRows fails if row-level security could hide rows of a set from its handlers.
func refuseHiddenRows(ctx context.Context, tx *sql.Tx, s *set) error {
	var names []string
	for _, table := range s.tables {
		names = append(names, tableName(table, s.number))
	}
	_, err := tx.ExecContext(ctx, block(checkPolicies, names, s.number))
	return err
}

// errUsedView says that a handler has used a view while it showed another set than the handler's own.
var errUsedView = errors.New("a handler has used the view of the tables that serve")

const selectUsed = `SELECT name FROM unnest(string_to_array($1, ' ')) name JOIN pg_locks
	ON relation = to_regclass(quote_ident(name)) AND pid = pg_backend_pid()`

// refuseUsedViews fails if a transaction of PostgreSQL has used the view of one of the tables.
// PostgreSQL passes writes to a view on to its table.
func refuseUsedViews(ctx context.Context, tx *sql.Tx, tables []string) error {
	var view string
	err := tx.QueryRowContext(ctx, selectUsed, strings.Join(tables, " ")).Scan(&view)
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("%w; write {%s} instead of %s", errUsedView, view, view)
}

// SQLite looks for a name among the temporary views first. A statement that uses this one fails, and
// its error quotes the remedy. An authorizer would need a particular driver.
const (
	hideView   = `CREATE TEMP VIEW "%[1]s" AS SELECT * FROM "%[1]s is the view of the tables that serve; write {%[1]s} instead of %[1]s"`
	unhideView = `DROP VIEW temp."%s"`
)

// forViewsOfSQLite runs a statement for the view of each table, while the views show another set.
func (f *feed) forViewsOfSQLite(ctx context.Context, tx *sql.Tx, format string) error {
	if f.set.state != building || f.database() != sqlite {
		return nil
	}
	for _, table := range f.set.tables {
		if _, err := tx.ExecContext(ctx, fmt.Sprintf(format, table)); err != nil {
			return err
		}
	}
	return nil
}
