//go:build integration

package web_test

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/web"
	"github.com/firndb/firn/server/servertest"
)

// defineView returns once the view answers queries.
func (d *door) defineView(name, body string) {
	d.t.Helper()
	if a := d.send("PUT /v1/definitions/views/"+name, body); a.status != http.StatusOK {
		d.t.Fatal(a.body)
	}
	testenv.Await(d.t, "the view answers", func() bool {
		return d.send("POST /v1/sql", `{"sql":"SELECT * FROM `+name+`"}`).status == http.StatusOK
	})
}

func TestWholeDecimalArguments(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.send("POST /v1/sql", `{"sql":"SELECT 7 / ?1, 7 / ?2, 7 / ?3, ?2 || '', ?4 + 1 LIMIT ?2","args":[2, 2e0, 2.0, 9007199254740993e0]}`).
		wants(t, 200, `"rows":[[3,3.5,3.5,"2",9007199254740994]]`)
}

func TestWatchSQL(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{Heartbeat: 20 * time.Millisecond})
	server := httptest.NewServer(d.handler)
	t.Cleanup(server.Close)
	d.fill("a-1", 2)
	d.defineView("counts", source(`{view: counts, category: a, on: {"*": .n += 1}, columns: {n: integer}}`))

	byGet := follow(t, server.URL+"/v1/sql/watch?"+url.Values{"sql": {"SELECT n FROM counts WHERE _key = :key"}, "args": {`{"key": "a-1"}`}}.Encode(), "")
	ctx, cancel := context.WithTimeout(t.Context(), soon)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, "POST", server.URL+"/v1/sql/watch", strings.NewReader(`{"sql":"SELECT n FROM counts WHERE n > ?","args":[1]}`))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	posted, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer posted.Body.Close()
	both := []*followed{byGet, {t: t, answer: posted, lines: bufio.NewScanner(posted.Body)}}
	want := func(name, data string) {
		t.Helper()
		for _, f := range both {
			if m := f.next(); m.name != name || !strings.Contains(m.data, data) {
				t.Fatalf("got %+v, want %s %s", m, name, data)
			}
		}
	}
	want("", `"rows":[[2]]`)
	for byGet.lines.Scan() && byGet.lines.Text() != ":" { // a keep-alive
	}
	d.send("POST /v1/append", eventFor("a-1")).wants(t, 200)
	want("", `"rows":[[3]]`)
	d.send("DELETE /v1/definitions/views/counts", "").wants(t, 200)
	want("failure", `"kind":"not-found"`)

	d.get("/v1/sql/watch").wants(t, 400, "the parameter sql is missing")
	d.get("/v1/sql/watch?sql=SELEC").wants(t, 400, "syntax")
	d.get("/v1/sql/watch?sql=SELECT+1&args=[1").wants(t, 400, "args is [1")
	d.send("POST /v1/sql/watch", `{"sql":"SELECT 1","at":1}`).wants(t, 400)
	d.send("POST /v1/sql/watch", "").wants(t, 400, "no body")
	d.do("POST", "/v1/sql/watch", "Content-Type: text/plain", "SELECT 1").wants(t, 415)
}

func TestLargeSQLAnswersShareTheBudget(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{MaxBytesInFlight: 200 << 10})
	const large = `{"sql":"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 50000) SELECT i FROM n"}`
	d.send("POST /v1/sql", large).wants(t, 503, "responses waiting for clients")
	d.send("POST /v1/sql", `{"sql":"SELECT 1"}`).wants(t, 200)
}

func TestSQLOnFollowers(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testSQLOnFollowers)
}

func testSQLOnFollowers(t *testing.T) {
	cluster := servertest.Start(t, 3)
	to := func(i int) *door {
		node := &url.URL{Scheme: "http", Host: cluster.HTTP(i)}
		return &door{t: t, handler: &httputil.ReverseProxy{
			Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(node) },
			Transport: servertest.HTTPClient(t).Transport,
		}}
	}
	for i := range 3 {
		d := to(i)
		d.defineView("counts", source(`{view: counts, category: a, on: {"*": .n += 1}, columns: {n: integer}}`))
		d.send("POST /v1/views/counts/rebuild", "").wants(t, 200)
		to((i+1)%3).send("POST /v1/append", eventFor("a-1")).wants(t, 200)
		d.send("POST /v1/sql", `{"sql":"SELECT n FROM counts"}`).wants(t, 200, fmt.Sprintf(`"rows":[[%d]]`, i+1))
	}
}
