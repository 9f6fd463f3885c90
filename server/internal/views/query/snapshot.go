package query

import (
	"context"

	"github.com/firndb/firn/server/internal/views/schema"
)

// To begin and end a read transaction costs more than to find a row. So a reader keeps its snapshot
// for the next query while the writer rests. Such a snapshot is the newest, and it ends before the
// writer continues, so it holds up no checkpoint.

// begin starts a read transaction, unless the reader has kept one.
func (r *reader) begin() error {
	if !r.GetAutocommit() {
		return nil
	}
	clear(r.builds)
	return r.Run(schema.Statement{SQL: "BEGIN"})
}

// endSnapshot closes the reader if it fails.
func (r *reader) endSnapshot() (closed bool) {
	if r.GetAutocommit() {
		return false
	}
	_, err := r.machine.run(context.Background(), func() error { return r.Run(schema.Statement{SQL: "COMMIT"}) })
	if err != nil {
		r.close()
	}
	return err != nil
}

// progress returns how far a build has come in the reader's snapshot.
func (r *reader) progress(id string) (schema.Progress, error) {
	p, known := r.builds[id]
	if known || r.path == "" {
		return p, nil
	}
	p, err := r.LoadProgress(id)
	if err == nil {
		r.builds[id] = p
	}
	return p, err
}
