//go:build integration && !postgres

package projection_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// wide is a projection that needs a page of the database for each event.
func wide(hides bool) projection.Projection {
	p := counting(everything)
	p.Otherwise = func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
		_, err := tx.ExecContext(ctx, `INSERT INTO {counts} (stream, events, revisions) VALUES ($1, 1, 0)`, e.Stream+strings.Repeat(".", 5000))
		if hides {
			return nil
		}
		return err
	}
	return p
}

// A full database is held against no event, also where the handler does not look
// whether its statement has failed. With room again, every row comes.
func TestFullDatabase(t *testing.T) {
	for _, hides := range []bool{false, true} {
		dsn, s := database(t), firn.Memory()
		for _, stream := range []string{"a-1", "a-2", "a-3", "a-4", "a-5"} {
			add(t, s, "Counted", stream)
		}
		r := run(t, runner(t, connect(t, dsn+"&_pragma=max_page_count(14)"), s, wide(hides), settingAside(quick)))
		var failed *projection.HandlerError
		if err := r.failure(t); err == nil || errors.As(err, &failed) || !strings.Contains(err.Error(), "full") {
			t.Fatalf("the runner returned %v", err)
		}
		db := connect(t, dsn)
		passed(t, run(t, runner(t, db, s, wide(hides), settingAside(quick))).Runner, 5)
		if rows := len(shown(t, db)); rows != 5 {
			t.Errorf("%d rows of 5", rows)
		}
	}
}
