package slowlog

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestRedact(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		sql, want string
		compiled  bool
	}{
		{"SELECT *\n  FROM people WHERE name = 'Ann ''A'' Lee' AND born>1980", "SELECT * FROM people WHERE name = ? AND born>?", true},
		{`SELECT 1.5e3, 0x1F, 1_000, x'416e6e', .5, -7, "order".total`, `SELECT ?, ?, ?, ?, ?, -?, "order".total`, true},
		{"SELECT a /* Ann */ FROM t -- ann@example.com", "SELECT a FROM t", true},
		{"SELECT a FROM t /* Ann", "SELECT a FROM t", true},
		{"SELECT a FROM t WHERE b = :name OR c = ?1", "SELECT a FROM t WHERE b = :name OR c = ?1", true},
		{"SELECT a, b FROM t GROUP BY 1, 2 ORDER BY 2 DESC, 1 LIMIT 10, 20", "SELECT a, b FROM t GROUP BY 1, 2 ORDER BY 2 DESC, 1 LIMIT ?, ?", true},
		{"SELECT a FROM t ORDER BY 42 = age, max(a, 7)", "SELECT a FROM t ORDER BY ? = age, max(a, ?)", true},
		{`SELECT * FROM t WHERE a = Ann OR b = "Ann" OR c = ‘Ann’ OR d = @Ann ORDER BY 7`, "SELECT * FROM ? WHERE ? = ? OR ? = ? OR ? = ? OR ? = ? ORDER BY ?", false},
		{`SELECT 1 FROM t WHERE 0 AND a = "Ann" AND b = "ann@example.com"`, "SELECT ? FROM t WHERE ? AND a = ? AND b = ?", true},
		{"SELECT 'Ann", "SELECT ?", false},
		{"", "", false},
	} {
		if got := redact(test.sql, test.compiled); got != test.want {
			t.Errorf("%s\nbecomes %s\nwant    %s", test.sql, got, test.want)
		}
	}
	if got := redact("SELECT "+strings.Repeat("größe, ", 5000), true); len(got) > statementBytesMax+10 || !strings.HasSuffix(got, " …") {
		t.Errorf("a long statement becomes %d bytes", len(got))
	}
}

func TestKeepsTheLatest(t *testing.T) {
	t.Parallel()
	l := New(time.Second, slog.New(slog.DiscardHandler))
	for i := range firn.SlowQueriesMax + 5 {
		l.Add(firn.SlowQuery{Statement: fmt.Sprintf("SELECT c%d", i)}, true)
	}
	got := l.List()
	newest, oldest := got.Latest[0].Statement, got.Latest[len(got.Latest)-1].Statement
	if got.Total != firn.SlowQueriesMax+5 || newest != fmt.Sprintf("SELECT c%d", firn.SlowQueriesMax+4) || oldest != "SELECT c5" {
		t.Errorf("%d queries, from %s to %s", got.Total, oldest, newest)
	}
}
