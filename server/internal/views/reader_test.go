//go:build integration

package views_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/internal/views/query"
)

const (
	endless = `WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c) SELECT count(*) FROM c`

	// large begins a statement with the table big, whose x is a text of four million digits.
	large = `WITH big(x) AS MATERIALIZED (SELECT printf('%.*c', 4000000, '1')) `
	zeros = `WITH big(x) AS MATERIALIZED (SELECT printf('%.*c', 4000000, '0')) `
)

func repeated(text, between string, n int) string {
	return strings.Repeat(text+between, n-1) + text
}

// wantNoReader fails if a connection was left with its snapshot, which would let the log grow forever.
func (n *node) wantNoReader() {
	n.t.Helper()
	n.append("sale-last", `Sold {"total":1}`)
	testenv.Await(n.t, "the new row", func() bool { // a slow machine may meet a lowered time limit
		r, _ := n.views.SQL(n.t.Context(), firn.SQLQuery{SQL: `SELECT count(*) FROM sales WHERE _key = 'sale-last'`})
		return rowsText(r.Rows) == `[[1]]`
	})
	db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	defer db.Close()
	check(db.BusyTimeout(5 * time.Second))
	check(db.Exec(`SELECT count(*) FROM sqlite_schema`))
	if _, _, err := db.WALCheckpoint("main", sqlite3.CHECKPOINT_TRUNCATE); err != nil {
		n.t.Errorf("the log cannot be emptied: %v", err)
	}
}

// Left alone, each of these statements runs far beyond the limit.
func TestTimeLimit(t *testing.T) {
	views.LowerLimits(t, 500*time.Millisecond, 1<<30)
	n := startSales(t)
	slow := []string{
		endless,
		`SELECT count(*) FROM sales, generate_series(1, 1e15), events`,

		// These have no loop that SQLite could interrupt.
		zeros + `SELECT ` + repeated("("+repeated("x", "+", 100)+")", ",", 300) + ` FROM big, sales, events`,
		large + `SELECT ` + repeated("length(upper(x))", ",", 400) + `, ` + repeated("x LIKE '%"+strings.Repeat("1", 200)+"2'", " OR ", 100) + ` FROM big`,
		large + `SELECT ` + repeated("x GLOB '*["+strings.Repeat("2", 100)+"1]"+strings.Repeat("?", 100)+"2'", ",", 100) + ` FROM big`,
		`WITH j(x) AS MATERIALIZED (SELECT '[' || replace(printf('%.*c', 2000000, '1'), '1', '1,') || '1]') SELECT ` +
			repeated("json_extract(x,"+repeated("'$[#-1]'", ",", 100)+")", ",", 70) + ` FROM j`,
	}
	ended := make(chan error)
	for _, sql := range slow {
		go func() {
			_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: sql})
			ended <- err
		}()
	}
	for range slow {
		select {
		case err := <-ended:
			wantError(t, err, firn.ErrTimeout, "500ms")
		case <-time.After(30 * time.Second):
			t.Fatal("a query has outlasted its time limit")
		}
	}
	n.wantNoReader()
}

