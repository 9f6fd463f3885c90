//go:build integration

package projection_test

import (
	"context"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// Without the braces, a rebuild would fill its tables from those that serve, or write to these.
func TestRebuildCannotUseTheViews(t *testing.T) {
	s, db := filled(t), connect(t, database(t))
	passed(t, run(t, runner(t, db, s, counting(everything), quick)).Runner, 30)
	for _, text := range []string{
		`UPDATE counts SET events = events + 1 WHERE stream = $1`,
		`INSERT INTO {counts} SELECT * FROM counts WHERE stream = $1 ON CONFLICT DO NOTHING`,
	} {
		careless := counting(everything)
		careless.Otherwise = func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
			_, err := tx.ExecContext(ctx, text, e.Stream)
			return err
		}
		err := runner(t, db, s, careless, settingAside(quick)).Rebuild(t.Context())
		if err == nil || !strings.Contains(err.Error(), "write {counts} instead of counts") {
			t.Errorf("%s: the rebuild returned %v", text, err)
		}
		if d := shown(t, db).diff(fold(t, s, everything)); d != "" {
			t.Error(d)
		}
	}
}
