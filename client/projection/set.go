package projection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
)

// The states of a table set, as stored in the database.
const (
	building = "building" // it is being filled, and nobody reads it
	serving  = "serving"  // the views show it
	retired  = "retired"  // it was replaced and will be dropped
	inPlace  = "in-place" // it serves under the tables' own names; only the Python and TypeScript runners fill it
)

// lost is the run of a set whose checkpoint the store has refused. Nobody owns that set, and waits
// do not trust its position.
const lost = "other-history"

// errMoved means that another runner has taken over the set, or that the set
// was replaced or dropped.
var errMoved = errors.New("the table set was taken over or replaced")

// set is a row of firn_projections: one set of a projection's tables, its
// checkpoint, and the run that fills it.
type set struct {
	name     string
	number   int
	version  uint32
	state    string
	tables   []string
	history  firn.ID // zero: unknown
	position firn.Position
	run      string // the id of the run that fills the set; "": none
	beat     int64  // goes up while the run is alive
}

func tableName(table string, set int) string { return fmt.Sprintf("%s_%d", table, set) }

// The statements work with PostgreSQL and SQLite. The conditions of the UPDATEs
// decide between two runners: PostgreSQL makes the later one wait for the row
// and then checks its condition again, and SQLite allows one writer at a time.
// The runners of all languages are tested against one list of them, in client/scenarios.
const (
	createSets = `CREATE TABLE IF NOT EXISTS firn_projections (
		name TEXT NOT NULL, set_number INTEGER NOT NULL, version BIGINT NOT NULL, state TEXT NOT NULL, tables TEXT NOT NULL,
		history TEXT NOT NULL, position BIGINT NOT NULL, run TEXT NOT NULL, beat BIGINT NOT NULL,
		PRIMARY KEY (name, set_number))`
	createOneServes = `CREATE UNIQUE INDEX IF NOT EXISTS firn_projections_serving ON firn_projections (name) WHERE state = 'serving'`
	createFailed    = `CREATE TABLE IF NOT EXISTS firn_projections_failed (
		name TEXT NOT NULL, set_number INTEGER NOT NULL, position BIGINT NOT NULL, stream TEXT NOT NULL, revision BIGINT NOT NULL,
		id TEXT NOT NULL, type TEXT NOT NULL, attempts INTEGER NOT NULL, error TEXT NOT NULL,
		PRIMARY KEY (name, set_number, position))`

	countOneServes = `SELECT COUNT(*) FROM pg_indexes WHERE schemaname = current_schema() AND indexname = 'firn_projections_serving'`

	selectSets = `SELECT set_number, version, state, tables, history, position, run, beat FROM firn_projections WHERE name = $1 ORDER BY set_number`
	insertSet  = `INSERT INTO firn_projections (name, set_number, version, state, tables, history, position, run, beat) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, 0) ON CONFLICT DO NOTHING`
	claimSet   = `UPDATE firn_projections SET run = $1, beat = beat + 1 WHERE name = $2 AND set_number = $3 AND state = $4 AND run = $5 AND position = $6 AND beat = $7`
	advanceSet = `UPDATE firn_projections SET position = $1, history = $2 WHERE name = $3 AND set_number = $4 AND state = $5 AND run = $6 AND position = $7`
	beatSet    = `UPDATE firn_projections SET beat = beat + 1 WHERE name = $1 AND set_number = $2 AND run = $3 AND state <> 'retired'`
	releaseSet = `UPDATE firn_projections SET run = '' WHERE name = $1 AND set_number = $2 AND run = $3`
	markLost   = `UPDATE firn_projections SET run = 'other-history' WHERE name = $1 AND set_number = $2 AND position = $3 AND run IN ('', $4)`
	retireSet  = `UPDATE firn_projections SET state = 'retired' WHERE name = $1 AND state = 'serving' AND version <= $2 AND (position <= $3 OR history <> $4)`
	serveSet   = `UPDATE firn_projections SET state = 'serving' WHERE name = $1 AND set_number = $2 AND state = 'building' AND run = $3 AND position = $4`
	deleteSet  = `DELETE FROM firn_projections WHERE name = $1 AND set_number = $2 AND state = $3`
)

// createTables creates the runner's own tables, once.
func (r *Runner) createTables(ctx context.Context) error {
	if r.database() != 0 {
		return nil
	}
	kind, err := ask(ctx, r.db)
	if err != nil {
		return err
	}
	missing := []string{createSets, createOneServes, createFailed, createStamps}
	if kind == postgres {
		// Only the table's owner may run CREATE INDEX, even if the index exists.
		var indexes int
		if err := r.db.QueryRowContext(ctx, countOneServes).Scan(&indexes); err != nil {
			return err
		}
		if indexes > 0 {
			missing = []string{createFailed, createStamps}
		}
	}
	for _, text := range missing {
		_, err := r.db.ExecContext(ctx, text)
		if err != nil && kind == postgres {
			// If two connections create the same table, one fails despite IF NOT EXISTS. It does so
			// only after the other has committed, so the second time it finds the table.
			_, err = r.db.ExecContext(ctx, text)
		}
		if err != nil {
			return err
		}
	}
	r.kind.Store(int32(kind))
	return nil
}

