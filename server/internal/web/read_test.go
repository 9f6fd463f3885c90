//go:build integration

package web_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

// positions are the events of an answer.
func positions(body string) string {
	var all []string
	for line := range strings.Lines(body) {
		if _, rest, ok := strings.Cut(line, `"position":`); ok {
			n, _, _ := strings.Cut(rest, ",")
			all = append(all, n)
		}
	}
	return strings.Join(all, " ")
}

func TestReadParameters(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 4)
	d.fill("b-1", 2)
	if _, err := d.store.Change(t.Context(), "b-1", firn.Any, firn.Limits{MaxCount: 5}); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{
		"/streams/a-1":                           "1 2 3 4",
		"/streams/a-1?from=2":                    "3 4",
		"/streams/a-1?from=@2&limit=2":           "2 3",
		"/streams/a-1?at=1":                      "1 2",
		"/streams/a-1?at=@3&backwards":           "3 2 1",
		"/streams/a-1?backwards=false":           "1 2 3 4",
		"/streams/a-1?types=A":                   "1 3",
		"/streams/a-1?types=A,B&limit=1":         "1",
		"/streams/a-1?types=%22A%22,C":           "1 3",
		"/streams/a-1?types=%22A,B%22":           "", // one type, with a comma in its name
		"/streams/a-1?types=C,%0A%20A":           "1 3",
		"/streams/a-1?types=A&types=B&limit=0":   "1 2 3 4",
		"/streams/a-1?type-prefix=B&raw":         "2 4",
		"/all?type-prefix=B&type-prefix=C,":      "2 4 6",
		"/all?stream-prefix=b&stream-prefix=c":   "5 6",
		"/streams/a-1?local=true":                "1 2 3 4",
		"/streams/a-1?wait-for=4&timeout=1m":     "1 2 3 4",
		"/all":                                   "1 2 3 4 5 6",
		"/all?from=4&backwards=1":                "4 3 2 1",
		"/all?system":                            "1 2 3 4 5 6 7",
		"/all?at=start":                          "",
		"/categories/b":                          "5 6",
		"/categories/b?from=6":                   "6",
		"/categories/nothing":                    "",
		"/streams/a-1?from=end":                  "",
		"/streams/a-1?from=2&backwards&limit=1":  "3",
		"/streams/%24%24b-1?timeout=30s&raw=1":   "7",
		"/all?type-prefix=A&types=B&from=1&at=3": "1 2 3",
	} {
		a := d.get(path).wants(t, 200)
		if got := positions(a.body); got != want {
			t.Errorf("%s: positions %s, want %s", path, got, want)
		}
		if a.header.Get("Content-Type") != "application/x-ndjson" || a.header.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%s: %v", path, a.header)
		}
	}
	for path, words := range map[string]string{
		"/streams/a-1?from=soon":       `from \"soon\" is not a valid point in time`,
		"/streams/a-1?at=2100-01-01":   "in the future",
		"/all?at=@0":                   "positions begin at 1",
		"/streams/a-1?limit=-1":        "limit=-1 is not a non-negative integer",
		"/streams/a-1?limit=1&limit=2": "appears 2 times",
		"/streams/a-1?backwards=yes":   "neither true nor false",
		"/streams/a-1?types=A,":        "an empty value",
		"/streams/a-1?type=A":          `unknown parameter \"type\"; valid parameters are accept-missed, at, backwards`,
		"/categories/a-b":              "contains '-'",
		"/all?wait-for=x":              "wait-for=x",
		"/all?history=7":               "history: ",
		"/streams/a-1?stream-prefix=a": "prefixes can only be used when reading",
		"/all?type-prefix=":            "an empty prefix",
		"/all?at=":                     "the parameter at is empty",
		"/all?history=":                "the parameter history is empty",
		"/all?from=1;limit=1":          "cannot parse",
	} {
		d.get(path).wants(t, 400, words)
	}
	d.get("/streams/a-1?at=2000-01-01").wants(t, 404, `"kind":"before-store"`)
	d.get("/streams/c-1").wants(t, 404, `"kind":"not-found"`)
}

// TestReadFromBeyondTheEnd: whoever polls with a checkpoint that the store does not
// reach is told so, and whoever waits for the next event is not.
func TestReadFromBeyondTheEnd(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 2)
	d.fill("b-1", 1)
	for _, path := range []string{"/all?from=5", "/all?from=5&types=A&limit=1", "/categories/a?from=5", "/categories/none?from=5", "/streams/a-1?from=@5"} {
		d.get(path).wants(t, 409, `"kind":"other-history"`, "position 5,", "position 3;")
	}
	d.get("/streams/a-1?from=3").wants(t, 409, `"kind":"other-history"`, "revision 3 ", "revision 1;")
	d.do("HEAD", "/all?from=5", "", "").wants(t, 409)
	for _, path := range []string{
		"/all?from=4", "/categories/a?from=4", "/streams/a-1?from=@4", "/streams/a-1?from=2", // next
		"/all?from=5&at=3", "/all?from=5&local", "/all?from=5&wait-for=1", "/streams/a-1?from=9&local", "/all?from=end",
	} {
		if a := d.get(path).wants(t, 200); a.body != "" {
			t.Errorf("%s: %s", path, a.body)
		}
	}
	if a := d.get("/all?from=9&backwards").wants(t, 200); positions(a.body) != "3 2 1" {
		t.Errorf("backwards: %s", a.body)
	}
}

