package postgres

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/firndb/firn"
)

const exportAdvice = `export the events with \copy (SELECT … ORDER BY …) TO events.csv CSV HEADER, and import that file`

// table is a system's table of events in one schema.
type table struct {
	*system
	database, schema string
	hasTenants       bool     // streams are identified by tenant and id
	hasArchive       bool     // the table of streams says which are archived
	relations        []uint32 // that a writer locks
	own              []string // the names of its columns
}

func (t *table) qualified() string { return t.schema + "." + t.events }

func (t *table) quote(name string) string { return pgx.Identifier{t.schema, name}.Sanitize() }

// sql fills in a query's placeholders.
func (t *table) sql(query string) string { return t.sqlSelecting("e.*", query) }

// sqlSelecting is sql with a list of the table's own columns.
func (t *table) sqlSelecting(own, query string) string {
	sameTenant, sameArchive, isReused := "", "", "false"
	if t.hasTenants {
		sameTenant = "AND s.tenant_id = e.tenant_id"
	}
	if t.hasArchive {
		sameArchive = "ORDER BY s.is_archived <> e.is_archived"
		isReused = "e.is_archived AND (SELECT count(*) > 1 FROM {streams} s WHERE s.id = e.stream_id {sameTenant})"
	}
	parts := strings.NewReplacer("{join}", t.join, "{columns}", t.columns, "{isReused}", isReused, "{order}", cmp.Or(t.order, "NULL"))
	return strings.NewReplacer(
		"{events}", t.quote(t.events), "{streams}", t.quote(t.streams), "{number}", "e."+t.number, "{id}", "e."+t.id,
		"{own}", own, "{isEvent}", t.isEvent, "{sameTenant}", sameTenant, "{sameArchive}", sameArchive,
	).Replace(parts.Replace(query))
}

// withoutPayloads lists the table's columns, with constants for those that can be large.
func (t *table) withoutPayloads() string {
	list := make([]string, len(t.own))
	for i, name := range t.own {
		switch name {
		case "data":
			list[i] = "'{}' AS data"
		case "bdata", "headers", "metadata":
			list[i] = "NULL AS " + name
		default:
			list[i] = pgx.Identifier{"e", name}.Sanitize()
		}
	}
	return strings.Join(list, ", ")
}

// findTable returns the event table with the wanted name or schema; "": the only one.
func findTable(ctx context.Context, db *database, wanted string) (*table, error) {
	const query = `SELECT current_database(), n.nspname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
		WHERE c.relname = $1 AND c.relkind IN ('r', 'p')
		AND (SELECT count(*) FROM pg_attribute WHERE attrelid = c.oid AND attname IN ($2, $3)) = 2 ORDER BY 2`
	var names []string
	var matches []*table
	for _, s := range systems {
		err := db.each(ctx, query, []any{s.events, s.number, s.id}, func(rows pgx.Rows) error {
			t := &table{system: s}
			err := rows.Scan(&t.database, &t.schema)
			names = append(names, t.qualified()+" ("+s.name+")")
			if slices.Contains([]string{"", t.qualified(), t.schema, t.events}, wanted) {
				matches = append(matches, t)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	switch {
	case len(names) == 0:
		return nil, firn.Errorf(firn.ErrNotFound, "the database has no table of Marten (mt_events), Message DB (messages) or Rails Event Store 2 or later (event_store_events); check its name, or %s", exportAdvice)
	case len(matches) != 1:
		return nil, firn.Errorf(firn.ErrInvalid, "--table must name one of the database's event tables: %s", strings.Join(names, ", "))
	}
	return matches[0], matches[0].inspect(ctx, db)
}

// inspect completes the table, and refuses one for which [horizon] does not work.
func (t *table) inspect(ctx context.Context, db *database) error {
	const query = `WITH schema AS (SELECT c.* FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = $1),
		locked AS (SELECT oid FROM schema WHERE relname IN ($2, $3, $4) OR oid = pg_get_serial_sequence($5, $6)::regclass)
		SELECT array(SELECT oid FROM locked),
			EXISTS (SELECT FROM schema c JOIN pg_index i ON i.indrelid = c.oid JOIN pg_attribute a ON a.attrelid = c.oid
				WHERE c.relname = $3 AND i.indisprimary AND a.attnum = ANY(i.indkey) AND a.attname = 'tenant_id'),
			(SELECT count(*) = 2 FROM schema c JOIN pg_attribute a ON a.attrelid = c.oid WHERE c.relname IN ($2, $3) AND a.attname = 'is_archived'),
			array(SELECT attname::text FROM pg_attribute WHERE attrelid = $5::text::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum),
			pg_is_in_recovery(),
			EXISTS (SELECT FROM pg_sequence JOIN locked ON locked.oid = seqrelid WHERE seqcache > 1),
			EXISTS (SELECT FROM schema WHERE relkind = 'S' AND $4 <> '' AND starts_with(relname, $4 || '_'))`
	var isStandby, isCached, isPerTenant bool
	args := []any{t.schema, t.events, t.streams, t.sequence, t.quote(t.events), t.number}
	switch err := db.scan(ctx, query, args, &t.relations, &t.hasTenants, &t.hasArchive, &t.own, &isStandby, &isCached, &isPerTenant); {
	case err != nil:
		return err
	case isStandby:
		return firn.Errorf(firn.ErrInvalid, "this server is a standby, which cannot see running transactions; import from the primary")
	case isCached:
		return firn.Errorf(firn.ErrInvalid, "the sequence of %s has a CACHE above 1, so its numbers are not in the order of the events; %s", t.qualified(), exportAdvice)
	case isPerTenant:
		return firn.Errorf(firn.ErrInvalid, "%s has a sequence for each tenant, so its events have no common order; %s", t.qualified(), exportAdvice)
	}
	return nil
}
