//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

const countsView = "view: counts\ncategory: count\non: {'*': .n += 1}\ncolumns: {n: integer}"

func appendCounts(t *testing.T, db *client.Client, events int) (last firn.Position) {
	t.Helper()
	for i := range events {
		done, err := db.Append(t.Context(), firn.To(fmt.Sprint("count-", i%7), firn.Any, firn.Draft{Type: "T"}))
		if err != nil {
			t.Fatal(err)
		}
		last = done.Position
	}
	return last
}

// askNode asks one node, also while it starts and builds its views.
func askNode(t *testing.T, address string, q firn.SQLQuery) (result firn.SQLResult) {
	t.Helper()
	db := servertest.Dial(t, address, client.Options{Timeout: time.Minute})
	var err error
	testenv.Await(t, "an answer of "+address, func() bool {
		result, err = db.SQL(t.Context(), q)
		return !errors.Is(err, firn.ErrUnavailable)
	})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// Nodes that were killed while they folded, and a replica that joins later, have the same rows and past.
func TestViewsAgreeOnAllNodes(t *testing.T) {
	t.Parallel()
	p := servertest.Spawn(t, 3)
	db := p.DialWith(client.Options{Timeout: time.Minute})
	if _, err := db.Define(t.Context(), firn.ViewDefinition, "counts", []byte(countsView), firn.None); err != nil {
		t.Fatal(err)
	}
	appendCounts(t, db, 70)
	askNode(t, p.Address(0), firn.SQLQuery{SQL: "SELECT * FROM counts"}) // its file is now ahead of its flushed store
	if _, err := db.Change(t.Context(), "count-3", firn.Any, firn.Delete{}); err != nil {
		t.Fatal(err)
	}
	appendCounts(t, db, 70)
	p.KillAll()
	for i := range 3 {
		p.Run(i)
	}
	appendCounts(t, db, 7)
	p.AwaitServing(p.Join("--replica"))

	history := firn.SQLQuery{SQL: "SELECT * FROM counts_history ORDER BY _from"}
	first := askNode(t, p.Address(0), history)
	if want := 147 - 10; len(first.Rows) != want {
		t.Errorf("there are %d versions of rows, not %d", len(first.Rows), want)
	}
	for i := 1; i < 4; i++ {
		if other := askNode(t, p.Address(i), history); !reflect.DeepEqual(other.Rows, first.Rows) {
			t.Errorf("node %d has %v, and the first has %v", i+1, other.Rows, first.Rows)
		}
	}
}

func TestViewsOfARestoredStore(t *testing.T) {
	t.Parallel()
	db := servertest.Start(t, 1).Dial()
	if _, err := db.Define(t.Context(), firn.ViewDefinition, "counts", []byte(countsView), firn.None); err != nil {
		t.Fatal(err)
	}
	at := appendCounts(t, db, 10)
	appendCounts(t, db, 10)
	dir := filepath.Join(t.TempDir(), "backups")
	to, _ := restoreAt(t, dir, backup.Chosen{Cut: takeBackup(t, db, "", dir)}, firn.PositionPoint(at))

	restored := servertest.StartWith(t, 1, func(_ int, c *server.Config) { c.Dir = to })
	appendCounts(t, restored.Dial(), 1)
	if got := askNode(t, restored.Address(0), firn.SQLQuery{SQL: "SELECT sum(n) FROM counts"}); got.Rows[0][0] != int64(11) {
		t.Errorf("the restored view counts %v events, not 11", got.Rows[0][0])
	}
}
