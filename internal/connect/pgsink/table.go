package pgsink

import (
	"context"
	"fmt"
	"strings"

	"github.com/firndb/firn"
)

// beginStaging replaces the staging table with an empty one. First it refuses what reconcile would.
func (s *sink) beginStaging(ctx context.Context, wanted columns) error {
	if _, _, err := s.alterations(ctx, wanted); err != nil {
		return err
	}
	// Keys sort by bytes, as in Firn.
	return s.db.script(ctx, fmt.Sprintf(`DROP TABLE IF EXISTS %s; CREATE TABLE %[1]s (_key text COLLATE "C" PRIMARY KEY, %s)`,
		s.table.target(true), wanted[1:].list("%[1]s %[2]s")))
}

// reconcile makes the user's table equal to the staging table, and drops that. Rows that are
// equal already are not written, so their triggers do not fire.
func (s *sink) reconcile(ctx context.Context, wanted columns) error {
	statements, exists, err := s.alterations(ctx, wanted)
	if err != nil {
		return err
	}
	user, staging, values := s.table.String(), s.table.target(true), wanted[1:]
	if exists {
		statements = append(statements,
			"ANALYZE "+staging+" (_key)",
			fmt.Sprintf("DELETE FROM %s u WHERE NOT EXISTS (SELECT FROM %s s WHERE s._key = u._key)", user, staging),
			// As text, because 1.0 and 1.00 are equal numbers.
			fmt.Sprintf("UPDATE %s u SET %s FROM %s s WHERE s._key = u._key AND (%s) IS DISTINCT FROM (%s)",
				user, values.list("%[1]s = s.%[1]s"), staging, values.list("u.%[1]s::text"), values.list("s.%[1]s::text")),
			fmt.Sprintf("INSERT INTO %s (%s) SELECT * FROM %s s WHERE NOT EXISTS (SELECT FROM %[1]s u WHERE u._key = s._key)", user, wanted.list("%[1]s"), staging))
	} else {
		statements = []string{"CREATE TABLE " + user + " AS TABLE " + staging, "ALTER TABLE " + user + " ADD PRIMARY KEY (_key)"}
	}
	if err := s.db.script(ctx, strings.Join(append(statements, "DROP TABLE "+staging), ";\n")); err != nil {
		return err
	}
	names := make([]any, len(wanted))
	for i, c := range wanted {
		names[i] = c.name
	}
	return s.db.exec(ctx, "UPDATE "+s.table.claims()+" SET columns = $2 WHERE table_name = $1", s.table.name, array(names))
}

// alterations returns the statements that give the user's table the view's columns. What would
// destroy data, or could break the user's queries, is left to the user.
func (s *sink) alterations(ctx context.Context, wanted columns) (statements []string, exists bool, _ error) {
	rows, err := s.db.query(ctx, `SELECT attname, format_type(atttypid, atttypmod),
		attname::text IN (SELECT unnest(columns) FROM `+s.table.claims()+` WHERE table_name = $2),
		EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND indisunique AND indnkeyatts = 1 AND indkey[0] = attnum AND indpred IS NULL)
		FROM pg_attribute WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped ORDER BY attnum`, s.table.String(), s.table.name)
	if err != nil || len(rows) == 0 {
		return nil, false, err
	}
	alter := "ALTER TABLE " + s.table.String()
	var present columns
	var refused []string
	keyed := false
	for _, row := range rows {
		c, filled, unique := column{row[0], row[1]}, row[2] == "t", row[3] == "t"
		present, keyed = append(present, c), keyed || c.name == "_key" && c.typ == "text" && unique
		switch w := wanted.find(c.name); {
		case w == nil && filled: // it would keep old values, which may be erased ones
			refused = append(refused, fmt.Sprintf("%s DROP COLUMN %s;", alter, quoted(c.name)))
		case w != nil && w.typ != c.typ:
			refused = append(refused, fmt.Sprintf("%s ALTER COLUMN %s TYPE %s USING NULL;", alter, quoted(c.name), w.typ))
		}
	}
	if !keyed {
		return nil, true, firn.Errorf(firn.ErrConflict, "%s exists, but has no unique text column _key, so it is not a sink's table; use a different --table, or drop it", s.table)
	}
	if len(refused) > 0 {
		return nil, true, firn.Errorf(firn.ErrConflict, "%s has columns that the view %s dropped or changed to another type; run this, and restart the sink to fill the table:\n  %s",
			s.table, s.View, strings.Join(refused, "\n  "))
	}
	for _, c := range wanted {
		if present.find(c.name) == nil {
			statements = append(statements, fmt.Sprintf("%s ADD COLUMN %s %s", alter, quoted(c.name), c.typ))
		}
	}
	return statements, true, nil
}