// database tells which one it is, once createTables has been called.
func (r *Runner) database() dialect { return dialect(r.kind.Load()) }

type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// sets returns all sets of a projection, sorted by number.
func sets(ctx context.Context, db querier, name string) ([]set, error) {
	rows, err := db.QueryContext(ctx, selectSets, name)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var all []set
	for rows.Next() {
		s := set{name: name}
		var tables, history string
		if err := rows.Scan(&s.number, &s.version, &s.state, &tables, &history, &s.position, &s.run, &s.beat); err != nil {
			return nil, err
		}
		s.tables = strings.Fields(tables)
		if err := s.history.UnmarshalText([]byte(history)); err != nil {
			return nil, fmt.Errorf("firn_projections, history of %s: %w", name, err)
		}
		all = append(all, s)
	}
	return all, rows.Err()
}

// oneServing returns the set that serves, or nil.
func oneServing(all []set) *set {
	for i := range all {
		if all[i].state == serving || all[i].state == inPlace {
			return &all[i]
		}
	}
	return nil
}

// update runs a statement, and reports whether it changed a row.
func update(ctx context.Context, db querier, text string, args ...any) (bool, error) {
	result, err := db.ExecContext(ctx, text, args...)
	if err != nil {
		return false, err
	}
	n, err := result.RowsAffected()
	return n == 1, err
}

// create creates the tables of a new set, and their views if the set serves at
// once. It returns errMoved if another runner was faster.
func (p *Projection) create(ctx context.Context, db *sql.DB, kind dialect, number int, state string) error {
	return transact(ctx, db, func(tx *sql.Tx) error {
		inserted, err := update(ctx, tx, insertSet, p.Name, number, int64(p.Version), state, strings.Join(p.Tables, " "), firn.ID{}.String(), int64(0), "")
		if err != nil {
			return err
		}
		if !inserted {
			return errMoved
		}
		if err := p.Setup(ctx, newTx(tx, kind, true, number, p.Tables)); err != nil {
			return fmt.Errorf("in Setup: %w", err)
		}
		if kind == postgres {
			if _, err := tx.ExecContext(ctx, block(restrictTables, p.Tables, number, "{switches}", "false")); err != nil {
				return err
			}
		}
		if state == serving {
			return show(ctx, tx, kind, nil, number, p.Tables)
		}
		return nil
	})
}

// replace makes a set that has caught up serve. It returns false, and changes
// nothing, if the set that serves is after the position upTo. Like every
// transaction here it begins with a write: SQLite would refuse to upgrade a read
// transaction after another write.
func replace(ctx context.Context, db *sql.DB, kind dialect, by *set, upTo firn.Position) (done bool, err error) {
	err = transact(ctx, db, func(tx *sql.Tx) error {
		retired, err := update(ctx, tx, retireSet, by.name, int64(by.version), int64(upTo), by.history.String())
		if err != nil {
			return err
		}
		all, err := sets(ctx, tx, by.name)
		if err != nil {
			return err
		}
		if old := oneServing(all); !retired && old != nil {
			if old.version > by.version {
				return errMoved // the caller then finds out which version replaced it
			}
			return nil
		}
		if mine, err := update(ctx, tx, serveSet, by.name, by.number, by.run, int64(by.position)); err != nil || !mine {
			return errors.Join(errMoved, err)
		}
		var former []string
		for _, s := range all {
			if s.state != building {
				former = append(former, s.tables...)
			}
		}
		if kind == postgres {
			if _, err := tx.ExecContext(ctx, block(restrictTables, by.tables, by.number, "{switches}", "true")); err != nil {
				return err
			}
		}
		done = true
		return show(ctx, tx, kind, former, by.number, by.tables)
	})
	return done && err == nil, err
}

// drop removes a set's tables in reverse order of creation, so that tables that
// refer to others go first.
func drop(ctx context.Context, db *sql.DB, s *set) error {
	return transact(ctx, db, func(tx *sql.Tx) error {
		if gone, err := update(ctx, tx, deleteSet, s.name, s.number, s.state); err != nil || !gone {
			return err
		}
		for i := len(s.tables) - 1; i >= 0; i-- {
			if _, err := tx.ExecContext(ctx, `DROP TABLE IF EXISTS `+tableName(s.tables[i], s.number)); err != nil {
				return err
			}
		}
		if _, err := tx.ExecContext(ctx, deleteStamp, s.name, s.number); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, deleteFailed, s.name, s.number)
		return err
	})
}

// transact calls do in a transaction, and commits if it succeeds.
func transact(ctx context.Context, db *sql.DB, do func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() // does nothing after a commit
	if err := do(tx); err != nil {
		return err
	}
	return tx.Commit()
}
