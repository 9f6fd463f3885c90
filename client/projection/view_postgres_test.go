//go:build integration && postgres

package projection_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn/client/projection"
	"github.com/firndb/firn/internal/testing/testenv"
)

// The runners of all languages send the same blocks, whose cases the tests of the Python client cover.
func TestViewsObeyRowLevelSecurity(t *testing.T) {
	s, db := filled(t), connect(t, database(t))
	do := func(text string) {
		t.Helper()
		if _, err := db.Exec(text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	obeys := func() bool {
		return number(t, db, `SELECT COUNT(*) FROM pg_class WHERE oid = 'counts'::regclass AND 'security_invoker=true' = ANY (reloptions)`) == 1
	}
	passed(t, run(t, runner(t, db, s, counting(everything), quick)).Runner, 30)
	do(`ALTER TABLE counts_1 ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON counts_1 USING (events < 5)`)
	testenv.Await(t, "the view obeys", obeys)

	next := runner(t, db, s, second(), quick)
	if err := next.Rebuild(t.Context()); err == nil || !strings.Contains(err.Error(), "CREATE POLICY few") {
		t.Fatalf("without the policy's column, the rebuild returned %v", err)
	}
	do(`ALTER POLICY few ON counts_1 USING (stream = current_user)`)
	if err := next.Rebuild(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n := number(t, db, `SELECT COUNT(*) FROM pg_policy WHERE polrelid = 'counts_2'::regclass`); n != 1 || !obeys() {
		t.Errorf("the new table has %d policies, or its view does not obey", n)
	}
}

func TestReaderThatKeepsAViewFromObeyingIsReported(t *testing.T) {
	s, db := filled(t), connect(t, database(t))
	if err := runner(t, db, s, counting(everything), quick).Rebuild(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec(`ALTER TABLE counts_1 ENABLE ROW LEVEL SECURITY`); err != nil {
		t.Fatal(err)
	}
	reader, err := db.Begin()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Rollback() }()
	if _, err := reader.Exec(`SELECT * FROM counts`); err != nil {
		t.Fatal(err)
	}
	var bypasses atomic.Bool
	o := quick
	o.OnProgress = func(p projection.Progress) {
		bypasses.Store(p.Hindered != nil && strings.Contains(p.Hindered.Error(), "bypasses the row-level security"))
	}
	run(t, runner(t, db, s, counting(everything), o))
	testenv.Await(t, "the runner reports it", bypasses.Load)
	if err := reader.Commit(); err != nil {
		t.Fatal(err)
	}
	testenv.Await(t, "the report ends", func() bool { return !bypasses.Load() })
}

func TestRunnerStopsIfPoliciesCouldHideRows(t *testing.T) {
	dsn := database(t)
	_, role, _ := strings.Cut(dsn, "search_path=")
	if _, err := connect(t, dsn).Exec(`CREATE ROLE ` + role + `; ALTER SCHEMA ` + role + ` OWNER TO ` + role); err != nil {
		t.Fatal(err)
	}
	p := counting(everything)
	setup := p.Setup
	p.Setup = func(ctx context.Context, tx *projection.Tx) error {
		if err := setup(ctx, tx); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, `ALTER TABLE {counts} ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY`)
		return err
	}
	err := runner(t, connect(t, dsn+" role="+role), filled(t), p, quick).Rebuild(t.Context())
	if err == nil || !strings.Contains(err.Error(), "could miss rows of counts_1") {
		t.Errorf("the rebuild returned %v", err)
	}
}
