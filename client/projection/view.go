package projection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// otherColumns is PostgreSQL's error when a view cannot be replaced, because its
// former columns would change.
const otherColumns = "42P16"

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
			err = replaceView(ctx, tx, table, tableName(table, number))
		} else {
			_, err = tx.ExecContext(ctx, `CREATE VIEW "`+table+`" AS SELECT * FROM `+tableName(table, number))
		}
		if err != nil {
			return fmt.Errorf("the view %q of the table %s, through which it is read: %w", table, tableName(table, number), err)
		}
	}
	return nil
}

// replaceView makes a view in PostgreSQL show another table. A view that is
// replaced keeps its privileges, and other views may depend on it. If its columns
// change, it has to be dropped, and the new one gets the same privileges.
func replaceView(ctx context.Context, tx *sql.Tx, view, table string) error {
	const text = ` VIEW "%s" AS SELECT * FROM %s`
	err := execAll(ctx, tx, `SAVEPOINT firn_view`, fmt.Sprintf(`CREATE OR REPLACE`+text, view, table))
	if err == nil || sqlState(err) != otherColumns {
		return err
	}
	const former = `firn_former_view`
	if err := execAll(ctx, tx, `ROLLBACK TO SAVEPOINT firn_view`, `ALTER VIEW "`+view+`" RENAME TO `+former, fmt.Sprintf(`CREATE`+text, view, table)); err != nil {
		return err
	}
	rights, err := grants(ctx, tx, former, view)
	if err != nil {
		return err
	}
	return execAll(ctx, tx, append(rights, `DROP VIEW `+former)...)
}

// selectGrants returns the statements that give view $2 the privileges of view $1
// and of those columns that both have. The first ones revoke what $2 got from
// default privileges.
const selectGrants = `
	WITH former AS (SELECT oid, relowner, relacl FROM pg_class WHERE oid = to_regclass($1)),
	     view AS (SELECT oid, relowner, relacl, oid::regclass::text AS name FROM pg_class WHERE oid = to_regclass($2)),
	     rights AS (
		SELECT 2 AS step, 'GRANT ' || privilege_type AS what, grantee, is_grantable FROM former, aclexplode(relacl) WHERE grantee <> relowner
		UNION ALL
		SELECT 2, 'GRANT ' || privilege_type || ' (' || quote_ident(a.attname) || ')', grantee, is_grantable
		FROM former JOIN pg_attribute a ON a.attrelid = former.oid, aclexplode(a.attacl)
		WHERE EXISTS (SELECT FROM pg_attribute b, view WHERE b.attrelid = view.oid AND b.attname = a.attname)
		UNION ALL
		SELECT DISTINCT 1, 'REVOKE ALL', grantee, FALSE FROM view, aclexplode(relacl) WHERE grantee <> relowner)
	SELECT what || ' ON ' || view.name || CASE step WHEN 1 THEN ' FROM ' ELSE ' TO ' END
		|| CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END
		|| CASE WHEN is_grantable THEN ' WITH GRANT OPTION' ELSE '' END
	FROM rights, view ORDER BY step`

func grants(ctx context.Context, tx *sql.Tx, former, view string) (statements []string, err error) {
	rows, err := tx.QueryContext(ctx, selectGrants, former, `"`+view+`"`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var text string
		if err := rows.Scan(&text); err != nil {
			return nil, err
		}
		statements = append(statements, text)
	}
	return statements, errors.Join(rows.Err(), rows.Close())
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

// execAll runs statements until one fails.
func execAll(ctx context.Context, tx *sql.Tx, statements ...string) error {
	for _, text := range statements {
		if _, err := tx.ExecContext(ctx, text); err != nil {
			return err
		}
	}
	return nil
}
