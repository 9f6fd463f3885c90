//go:build integration

package servertest_test

import (
	"bytes"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

type sharedLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *sharedLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *sharedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func TestSlowQueriesHaveNoValues(t *testing.T) {
	t.Parallel()
	ctx, log := t.Context(), new(sharedLog)
	cluster := servertest.StartWith(t, 1, func(_ int, c *server.Config) {
		c.SlowQuery, c.Logger = time.Nanosecond, slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	token := firn.NewToken()
	boss := firn.UserChange{Role: firn.RoleAdmin, Token: new(firn.TokenHash(token))}
	if _, err := cluster.Dial().Define(ctx, firn.UserDefinition, "boss", boss.Source(), firn.None); err != nil {
		t.Fatal(err)
	}
	db := servertest.Dial(t, cluster.Addresses, client.Options{Token: token})
	answer, err := db.SQL(ctx, firn.SQLQuery{SQL: "SELECT count(*) FROM events WHERE stream IN ('SECRET', ?) -- SECRET", Args: []any{"SECRET"}})
	if err != nil || answer.Elapsed <= 0 {
		t.Fatalf("%+v, %v", answer, err)
	}
	for _, wrong := range []string{`SELECT 1 WHERE "SECRET"`, "SELECT 1 WHERE SECRET", "SELECT json('SECRET')"} {
		if _, err := db.SQL(ctx, firn.SQLQuery{SQL: wrong}); !errors.Is(err, firn.ErrInvalid) {
			t.Fatalf("%s: %v", wrong, err)
		}
	}
	for answer, err := range db.WatchSQL(ctx, firn.SQLQuery{SQL: "SELECT 'SECRET' AS watched"}) {
		if err != nil || answer.Elapsed != 0 {
			t.Fatalf("%+v, %v", answer, err)
		}
		break
	}

	slow, err := db.SlowQueries(ctx, "")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, q := range slices.Backward(slow.Latest) {
		if q.User != "boss" || !strings.HasPrefix(q.Client, "127.") || q.Time.IsZero() || q.Watch != strings.Contains(q.Statement, "watched") {
			t.Errorf("%+v", q)
		}
		got = append(got, q.Result+": "+q.Statement)
	}
	want := []string{
		"ok: SELECT count(*) FROM events WHERE stream IN (?, ?)",
		"invalid: SELECT ? WHERE ?", "invalid: SELECT ? WHERE ?", "invalid: SELECT json(?)", "ok: SELECT ? AS watched",
	}
	if !slices.Equal(got, want) || slow.Node != "n1" || slow.Total != 5 {
		t.Errorf("node %s has %d:\n%s", slow.Node, slow.Total, strings.Join(got, "\n"))
	}
	testenv.Await(t, "the log is written", func() bool { return strings.Count(log.String(), `msg="slow query"`) >= 5 })
	if text := log.String(); strings.Count(text, `msg="slow query"`) != 5 || strings.Contains(text, "SECRET") {
		t.Errorf("the log:\n%s", text)
	}
}

func TestAQueryThatOnlyWaitsIsSlow(t *testing.T) {
	t.Parallel()
	cluster := servertest.StartWith(t, 1, func(_ int, c *server.Config) { c.SlowQuery = time.Nanosecond })
	answer, err := http.Post("http://"+cluster.HTTP(0)+"/v1/sql?timeout=50ms", "application/json", strings.NewReader(`{"sql": "SELECT 1", "wait_for": 1000}`))
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	slow, err := cluster.Dial().SlowQueries(t.Context(), "")
	if err != nil || len(slow.Latest) != 1 || slow.Latest[0].Result != "timeout" || slow.Latest[0].Client == "" {
		t.Errorf("%+v, %v", slow, err)
	}
}