func TestSlowQueriesLetOthersRun(t *testing.T) {
	views.LowerLimits(t, time.Hour, 1<<30)
	n := startSales(t)
	ctx, cancel := context.WithCancel(t.Context())
	var slow sync.WaitGroup
	defer slow.Wait()
	defer cancel()
	for i := range min(runtime.GOMAXPROCS(0), query.RunningMax-1) {
		sql := endless
		if i%2 == 0 {
			sql = zeros + `SELECT ` + repeated("("+repeated("x", "+", 100)+")", ",", 300) + ` FROM big, sales`
		}
		slow.Go(func() {
			if _, err := n.views.SQL(ctx, firn.SQLQuery{SQL: sql}); !errors.Is(err, context.Canceled) {
				t.Errorf("a cancelled query has returned %v", err)
			}
		})
	}
	patience, stop := context.WithTimeout(ctx, 30*time.Second)
	defer stop()
	for i := range 8 {
		time.Sleep(50 * time.Millisecond)
		n.append(fmt.Sprint("sale-new", i), `Sold {"total":1}`)
		if _, err := n.views.SQL(patience, firn.SQLQuery{SQL: `SELECT count(*) FROM sales`}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnotherUserDoesNotWaitForSlowQueries(t *testing.T) {
	views.LowerLimits(t, time.Hour, 1<<30)
	n := startSales(t)
	acme, cancel := context.WithCancel(fair.With(t.Context(), "acme"))
	var slow sync.WaitGroup
	defer slow.Wait()
	defer cancel()
	for range 3 * query.RunningMax {
		slow.Go(func() { _, _ = n.views.SQL(acme, firn.SQLQuery{SQL: endless}) })
	}
	var err error
	testenv.Await(t, "the flood has all its slots", func() bool {
		impatient, stop := context.WithCancelCause(acme)
		defer stop(nil)
		time.AfterFunc(200*time.Millisecond, func() { stop(context.DeadlineExceeded) })
		_, err = n.views.SQL(impatient, firn.SQLQuery{SQL: `SELECT 1`})
		return errors.Is(err, firn.ErrTimeout) && !strings.Contains(err.Error(), "narrow")
	})
	if !strings.Contains(err.Error(), "was queued") {
		t.Errorf("the flood's own next query gets %q", err)
	}
	bolt, stop := context.WithTimeout(fair.With(t.Context(), "bolt"), time.Minute)
	defer stop()
	if _, err := n.views.SQL(bolt, firn.SQLQuery{SQL: `SELECT count(*) FROM sales`}); err != nil {
		t.Error(err)
	}
}

// A query can be stopped at any moment: while its connection is new, inside a callback, or while
// it uses a file.
func TestCancelAtRandomInstants(t *testing.T) {
	views.LowerLimits(t, firn.SQLTimeMax, 1<<30)
	const seed, callers, queriesEach = 1, 4, 750
	n := startSales(t)
	statements := []string{
		`SELECT count(*) FROM sales`, // the only one that ends by itself
		`SELECT count(*) FROM sales, generate_series(1, 1e15)`,
		`SELECT max(random() || datetime('now', 'Europe/Berlin')) FROM sales, generate_series(1, 1e15)`,
		`SELECT count(DISTINCT printf('%.*c', 500000, 'x') || value) FROM generate_series(1, 1e15)`,
		`SELECT sum(total), min(replace(e.type, 'o', 'a')) FROM generate_series(1, 1e15) g, sales s JOIN events e ON e.stream = s._key
			WHERE s.sold > '2020-01-01' GROUP BY g.value % 7`,
	}
	var all sync.WaitGroup
	for caller := range uint64(callers) {
		all.Go(func() {
			random := rand.New(rand.NewPCG(seed, caller))
			for range queriesEach {
				sql := statements[random.IntN(len(statements))]
				after := time.Duration(random.ExpFloat64() * float64(3*time.Millisecond))
				ctx, cancel := context.WithTimeout(t.Context(), after)
				result, err := n.views.SQL(ctx, firn.SQLQuery{SQL: sql})
				cancel()
				cancelled := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, firn.ErrTimeout)
				if !cancelled && rowsText(result.Rows) != `[[3]]` {
					t.Errorf("seed %d: %s, cancelled after %v, gave %v, %v", seed, sql, after, result.Rows, err)
					return
				}
			}
		})
	}
	all.Wait()
	n.want(statements[0], `[[3]]`)
	n.wantNoReader()
}

// Go cannot recover from the overflow of a goroutine's stack, so SQLite must meet a limit first.
func TestDeepRecursionEndsOnlyTheQuery(t *testing.T) {
	n := start(t)
	defer debug.SetMaxStack(debug.SetMaxStack(32 << 20)) // of Go's 1 GB
	const levels = 500_000
	var jsonb []byte
	for inner := levels - 1; inner >= 0; inner-- {
		jsonb = binary.BigEndian.AppendUint32(append(jsonb, 0xeb), uint32(5*inner)) // an array of this size
	}
	path := "$" + strings.Repeat("[0]", levels)
	for _, q := range []firn.SQLQuery{
		{SQL: `SELECT json(?)`, Args: []any{jsonb}},
		{SQL: `SELECT json(?)`, Args: []any{strings.Repeat("[", levels)}},
		{SQL: `SELECT json_extract(?, ?)`, Args: []any{jsonb, path}},
		{SQL: `SELECT json_set('[]', ?, 1)`, Args: []any{path}},
		{SQL: `SELECT ` + strings.Repeat("~", 60_000) + `1`},
		{SQL: `SELECT ` + repeated("1", "|", 30_000)},
		{SQL: `SELECT missing` + strings.Repeat(" COLLATE a", 6000)},
		{SQL: `SELECT * FROM ` + strings.Repeat("(SELECT * FROM ", 400) + `missing` + strings.Repeat(")", 400)},
	} {
		_, err := n.views.SQL(t.Context(), q)
		refused := errors.Is(err, firn.ErrTooLarge) || errors.Is(err, firn.ErrInvalid) || errors.Is(err, firn.ErrNotFound)
		if !refused {
			t.Errorf("%.60s gave %.200v", q.SQL, err)
		}
	}
	n.want(`SELECT json_valid(?, 8)`, `[[0]]`, jsonb)
}

func TestMemoryLimit(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	n.append("photo-1", `Taken "`+strings.Repeat("x", 3<<20)+`"`)
	for range 3 { // nine queries, for eight slots
		for _, value := range []string{`x || 'a'`, `replace(x, '2', '3')`, `data`} { // in SQLite, a function and a table of ours
			n.refuses(large+`SELECT `+repeated(value, ",", 40)+` FROM big, sales, events WHERE stream = 'photo-1'`, firn.ErrTooLarge, "64 MiB of memory")
		}
	}
	args := make([]any, 20)
	for i := range args {
		args[i] = make([]byte, 4<<20)
	}
	_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: `SELECT ` + repeated("length(?)", ",", len(args)) + ` FROM sales`, Args: args})
	wantError(t, err, firn.ErrTooLarge, "64 MiB of memory")
	n.wantNoReader()
}

