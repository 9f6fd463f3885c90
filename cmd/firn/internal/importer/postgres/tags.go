package postgres

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
)

// selectTags returns the tags of the rows from first to last, by number: course:VALUE for each
// value in mt_event_tag_course. It looks for such tables each time, because they can be created
// while the import follows.
func (s *source) selectTags(ctx context.Context, first, last int64) (map[int64][]string, error) {
	prefix := s.table.tagTables
	if prefix == "" || s.options.Tags != nil { // the user names other sources
		return nil, nil
	}
	const query = `SELECT array(SELECT c.relname::text FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
		WHERE n.nspname = $1 AND starts_with(c.relname, $2) AND c.relkind IN ('r', 'p') AND NOT c.relispartition ORDER BY c.relname)`
	var tables []string
	if err := s.db.scan(ctx, query, []any{s.table.schema, prefix}, &tables); err != nil {
		return nil, err
	}
	tags := map[int64][]string{}
	for _, name := range tables {
		query := `SELECT seq_id, value::text COLLATE "C" FROM ` + s.table.quote(name) + " WHERE seq_id BETWEEN $1 AND $2 ORDER BY 2"
		err := s.db.each(ctx, query, []any{first, last}, func(rows pgx.Rows) error {
			var number int64
			var value string
			err := rows.Scan(&number, &value)
			tags[number] = append(tags[number], strings.TrimPrefix(name, prefix)+":"+value)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return tags, nil
}
