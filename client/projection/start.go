package projection

import (
	"context"
	"database/sql"
	"errors"

	"github.com/firndb/firn"
)

// start is the state of the store before a set got its first event. It is stored with the set's first
// checkpoint. It is zero if that was written by Firn 0.6, or in an earlier history.
type start struct {
	history firn.ID
	head    firn.Position // the set holds nothing that was erased or deleted up to here
	began   firn.Beginning
}

const (
	createStarts = `CREATE TABLE IF NOT EXISTS firn_projections_starts (
		name TEXT NOT NULL, set_number INTEGER NOT NULL, history TEXT NOT NULL, head BIGINT NOT NULL, began TEXT NOT NULL,
		PRIMARY KEY (name, set_number))`
	selectStart = `SELECT head, began FROM firn_projections_starts WHERE name = $1 AND set_number = $2 AND history = $3`
	upsertStart = `INSERT INTO firn_projections_starts (name, set_number, history, head, began) VALUES ($1, $2, $3, $4, $5)
		ON CONFLICT (name, set_number) DO UPDATE SET history = excluded.history, head = excluded.head, began = excluded.began`
	deleteStart = `DELETE FROM firn_projections_starts WHERE name = $1 AND set_number = $2`
)

func loadStart(ctx context.Context, db *sql.DB, s *set) (start, error) {
	found, began := start{history: s.history}, ""
	err := db.QueryRowContext(ctx, selectStart, s.name, s.number, s.history.String()).Scan(&found.head, &began)
	if errors.Is(err, sql.ErrNoRows) {
		return start{}, nil
	}
	return found, errors.Join(err, found.began.UnmarshalText([]byte(began)))
}
