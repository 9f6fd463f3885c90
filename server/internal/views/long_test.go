//go:build integration

package views_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/internal/views/query"
)

func TestLongQueries(t *testing.T) {
	views.LowerLimits(t, 100*time.Millisecond, 1<<30)
	n := startSales(t)
	acme, cancel := context.WithCancel(fair.With(t.Context(), "acme"))
	var calls sync.WaitGroup
	defer calls.Wait()
	defer cancel()

	// Some of these find no long slot, and start again.
	for range query.RunningMax {
		calls.Go(func() {
			const sql = `SELECT count(*), sum(value) FROM sales, generate_series(1, 30000)`
			got, err := n.views.SQL(acme, firn.SQLQuery{SQL: sql, Timeout: time.Hour})
			if err != nil || rowsText(got.Rows) != `[[90000,1350045000]]` {
				t.Errorf("got %v, %v", got.Rows, err)
			}
		})
	}
	calls.Wait()

	for range 2 * query.RunningMax {
		calls.Go(func() {
			if _, err := n.views.SQL(acme, firn.SQLQuery{SQL: endless, Timeout: time.Hour}); !errors.Is(err, context.Canceled) {
				t.Errorf("a long query has ended before it was cancelled: %v", err)
			}
		})
	}
	testenv.Await(t, "the long queries of one user fill their slots", func() bool {
		_, err := n.views.SQL(acme, firn.SQLQuery{SQL: endless, Timeout: 200 * time.Millisecond})
		return err != nil && strings.Contains(err.Error(), "long queries at once")
	})
	n.tokenWith("boss")
	db := n.dialWith("acme", "read:sale-")
	calls.Go(func() { // it is queued until the others are cancelled
		_, err := db.SQL(t.Context(), firn.SQLQuery{SQL: `SELECT count(*) FROM sales, generate_series(1, 1000000)`, Timeout: time.Hour})
		if !errors.Is(err, firn.ErrUnauthenticated) {
			t.Errorf("a user whose token was replaced meanwhile gets %v", err)
		}
	})
	testenv.Await(t, "an ordinary query of that user", func() bool {
		_, err := n.views.SQL(acme, firn.SQLQuery{SQL: `SELECT count(*) FROM sales`})
		return err == nil
	})
	testenv.Await(t, "a long query of another user runs until its own limit", func() bool {
		_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: endless, Timeout: 200 * time.Millisecond})
		return errors.Is(err, firn.ErrTimeout) && strings.Contains(err.Error(), "limit of 200ms") && strings.Contains(err.Error(), "firn sql --timeout")
	})

	n.tokenWith("acme", "read:sale-")

	// A purge replaces the file without waiting for their end.
	patience, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	must(n.store.(firn.Eraser).Erase(patience, firn.EraseRequest{Stream: "sale-2", Purge: true}))
}

func TestOperatorLimitsLongQueries(t *testing.T) {
	views.LowerLimits(t, 100*time.Millisecond, 1<<30)
	n := start(t)
	n.close()
	n.config.MaxQueryTime = 300 * time.Millisecond
	n.open()
	isCapped := func(message string) bool {
		return strings.Contains(message, "limit of 300ms") && strings.Contains(message, "--max-query-time")
	}
	db := n.dial()
	testenv.Await(t, "the limit over TCP", func() bool {
		_, err := db.SQL(t.Context(), firn.SQLQuery{SQL: endless, Timeout: time.Hour})
		return errors.Is(err, firn.ErrTimeout) && isCapped(err.Error())
	})
	for timeout, isLong := range map[string]bool{"1h": true, "12s": false} {
		answer := must(http.Post("http://"+n.config.Listen.HTTP+"/v1/sql?timeout="+timeout, firn.JSON, strings.NewReader(`{"sql":"`+endless+`"}`)))
		body := string(must(io.ReadAll(answer.Body)))
		check(answer.Body.Close())
		if isCapped(body) != isLong || !strings.Contains(body, `"final":true`) {
			t.Errorf("timeout=%s: %s", timeout, body)
		}
	}
}
