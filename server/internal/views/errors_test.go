//go:build integration

package views_test

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views"
)

func TestTimeLimitIsFinal(t *testing.T) {
	views.LowerLimits(t, 500*time.Millisecond, 1<<30)
	n := start(t)
	testenv.Await(n.t, "a first answer", func() bool {
		_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: `SELECT 1`})
		return err == nil
	})

	var calls sync.WaitGroup // each lasts until the limit
	defer calls.Wait()
	db := n.dial()
	calls.Go(func() {
		_, err := db.SQL(t.Context(), firn.SQLQuery{SQL: endless})
		if e, ok := errors.AsType[*firn.Error](err); !ok || e.Kind != firn.ErrTimeout || !e.Final || e.Retry() != firn.RetryNo {
			t.Errorf("over TCP: got %#v, want a final timeout", err)
		}
	})

	wantBody := func(answer *http.Response, status int, retryAfter, part string) {
		t.Helper()
		defer answer.Body.Close()
		body := string(must(io.ReadAll(answer.Body)))
		hasFields := strings.Contains(body, `"kind":"timeout"`) && strings.Contains(body, part)
		if answer.StatusCode != status || answer.Header.Get("Retry-After") != retryAfter || !hasFields {
			t.Errorf("%s: got %d %v %s, want %d with %s", answer.Request.URL, answer.StatusCode, answer.Header, body, status, part)
		}
	}
	const final, request = `"retry":"no","final":true`, `{"sql":"` + endless + `"}`
	route := "http://" + n.config.Listen.HTTP + "/v1/sql"
	calls.Go(func() { wantBody(must(http.Post(route, firn.JSON, strings.NewReader(request))), 503, "", final) })
	wantBody(must(http.Post(route+"?timeout=1ms", firn.JSON, strings.NewReader(request))), 503, "1", `"retry":"safe"}`)

	const slowAfterAppend = `SELECT count(*) FROM events CROSS JOIN generate_series(1, 1e15) WHERE stream = 'sale-1'`
	var watch *http.Response
	testenv.Await(n.t, "a watch", func() bool { // a slow machine may meet the lowered time limit
		watch = must(http.Get(route + "/watch?sql=" + url.QueryEscape(slowAfterAppend)))
		if watch.StatusCode != http.StatusOK {
			watch.Body.Close()
		}
		return watch.StatusCode == http.StatusOK
	})
	n.append("sale-1", `Sold {}`)
	wantBody(watch, 200, "", final)
}
