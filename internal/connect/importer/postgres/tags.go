package postgres

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/firndb/firn/internal/scratch"
)

// tagsAhead has the tags of rows that are still to be read. Marten's tables of tags have no index
// on seq_id, and scanning them for each page would take quadratic time.
type tagsAhead struct {
	byNumber scratch.Map // lists in JSON; a row that was not committed yet has no key
	upTo     int64
}

func (a *tagsAhead) clear() {
	a.byNumber.Clear()
	a.upTo = 0
}

func numberKey(number int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(number)) }

// fill gives rows their tags, and reports whether it had those of all.
func (a *tagsAhead) fill(rows []row) (bool, error) {
	for i := range rows {
		list, err := a.byNumber.Get(numberKey(rows[i].number))
		if list == nil || err != nil {
			return false, err
		}
		if err := json.Unmarshal(list, &rows[i].Related.Tags); err != nil {
			return false, err
		}
	}
	return true, nil
}

// addTags gives rows the tag course:VALUE for each value in mt_event_tag_course. The rows after
// them will be read up to the number upTo.
func (s *source) addTags(ctx context.Context, rows []row, upTo int64) error {
	if len(rows) == 0 || s.table.tagTables == "" || s.options.Tags != nil { // the user names other sources
		return nil
	}
	query, isIndexed, err := s.tagsQuery(ctx)
	if query == "" || err != nil {
		return err
	}
	first, last, ahead := rows[0].number, rows[len(rows)-1].number, &s.tagsAhead
	if !isIndexed && last > ahead.upTo && upTo-last > pageRowsMax {
		ahead.clear()
		err := s.selectTags(ctx, query, first, upTo, func(number int64, list []byte) error {
			ahead.upTo = max(ahead.upTo, number)
			return ahead.byNumber.Set(numberKey(number), list)
		})
		if err != nil {
			ahead.clear()
			return err
		}
	}
	if hadAll, err := ahead.fill(rows); hadAll || err != nil {
		return err
	}
	byNumber := make(map[int64]*row, len(rows))
	for i := range rows {
		byNumber[rows[i].number] = &rows[i]
	}
	return s.selectTags(ctx, query, first, last, func(number int64, list []byte) error {
		if r := byNumber[number]; r != nil {
			return json.Unmarshal(list, &r.Related.Tags)
		}
		return nil
	})
}

func (s *source) selectTags(ctx context.Context, query string, first, last int64, do func(number int64, list []byte) error) error {
	return s.db.each(ctx, query, []any{first, last}, func(rows pgx.Rows) error {
		var number int64
		var list []byte
		if err := rows.Scan(&number, &list); err != nil {
			return err
		}
		return do(number, list)
	})
}

// tagsQuery returns a query for the numbers from $1 to $2 with their tags; "": there are no tables
// of tags. It looks for them each time, because they can be created while the import follows.
func (s *source) tagsQuery(ctx context.Context) (query string, isIndexed bool, err error) {
	const tables = `SELECT c.relname::text, quote_literal(substr(c.relname, length($2) + 1) || ':'),
			EXISTS (SELECT FROM pg_index i JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = i.indkey[0] WHERE i.indrelid = c.oid AND a.attname = 'seq_id')
		FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
		WHERE n.nspname = $1 AND starts_with(c.relname, $2) AND c.relkind IN ('r', 'p') AND NOT c.relispartition ORDER BY c.relname`
	const wanted = "seq_id BETWEEN $1::bigint AND $2::bigint"
	var selects []string
	isIndexed = true
	err = s.db.each(ctx, tables, []any{s.table.schema, s.table.tagTables}, func(rows pgx.Rows) error {
		var name, key string
		var hasIndex bool
		err := rows.Scan(&name, &key, &hasIndex)
		isIndexed = isIndexed && hasIndex
		selects = append(selects, fmt.Sprintf("SELECT seq_id, %d AS place, %s || value::text AS tag FROM %s WHERE %s", len(selects), key, s.table.quote(name), wanted))
		return err
	})
	if len(selects) == 0 {
		return "", false, err
	}
	return fmt.Sprintf(`SELECT seq_id, coalesce(t.tags, '[]') FROM %s LEFT JOIN
		(SELECT seq_id, json_agg(tag ORDER BY place, tag COLLATE "C")::text AS tags FROM (%s) t GROUP BY seq_id) t USING (seq_id) WHERE %s`,
		s.table.quote(s.table.events), strings.Join(selects, " UNION ALL "), wanted), isIndexed, err
}
