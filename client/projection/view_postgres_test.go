//go:build integration && postgres

package projection_test

import (
	"context"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// Without the braces, a rebuild would write to the tables that serve, and then serve empty ones.
func TestRebuildCannotUseTheViews(t *testing.T) {
	s, db := filled(t), connect(t, database(t))
	passed(t, run(t, runner(t, db, s, counting(everything), quick)).Runner, 30)
	careless := counting(everything)
	careless.Otherwise = func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
		_, err := tx.ExecContext(ctx, `UPDATE counts SET events = events + 1 WHERE stream = $1`, e.Stream)
		return err
	}
	err := runner(t, db, s, careless, quick).Rebuild(t.Context())
	if err == nil || !strings.Contains(err.Error(), "write {counts} instead of counts") {
		t.Errorf("the rebuild returned %v", err)
	}
	if d := shown(t, db).diff(fold(t, s, everything)); d != "" {
		t.Error(d)
	}
}