func TestOtherLimits(t *testing.T) {
	views.LowerLimits(t, time.Minute, 4<<20)
	n := startSales(t)
	const sorted = `SELECT count(*) FROM (SELECT DISTINCT printf('%%.*c', 500, 'x') || value FROM generate_series(1, %d))`
	for range 2 {
		n.refuses(fmt.Sprintf(sorted, 100_000), firn.ErrTooLarge, "4 MiB of temporary files")
		n.refuses(`SELECT printf('%.*c', 5000, 'x') || value AS x FROM generate_series(1, 100000) ORDER BY x`, firn.ErrTooLarge, "4 MiB of temporary files")
		n.want(fmt.Sprintf(sorted, 5000), `[[5000]]`) // the space is free again
	}
	for _, entry := range must(os.ReadDir(n.viewsDir())) {
		if !strings.HasPrefix(entry.Name(), "views.db") {
			t.Errorf("the file %s is left", entry.Name())
		}
	}
	n.refuses(`SELECT printf('%.*c', 5000, 'x') FROM generate_series(1, 1e9)`, firn.ErrTooLarge, "exceeds 12 MiB", "LIMIT")
	n.refuses(large+`SELECT x, x, x, x FROM big`, firn.ErrTooLarge, "result exceeds 12 MiB at row 1")
	n.refuses(`WITH t(`+strings.Repeat("n", 50_000)+`) AS (SELECT 1) SELECT `+repeated("*", ",", 300)+` FROM t WHERE 0`, firn.ErrTooLarge, "exceeds 12 MiB")
	n.refuses(large+`SELECT x || x || x FROM big`, firn.ErrTooLarge, "8 MiB")
	n.refuses(large+`SELECT replace(x, '1', x) FROM big`, firn.ErrTooLarge, "8 MiB")
	n.refuses(`SELECT printf('%.*c', 2000000000, 'x')`, firn.ErrTooLarge, "8 MiB")
	n.refuses(`SELECT 'a' LIKE '`+strings.Repeat("%a", 200)+`'`, firn.ErrTooLarge, "256 bytes")
	n.refuses(`SELECT `+repeated("1", "+", 300), firn.ErrTooLarge, "200 levels")
	n.refuses(`SELECT `+repeated("1", ",", 501), firn.ErrTooLarge, "500 columns")
	n.refuses(`SELECT 1 FROM sales ORDER BY `+repeated("total", ",", 501), firn.ErrTooLarge, "500 terms")
	n.refuses(`SELECT `+strings.Repeat("(", 3000), firn.ErrTooLarge, "2500 parentheses")
	n.refuses(`SELECT json_set('{}', '$`+strings.Repeat(".a", 1500)+`', 1)`, firn.ErrInvalid, "JSON path too deep")
	n.refuses(repeated("SELECT 1", " UNION ", 101), firn.ErrTooLarge, "100 parts")
	n.refuses(`SELECT 1`+strings.Repeat(" ", firn.SQLBytesMax), firn.ErrTooLarge, "65536")
	n.refuses(`SELECT 1 FROM `+repeated("events", ",", 40)+` LIMIT 1`, firn.ErrTooLarge, "more than 32 places")
	n.want(`SELECT `+repeated("(SELECT count(*) FROM events)", "+", 40), `[[160]]`)

	chain := `WITH t0(x) AS (SELECT 1)`
	for i := range 1000 {
		chain += fmt.Sprintf(`, t%d AS (SELECT x FROM t%d LIMIT 1)`, i+1, i)
	}
	n.refuses(chain+` SELECT * FROM t1000`, firn.ErrTooLarge, "200 levels deep")
	n.wantNoReader()
}