func TestTags(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 3)
	a := d.get("/streams/a-1").wants(t, 200)
	if a.header.Get("ETag") != `"2"` || a.header.Get("Cache-Control") != "no-cache" || a.header.Get("Firn-Position") != "" {
		t.Errorf("%v", a.header)
	}
	for head, status := range map[string]int{
		`If-None-Match: "2"`: 304, `If-None-Match: W/"2"`: 304, `If-None-Match: "7", "2"`: 304, `If-None-Match: *`: 304,
		`If-None-Match: "1"`: 200, `If-None-Match: 2`: 200,
	} {
		if a := d.do("GET", "/streams/a-1", head, ""); a.status != status || status == 304 && a.body != "" {
			t.Errorf("%s: %d %s", head, a.status, a.body)
		}
	}
	a = d.get("/streams/a-1?at=1").wants(t, 200)
	if a.header.Get("ETag") != `"1"` || a.header.Get("Firn-Position") != "2" || a.header.Get("Firn-Open") != "false" {
		t.Errorf("%v", a.header)
	}
	a = d.get("/all?at=2").wants(t, 200)
	if a.header.Get("Firn-Position") != "2" || a.header.Get("ETag") != "" || a.header.Get("Cache-Control") != "no-store" {
		t.Errorf("%v", a.header)
	}
	a = d.do("HEAD", "/streams/a-1", "", "").wants(t, 200)
	if a.header.Get("ETag") != `"2"` || a.body != "" || a.header.Get("Content-Type") != "application/x-ndjson" {
		t.Errorf("%v %s", a.header, a.body)
	}
	d.do("HEAD", "/streams/b-1", "", "").wants(t, 404)
	if _, err := d.store.Change(t.Context(), "a-1", firn.Any, firn.Delete{}); err != nil {
		t.Fatal(err)
	}
	if a := d.do("GET", "/streams/a-1", `If-None-Match: "2"`, "").wants(t, 404, `"kind":"deleted"`); a.header.Get("ETag") != "" {
		t.Errorf("%v", a.header)
	}
	d.do("HEAD", "/streams/a-1", "", "").wants(t, 404)
}

func TestForms(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 2)
	const lines, list = "application/x-ndjson", "application/json"
	for accept, want := range map[string]string{
		"*/*": lines, "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8": lines,
		"application/*": lines, "application/json": list, "application/json, */*;q=0.5": list,
		"application/json, text/plain, */*": list, "text/event-stream;q=0.1, */*": lines, "application/json;q=0.5, application/x-ndjson;q=0.4": list,
		"application/json, application/x-ndjson": lines, "application/x-ndjson;q=0, */*": list,
	} {
		a := d.do("GET", "/streams/a-1", "Accept: "+accept, "").wants(t, 200)
		if a.header.Get("Content-Type") != want || a.header.Get("Vary") != "Accept" {
			t.Errorf("%s: %v", accept, a.header)
		}
		if isList := strings.HasPrefix(a.body, "[{") && strings.HasSuffix(a.body, "}]\n"); isList != (want == list) {
			t.Errorf("%s: %s", accept, a.body)
		}
	}
	if a := d.do("GET", "/all?from=end", "Accept: application/json", ""); a.body != "[]\n" {
		t.Errorf("an empty list is %q", a.body)
	}
	d.do("GET", "/all", "Accept: image/png", "").wants(t, 406, "set Accept to application/x-ndjson or application/json or text/event-stream")
	d.do("GET", "/all", "Accept: application/x-ndjson;q=0", "").wants(t, 406)
}

func TestOtherPathsAndMethods(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.get("/").wants(t, 404, "there is no route /", "/openapi.json")
	d.get("/streams/").wants(t, 404)
	for path, allowed := range map[string]string{"/streams/a": "GET, HEAD, POST", "/all": "GET, HEAD, POST", "/metrics": "GET, HEAD"} {
		for _, method := range []string{"PUT", "DELETE", "OPTIONS", "PATCH"} {
			a := d.do(method, path, "Origin: http://elsewhere", "").wants(t, 405, method+" is not allowed on "+path, allowed)
			if a.header.Get("Allow") != allowed || a.header.Get("Access-Control-Allow-Origin") != "" {
				t.Errorf("%v", a.header)
			}
		}
	}
}

