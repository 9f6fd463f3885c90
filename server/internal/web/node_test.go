//go:build integration

package web_test

import (
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/web"
)

func TestHealthSaysWhyItIsNotReady(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	if a := d.get("/health/ready").wants(t, 200); a.body != "ready\n" {
		t.Errorf("%q", a.body)
	}
	d.node.Close()
	d.get("/health/ready").wants(t, 503, "not ready: this node is starting, stopping")
	d.get("/health/live").wants(t, 200, "live")
}

func TestWarnings(t *testing.T) {
	t.Parallel()
	var back atomic.Int64
	d := doorTo(t, startNode(t, func(_ *server.Config, s *server.Surroundings) {
		s.Now = func() time.Time { return time.Now().Add(-time.Duration(back.Load())) }
	}), web.Options{})
	d.fill("a-1", 1)
	back.Store(int64(time.Hour))
	d.get("/health/ready").wants(t, 200, "ready\n", "\nthe store's time is")
	d.get("/v1/cluster").wants(t, 200, `"the store's time is`)
}

func page(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("../../../docs/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestMetricNamesAreDocumented holds the names that a node serves against the
// list in docs/generated/metrics.md, both ways.
func TestMetricNamesAreDocumented(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.metrics.Appended(1, time.Millisecond, nil)
	d.metrics.Appended(1, time.Millisecond, firn.Errorf(firn.ErrConflict, "no"))
	d.metrics.Refused(firn.ErrForbidden)
	d.metrics.ConstraintRefused("account", "no-overdraft")
	d.get("/streams/nothing").wants(t, 404)
	d.do("BREW", "/pot", "", "").wants(t, 404)
	body := d.get("/metrics").wants(t, 200, `firn_append_seconds_count{result="conflict"} 1`,
		`firn_http_requests_total{method="GET",route="/streams/{name}",status="404"} 1`,
		`firn_http_requests_total{method="other",route="other",status="404"} 1`,
		`firn_http_answer_seconds_count{route="/streams/{name}"} 1`).body
	var served, documented []string
	for _, match := range regexp.MustCompile(`(?m)^# TYPE (firn_\w+)`).FindAllStringSubmatch(body, -1) {
		served = append(served, match[1])
	}
	for _, match := range regexp.MustCompile("(?m)^\\| `(firn_\\w+)").FindAllStringSubmatch(page(t, "generated/metrics.md"), -1) {
		documented = append(documented, match[1])
	}
	slices.Sort(served)
	slices.Sort(documented)
	if !slices.Equal(served, documented) {
		t.Errorf("served:     %s\ndocumented: %s", strings.Join(served, " "), strings.Join(documented, " "))
	}
}

// TestStatusOfEveryKind holds the statuses against the list in docs/errors.md.
func TestStatusOfEveryKind(t *testing.T) {
	t.Parallel()
	text := page(t, "errors.md")
	for _, kind := range firn.Kinds() {
		err := firn.Errorf(kind, "so it is")
		w := httptest.NewRecorder()
		web.Fail(w, err, false)
		a := answer{w.Code, w.Header(), w.Body.String()}
		w = httptest.NewRecorder()
		web.Fail(w, err, true)
		answer{w.Code, w.Header(), w.Body.String()}.wants(t, a.status, `"status":`+strconv.Itoa(a.status)+`,"detail":"so it is","kind":"`+kind.String())
		row := regexp.MustCompile(`(?m)^\| ` + strconv.Itoa(int(kind)) + ` \| .*\| (\d+) \|$`).FindStringSubmatch(text)
		if row == nil || row[1] != strconv.Itoa(a.status) {
			t.Errorf("%v is answered with %d; docs/errors.md has %q", kind, a.status, row)
		}
		a.wants(t, a.status, `{"error":{"kind":"`+kind.String()+`","message":"so it is","retry":"`+err.Retry().String()+`"}}`+"\n")
		if again := a.header.Get("Retry-After") != ""; again != (err.Retry() == firn.RetrySafe) {
			t.Errorf("%v: Retry-After is there: %v", kind, again)
		}
	}
}

// TestWhoCalls: a request needs a token that is known; health and the description are for everybody.
func TestWhoCalls(t *testing.T) {
	t.Parallel()
	const secret, nobody = "0123456789abcdef0123456789abcdef", `{"error":{"kind":"unauthenticated",`
	d := doorTo(t, startNode(t, func(c *server.Config, _ *server.Surroundings) { c.RequireUsers, c.AdminToken = true, secret }), web.Options{})
	for _, path := range []string{"/all", "/streams/a", "/categories/a", "/metrics"} {
		if a := d.get(path).wants(t, 401, nobody, "Authorization: Bearer TOKEN"); a.header.Get("WWW-Authenticate") != "Bearer" {
			t.Errorf("%s is answered with %v", path, a.header)
		}
		d.do("GET", path, "Authorization: Bearer guess", "").wants(t, 401, nobody)
	}
	d.do("POST", "/streams/a?type=T", plainJSON, "{}").wants(t, 401, nobody)
	d.do("POST", "/streams/a?type=T", plainJSON+"Authorization: bearer  "+secret, "{}").wants(t, 201)
	d.do("GET", "/all", "Authorization: Bearer "+secret, "").wants(t, 200, `"stream":"a"`)
	for _, header := range []string{"Basic secret", "Bearer", "Bearer ", "secret"} {
		d.do("GET", "/all", "Authorization: "+header, "").wants(t, 401, "must have the form Bearer TOKEN")
	}
	for _, path := range []string{"/health/live", "/health/ready", "/openapi.json", "/openapi.yaml"} {
		d.get(path).wants(t, 200)
	}
	d.get("/nothing").wants(t, 404)
}
