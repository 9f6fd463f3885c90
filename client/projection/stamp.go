package projection

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/firndb/firn"
)

// stamp identifies the last event or mark of a checkpoint, so that the store can tell whether it
// still has that event. It is in the checkpoint's append, but before the checkpoint if the query
// does not select the end of that append.
type stamp struct {
	position firn.Position
	time     time.Time // zero: there is no stamp
}

// Stamps have a table of their own, and name the checkpoint that they belong to. A database may have
// a checkpoint that a runner of Firn 0.5 has moved without its stamp.
const (
	createStamps = `CREATE TABLE IF NOT EXISTS firn_projections_times (
		name TEXT NOT NULL, set_number INTEGER NOT NULL, checkpoint BIGINT NOT NULL, position BIGINT NOT NULL, micros BIGINT NOT NULL,
		PRIMARY KEY (name, set_number))`
	selectStamp = `SELECT position, micros FROM firn_projections_times WHERE name = $1 AND set_number = $2 AND checkpoint = $3`
	upsertStamp = `INSERT INTO firn_projections_times (name, set_number, checkpoint, position, micros) VALUES ($1, $2, $3, $4, $5)
		ON CONFLICT (name, set_number) DO UPDATE SET checkpoint = excluded.checkpoint, position = excluded.position, micros = excluded.micros`
	deleteStamp = `DELETE FROM firn_projections_times WHERE name = $1 AND abs(set_number) = $2`
)

// startRow returns the key of a set's start, which is stored like a stamp, under the negative number.
//
// Its position is the store's head before the set got an event: the set holds nothing that was erased or
// deleted up to there. With a time, it is the subscription's [firn.Beginning]. Firn 0.6 stores none.
func (s *set) startRow() *set { return &set{name: s.name, number: -s.number} }

// began returns the beginning with which a set that has this start resumes after a position.
func (st stamp) began(after firn.Position) firn.Beginning {
	if after >= st.position || st.time.UnixMicro() == 0 {
		return firn.Beginning{}
	}
	return firn.Beginning{Position: st.position, Time: st.time}
}

// loadStamp returns the stamp of a set's checkpoint, which may have none.
func loadStamp(ctx context.Context, db *sql.DB, s *set) (found stamp, _ error) {
	var micros int64
	err := db.QueryRowContext(ctx, selectStamp, s.name, s.number, int64(s.position)).Scan(&found.position, &micros)
	if errors.Is(err, sql.ErrNoRows) {
		return stamp{}, nil
	}
	found.time = time.UnixMicro(micros).UTC()
	return found, err
}

// save stores the stamp of a set's new checkpoint.
func (st stamp) save(ctx context.Context, tx *sql.Tx, s *set, checkpoint firn.Position) error {
	if st.time.IsZero() {
		return nil
	}
	_, err := tx.ExecContext(ctx, upsertStamp, s.name, s.number, int64(checkpoint), int64(st.position), st.time.UnixMicro())
	return err
}