// TestAnErrorInTheMiddle has a status as long as nothing has left, and cuts the
// answer off afterwards.
func TestAnErrorInTheMiddle(t *testing.T) {
	t.Parallel()
	damaged := firn.Errorf(firn.ErrDamaged, "layer 7 is corrupt")
	e := &firn.Event{Stream: "a-1", Position: 1, Type: "T", ContentType: firn.JSON, Data: []byte(`"` + strings.Repeat("x", 1000) + `"`)}
	early := httptest.NewRecorder()
	web.BreakRead(early, "*/*", e, 3, damaged)
	answer{status: early.Code, body: early.Body.String()}.wants(t, 500, `{"error":{"kind":"damaged"`)
	for accept, last := range map[string]string{"*/*": `{"error":{"kind":"damaged","message":"layer 7 is corrupt","retry":"no"}}` + "\n", "application/json": `"metadata":null}`} {
		w := httptest.NewRecorder()
		aborted := func() (aborted any) {
			defer func() { aborted = recover() }()
			web.BreakRead(w, accept, e, 100, damaged)
			return nil
		}()
		if aborted != http.ErrAbortHandler || !strings.HasSuffix(w.Body.String(), last) {
			t.Errorf("%s: the answer ends with %.200q (aborted: %v)", accept, w.Body.String()[w.Body.Len()-200:], aborted)
		}
	}
}

func TestReadThatIsNotAnsweredInTime(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.get("/all?wait-for=9&timeout=10ms").wants(t, 503, `"kind":"timeout"`, "the request timed out after 10ms")
}

// TestTagChangesWithTheBody: whoever has an old body never hears that it is the
// newest, and what is sent back as If-Match is still understood.
func TestTagChangesWithTheBody(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 4)
	change := func(life firn.Life) func() {
		return func() {
			if _, err := d.store.Change(t.Context(), "a-1", firn.Any, life); err != nil {
				t.Fatal(err)
			}
		}
	}
	const array = "Accept: application/json\n"
	tags := map[string]string{} // → the body that it stands for
	for _, step := range []struct {
		name   string
		do     func()
		accept string
	}{
		{"plain", func() {}, ""},
		{"an array", func() {}, array},
		{"truncated", change(firn.Truncate{Before: 1}), ""},
		{"limited", change(firn.Limits{MaxCount: 2}), ""},
		{"upcast", func() { d.send("PUT /v1/definitions/upcasters/shape", source(upcasterSource)).wants(t, 200) }, ""},
		{"upcast, an array", func() {}, array},
		{"expired", change(firn.Limits{MaxAge: time.Microsecond}), ""},
	} {
		step.do()
		a := d.do("GET", "/streams/a-1", step.accept, "").wants(t, 200)
		tag := a.header.Get("ETag")
		if before, known := tags[tag]; known {
			t.Errorf("%s: the tag %s stands for\n%s\nand for\n%s", step.name, tag, before, a.body)
		}
		if step.name == "plain" && tag != `"3"` {
			t.Errorf("a stream that was never changed has the tag %s", tag)
		}
		for old := range tags {
			d.do("GET", "/streams/a-1", step.accept+"If-None-Match: "+old, "").wants(t, 200)
		}
		d.do("GET", "/streams/a-1", step.accept+"If-None-Match: "+tag, "").wants(t, 304)
		tags[tag] = a.body
	}
	for tag := range tags {
		d.do("POST", "/streams/a-1?type=T", "Content-Type: application/json\nIf-Match: "+strings.Replace(tag, `"3`, `"2`, 1), "1").wants(t, 409, `"expected":2`)
	}
	d.do("POST", "/streams/a-1?type=T", "Content-Type: application/json\nIf-Match: \"3\"", "1").wants(t, 201)
}

func TestMarkInHeaders(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	large := `"` + strings.Repeat("x", 40<<10) + `"` // so that the headers leave with the first event
	for _, tag := range []string{"x", "x", "x", "y"} {
		d.do("POST", "/streams/a-1?type=T&tag="+tag, plainJSON, large).wants(t, 201)
	}
	for request, after := range map[string]string{
		"GET /all?tag=x": "4", "HEAD /all?tag=x": "4", "GET /all?tag=none": "4", "GET /all?types=T": "4", "GET /streams/a-1?tag=x": "4",
		"GET /all?tag=x&limit=2": "2", "GET /all?tag=x&limit=9": "4", "GET /all?tag=x&limit=1&backwards": "4", "GET /all?tag=y&at=@3": "3",
		"GET /v1/events?tag=x&limit=2": "2", "GET /v1/events?tag=x&limit=3": "4",
	} {
		h := d.send(request, "").wants(t, 200).header
		if h.Get("Firn-After") != after || h.Get("Firn-History") == "" {
			t.Errorf("%s: got %v, want the position %s and a history", request, h, after)
		}
	}
}
