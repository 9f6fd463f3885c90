//go:build integration

package web_test

import (
	"bufio"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/web"
)

const linesType = "Content-Type: application/x-ndjson\n"

// share sends appends in one request, and returns for each its stream or the kind of its problem.
func (d *door) share(t *testing.T, head string, lines ...string) string {
	t.Helper()
	a := d.do("POST", "/v1/appends", linesType+head, strings.Join(lines, "\n")).wants(t, 200)
	outcomes := make([]string, strings.Count(a.body, "\n"))
	for line := range strings.Lines(a.body) {
		schema := description().Components.Schemas["AppendOutcome"].Value
		if err := schema.VisitJSON(withoutNulls(t, decoded[any](t, answer{status: 200, body: line}), schema)); err != nil {
			t.Errorf("%s: %v", line, err)
		}
		o := decoded[struct {
			Index   int
			Result  *firn.Appended
			Problem *jsonapi.Problem
		}](t, answer{status: 200, body: line})
		if o.Problem != nil {
			outcomes[o.Index] = fmt.Sprint(o.Problem.Status, o.Problem.Kind)
		} else {
			outcomes[o.Index] = o.Result.Writes[0].Stream
		}
	}
	return strings.Join(outcomes, " ")
}

func TestSharedAppendsHaveTheirOwnOutcomes(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("taken", 1)
	const twoStreams = `{"events":[{"stream":"a-2","type":"T"},{"stream":"taken","type":"T","expect":"none"}]}`
	got := d.share(t, "", "\uFEFF"+eventFor("a-1")+"\r", twoStreams, "", `{"events":[`, eventFor("a-1"), eventFor("a-3"), "")
	if want := "a-1 409conflict 400invalid a-1 a-3"; got != want {
		t.Errorf("the outcomes are %q, want %q", got, want)
	}
	d.get("/v1/stream?stream=a-1").wants(t, 200, `"events":2`) // equal lines are no retries of each other
	d.get("/v1/events?category=a&types=T&stream-prefix=a-2").wants(t, 200, `"events":[]`)
}

func TestSharedAppendsAreRefusedAsAWhole(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{MaxRequests: 10})
	line := eventFor("a-1") + "\n"
	d.do("POST", "/v1/appends", linesType, "\n").wants(t, 400, "has no appends")
	d.do("POST", "/v1/appends", plainJSON, line).wants(t, 400, "application/x-ndjson")
	d.do("POST", "/v1/appends", linesType+"Idempotency-Key: k", line).wants(t, 400, "give each event an id")
	d.do("POST", "/v1/appends", linesType, strings.Repeat(line, 1025)).wants(t, 413, "more than 1024 appends")
	d.do("POST", "/v1/appends", linesType, strings.Repeat(line, 11)).wants(t, 503, "limit of 10 concurrent requests")
	d.get("/streams/a-1").wants(t, 404)
	d.do("POST", "/v1/appends", "Content-Type: application/octet-stream", strings.Repeat(line, 10)).wants(t, 200)
}

func TestSharedAppendsNeedTheirOwnRights(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	admin := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	bob := addUser(t, d.store, "bob", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"b-"}})
	if got, want := d.share(t, bob, eventFor("a-1"), eventFor("b-1")), "403forbidden b-1"; got != want {
		t.Errorf("the outcomes are %q, want %q", got, want)
	}
	d.do("POST", "/v1/appends", linesType, eventFor("b-1")).wants(t, 401)
	d.do("POST", "/v1/appends", linesType+admin+"\nSec-Fetch-Site: same-site", eventFor("b-1")).wants(t, 403, "--cors-origin")
}

// arrivals passes on each line of a response when it is flushed.
type arrivals struct {
	*httptest.ResponseRecorder
	lines chan string
}

func (a arrivals) Flush() {
	for lines := bufio.NewScanner(a.Body); lines.Scan(); {
		a.lines <- lines.Text()
	}
}

// An append waits for distant followers, and the refusal of an invalid one does not.
func TestSlowSharedAppendHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	for _, throughFollower := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := startCluster(t, nil)
			leader, follower, other := c.roles()
			asked := leader
			if throughFollower {
				asked = follower
			}
			d := c.client(asked, nil, 0)
			if got := d.share(t, "", eventFor("a-1"), eventFor("a-2")); got != "a-1 a-2" {
				t.Fatalf("the outcomes are %q", got)
			}
			c.network.Delay(leader, follower, 30*time.Millisecond)
			c.network.Delay(leader, other, 30*time.Millisecond)
			r := httptest.NewRequest(http.MethodPost, "/v1/appends", strings.NewReader(eventFor("a-3")+"\n{}"))
			r.Header.Set("Content-Type", "application/x-ndjson")
			w := arrivals{httptest.NewRecorder(), make(chan string, 2)}
			go func() {
				d.handler.ServeHTTP(w, r)
				w.Flush()
			}()
			first, between := <-w.lines, time.Now()
			second := <-w.lines
			if !strings.HasPrefix(first, `{"index":1,"problem"`) || !strings.HasPrefix(second, `{"index":0,"result"`) {
				t.Errorf("the lines are\n%s\n%s", first, second)
			}
			if time.Since(between) == 0 { // in virtual time
				t.Error("the refusal has waited for the append")
			}
		})
	}
}

func TestFloodOfSharedAppendsKeepsNoOtherUserOut(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{MaxRequests: 20_000})
	addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	flooder := addUser(t, d.store, "a", firn.UserChange{Role: firn.RoleWrite})
	other := addUser(t, d.store, "b", firn.UserChange{Role: firn.RoleWrite})
	freeParsed := d.Occupy(t.Context(), "a", 19_999)
	d.do("POST", "/v1/appends", linesType+flooder, eventFor("a-1")+"\n"+eventFor("a-2")).wants(t, 503, "concurrent requests")
	d.do("POST", "/v1/appends?timeout=20ms", linesType+flooder, eventFor("a-1")).wants(t, 200, `"problem"`)
	if got := d.share(t, other, eventFor("b-1"), eventFor("b-2")); got != "b-1 b-2" {
		t.Errorf("the other user's outcomes are %q", got)
	}
	freeParsed()
	d.do("GET", "/streams/a-1", other, "").wants(t, 404)
	if got := d.share(t, flooder, eventFor("a-1")); got != "a-1" {
		t.Errorf("after the flood, the outcome is %q", got)
	}
}
