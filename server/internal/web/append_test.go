//go:build integration

package web_test

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/web"
)

const (
	structured = "Content-Type: application/cloudevents+json\n"
	batched    = "Content-Type: application/cloudevents-batch+json; charset=utf-8\n"
	plainJSON  = "Content-Type: application/json\n"
	binary     = "ce-specversion: 1.0\nce-type: OrderPaid\nce-source: shop\nce-id: "

	someID = "59286830-a0cd-5966-9801-a6ce7ecf77f3"
	placed = `{"specversion":"1.0","id":"` + someID + `","source":"shop","type":"OrderPlaced","data":{"total": 100.10}}`
)

// failing reads nothing but an error.

func TestAppendInEveryMode(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	a := d.do("POST", "/streams/order-42", structured+"If-None-Match: *", placed).wants(t, 201)
	want := regexp.MustCompile(`^\{"stream":"order-42","first_revision":0,"last_revision":0,"first_position":1,"last_position":1,"time":"[^"]+","ids":\["` + someID + `"\],"repeated":false\}\n$`)
	if !want.MatchString(a.body) || a.header.Get("ETag") != `"0"` || a.header.Get("Location") != "/streams/order-42?from=0&limit=1" {
		t.Errorf("%s\n%v", a.body, a.header)
	}
	again := d.do("POST", "/streams/order-42", structured+"If-None-Match: *", placed).wants(t, 200, `"first_position":1`, `"repeated":true`)
	if again.header.Get("ETag") != `"0"` {
		t.Errorf("ETag %s", again.header.Get("ETag"))
	}
	batch := strings.ReplaceAll("["+placed+",\n"+placed+"]", someID, "A-%d")
	a = d.do("POST", "/streams/order-42", batched+`If-Match: "0"`, fmt.Sprintf(batch, 1, 2)).wants(t, 201, `"first_revision":1,"last_revision":2`)
	if a.header.Get("Location") != "/streams/order-42?from=1&limit=2" {
		t.Errorf("Location %s", a.header.Get("Location"))
	}
	d.do("POST", "/streams/order-42", "Content-Type: text/plain\nIf-Match: *\n"+binary+"x%20%e2%98%83\nce-time: 2026-03-01T00:00:00Z\nce-subject: order-42\nce-sampled: 1", "5 €").
		wants(t, 201, `"first_revision":3`)
	d.do("POST", "/streams/order-42?type=OrderShipped&schema=2&metadata=%7B%22by%22:1%7D&correlation=c&causation=d&id="+strings.ToUpper(someID[:35])+"4", plainJSON, ` { "n" : 1e2 } `).
		wants(t, 201, `"first_revision":4`, someID[:35]+"4")
	d.do("POST", "/streams/order-42?type=OrderClosed&timeout=1m", plainJSON, "null").wants(t, 201, `"first_revision":5`)
	read := d.get(a.header.Get("Location")).wants(t, 200)
	if n := strings.Count(read.body, "\n"); n != 2 {
		t.Errorf("where the batch is said to be there are %d events: %s", n, read.body)
	}
	d.get("/streams/order-42").wants(t, 200,
		`"type":"OrderPlaced","schema":0,"time":`, `"data":{"total":100.10},"metadata":{"cloudevents":{"source":"shop"}}}`,
		`"metadata":{"cloudevents":{"source":"shop","id":"A-1"}}}`,
		`"data_base64":"NSDigqw=","metadata":{"cloudevents":{"source":"shop","id":"x ☃","sampled":"1"}},"content_type":"text/plain","occurred":"2026-03-01T00:00:00.000000Z"}`,
		`"schema":2,`, `"data":{"n":1e2},"metadata":{"by":1},"correlation_id":"c","causation_id":"d"}`,
		`"type":"OrderClosed","schema":0,`, `"data":null,"metadata":null}`)
}

func TestAppendWithoutData(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.do("POST", "/streams/loan-1?type=Returned", plainJSON, "").wants(t, 201)
	d.get("/streams/loan-1").wants(t, 200, `"type":"Returned"`, `"data":null,"metadata":null}`)
}

// TestNames holds that any name can be written in a path.
func TestNames(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	for encoded, name := range map[string]string{"a%2Fb-1": "a/b-1", "a%20b-1": "a b-1", "%E2%98%83-1": "☃-1", "a+b": "a+b", "%2E%2E": "..", "a%25": "a%", "a&b=c:d@e": "a&b=c:d@e"} {
		a := d.do("POST", "/streams/"+encoded+"?type=T", plainJSON, "1").wants(t, 201, `{"stream":"`+name+`"`)
		d.get(a.header.Get("Location")).wants(t, 200, `{"stream":"`+name+`"`)
	}
	d.get("/streams/a/b-1").wants(t, 404, "a slash within a name as %2F")
	d.get("/categories/a%2Fb").wants(t, 200, `"stream":"a/b-1"`)
	d.do("POST", "/streams/%00?type=T", plainJSON, "1").wants(t, 400, "control character")
	d.do("POST", "/streams/%FF?type=T", plainJSON, "1").wants(t, 400, "not UTF-8")
	d.do("POST", "/streams/$own?type=T", plainJSON, "1").wants(t, 400, "belongs to the system")
	d.do("POST", "/streams/"+strings.Repeat("a", 513)+"?type=T", plainJSON, "1").wants(t, 400, "has 513 bytes")
}

func TestUnmetExpectations(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 3)
	post := func(path, head string) answer { return d.do("POST", path+"?type=T", plainJSON+head, "1") }
	post("/streams/a-1", `If-Match: "7"`).wants(t, 409, `"kind":"conflict"`, `"stream":"a-1","expected":7,"actual":2}}`)
	post("/streams/a-1", `If-None-Match: *`).wants(t, 409, `"expected":"none","actual":2}}`)
	post("/streams/b-1", `If-Match: *`).wants(t, 409, `"expected":"exists","actual":"none"}}`)
	for head, words := range map[string]string{
		`If-Match: 7`:                         `(If-Match: \"7\")`,
		`If-Match: W/"7"`:                     `use the stream's last revision`,
		`If-Match: "7", "8"`:                  `use the stream's last revision`,
		"If-Match: \"7\"\nIf-Match: \"8\"":    "several expectations",
		"If-Match: \"7\"\nIf-None-Match: *":   "several expectations",
		`If-None-Match: "7"`:                  "use * to require",
		`If-Match: "18446744073709551616"`:    "use the stream's last revision",
		`If-Match: "-1"`:                      "use the stream's last revision",
		"If-Match: \"7\"\nIf-None-Match: \"7": "several",
	} {
		post("/streams/a-1", head).wants(t, 400, words)
	}
	if _, err := d.store.Change(t.Context(), "a-1", firn.Any, firn.Tombstone{}); err != nil {
		t.Fatal(err)
	}
	post("/streams/a-1", "").wants(t, 410, `"kind":"tombstoned"`)
	d.do("POST", "/streams/c-1?type=T&id="+someID, plainJSON, "1").wants(t, 201)
	d.do("POST", "/streams/c-1?type=T&id="+someID, plainJSON, "2").wants(t, 409, `"kind":"id-reused"`, someID)
}

func TestBadAppends(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{BodyBytes: 2000, EventBytes: 100, AppendEvents: 3})
	long := strings.Repeat("x", 90)
	for _, test := range []struct {
		query, head, body string
		status            int
		words             string
	}{
		{"", structured, `{"specversion":"1.0",`, 400, "not JSON: it ends too early, after 21 bytes"},
		{"", structured, `{"specversion":"1.0" "id":1}`, 400, "not JSON at byte 22"},
		{"", structured, `[` + placed + `]`, 400, "not a JSON object"},
		{"", structured, ``, 400, "it ends too early, after 0 bytes"},
		{"", structured, strings.Replace(placed, `"type"`, `"typ"`, 1), 400, "the attribute type is missing"},
		{"", structured, strings.Replace(placed, `"1.0"`, `"0.3"`, 1), 400, `specversion \"0.3\" is not supported`},
		{"", structured, placed[:len(placed)-1] + `,"Trace ID":"x"}`, 400, `\"Trace ID\" is not a valid attribute name`},
		{"", structured, placed[:len(placed)-1] + `,"nested":{"a":1}}`, 400, `nested is {\"a\":1}; an attribute must be a string`},
		{"", structured, placed[:len(placed)-1] + `,"n":1.5}`, 400, `n is 1.5; an attribute must be`},
		{"", structured, placed[:len(placed)-1] + `,"n":2147483648}`, 400, `n is 2147483648; an attribute must be`},
		{"", "Content-Type: text/plain\nce-trace_id: x\n" + binary + "1", "x", 400, "is not a valid attribute name"},
		{"", structured, placed[:len(placed)-1] + `,"subject":"order-43"}`, 400, `the subject \"order-43\" does not match the target stream \"order-42\"`},
		{"", structured, placed[:len(placed)-1] + `,"x":"` + strings.Repeat(long, 30) + `"}`, 413, "exceeds 2000 bytes"},
		{"", structured, placed[:len(placed)-1] + `,"subject":""}`, 400, "subject is empty"},
		{"", structured, placed[:len(placed)-1] + `,"dataschema":""}`, 400, "dataschema is empty"},
		{"", structured, placed[:len(placed)-1] + `,"dataschema":5}`, 400, "dataschema is 5"},
		{"", structured, placed[:len(placed)-1] + `,"datacontenttype":""}`, 400, "datacontenttype is empty"},
		{"", structured, placed[:len(placed)-1] + `,"datacontenttype":"xyz"}`, 400, "it must be a media type"},
		{"", "Content-Type: xyz\n" + binary + "1", "x", 400, "it must be a media type"},
		{"", "Content-Type: text/plain\nce-subject: \"\"\n" + binary + "1", "x", 400, "ce-subject is empty"},
		{"", batched, placed, 400, "the batch: not a JSON list"},
		{"", batched + "If-Match: *", `[]`, 400, "the batch has no events"},
		{"", batched, `[` + placed + `,{}]`, 400, "event 2 of the batch: specversion"},
		{"", batched, `[1,2,3,4]`, 413, "the batch has more than 3 events"},
		{"", batched, `[` + placed + `,` + placed + `]`, 400, `two events`},
		{"", "Content-Type: text/plain\nce-id: 1", "x", 400, "specversion"},
		{"", "Content-Type: application/json\n" + binary + "1", "{", 400, "invalid body: not JSON: it ends too early"},
		{"", "Content-Type: text/plain\n" + binary + "1%f", "x", 400, "percent-encoded"},
		{"", "Content-Type: text/plain\n" + binary + "1%ff", "x", 400, "percent-encoded"},
		{"", "Content-Type: text/plain\n" + binary + "1\nce-data: 1", "x", 400, "the data as the body"},
		{"", "Content-Type: text/plain\n" + binary + "1\nce-time: noon", "x", 400, "ce-time is"},
		{"", "Content-Type: text/plain\n" + binary + "1", long + long, 413, "exceeds 100 bytes"},
		{"", plainJSON, `1`, 400, "the event type is required; pass it in the query"},
		{"?type=T", plainJSON, `{"a":1,}`, 400, "invalid body: not JSON at byte 8"},
		{"?type=T", plainJSON, "\"\xff\"", 400, "invalid body: not UTF-8 at byte 1"},
		{"?type=T&type=U", plainJSON, `1`, 400, "the parameter type appears 2 times"},
		{"?type=T&id=7", plainJSON, `1`, 400, "id: "},
		{"?type=T&id=", plainJSON, `1`, 400, "the parameter id is empty"},
		{"?type=T&id=00000000-0000-0000-0000-000000000000", plainJSON, `1`, 400, "the zero UUID"},
		{"?type=T&correlation=", plainJSON, `1`, 400, "the parameter correlation is empty"},
		{"?type=T", plainJSON + `Idempotency-Key: ""`, `1`, 400, "the Idempotency-Key header is empty"},
		{"", structured, placed[:len(placed)-1] + `,"note":"a\nb"}`, 400, "note has the character U+000A"},
		{"", structured, placed[:len(placed)-1] + `,"correlationid":"a\u0085"}`, 400, "correlationid has the character U+0085"},
		{"", "Content-Type: text/plain\n" + binary + "1%00", "x", 400, "has the character U+0000"},
		{"?type=T&schema=-1", plainJSON, `1`, 400, "schema=-1 is not a number from 0"},
		{"?type=T&metadata=x", plainJSON, `1`, 400, "metadata: not JSON at byte 1"},
		{"?type=T&typo=x", plainJSON, `1`, 400, `unknown parameter \"typo\"; valid parameters are after, causation, correlation, history, id, metadata, schema, tag, timeout, type`},
		{"?type=T", structured, placed, 400, `unknown parameter \"type\"; valid parameters are after, history, timeout, unless`},
		{"?type=T&timeout=1h", plainJSON, `1`, 400, "at most 5m"},
		{"?type=%zz", plainJSON, `1`, 400, "cannot parse"},
		{"?type=" + strings.Repeat(long, 3), plainJSON, `1`, 413, "the type has 270 bytes"},
		{"?type=T", "Content-Type: application/x-www-form-urlencoded", `1`, 415, "application/cloudevents+json"},
		{"?type=T", "Content-Type: text/plain", `1`, 415, "application/json with ?type=T"},
		{"?type=T", "", `1`, 415, "(none)"},
		{"?type=T", "", "", 415, "(none)"},
		{"", "Content-Type: application/cloudevents+avro", `1`, 415, "cloudevents+avro"},
		{"?type=T", plainJSON + "Content-Encoding: gzip", `1`, 415, "gzip"},
	} {
		a := d.do("POST", "/streams/order-42"+test.query, test.head, test.body).wants(t, test.status, `{"error":{"kind":"`, test.words)
		if test.status == 415 && !strings.Contains(test.head, "Encoding") && a.header.Get("Accept-Post") == "" {
			t.Errorf("%s: the answer does not list what is taken", test.head)
		}
	}
	d.get("/streams/order-42").wants(t, 404)
}

func TestAppendThatIsNotAnsweredInTime(t *testing.T) {
	t.Parallel()
	var disk sync.Mutex
	d := doorTo(t, startNode(t, func(_ *server.Config, s *server.Surroundings) {
		s.BeforeApply = func() {
			disk.Lock()
			defer disk.Unlock()
		}
	}), web.Options{})
	disk.Lock()
	defer disk.Unlock()
	for path, body := range map[string]string{"/streams/a?type=T&": "1", "/v1/append?": `{"events":[{"stream":"a","type":"T","data":1}]}`} {
		if a := d.do("POST", path+"timeout=50ms", plainJSON, body); a.status == 503 { // it was not sent yet
			a.wants(t, 503, `"kind":"timeout"`, `"retry":"safe"`)
		} else {
			a.wants(t, 504, `"retry":"same-ids"`, `"ids":["`)
		}
	}
}

// TestAByteOrderMark is passed over before JSON, and is data where the body is not.
func TestAByteOrderMark(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.do("POST", "/streams/a-1?type=T", plainJSON, "\uFEFF1").wants(t, 201)
	d.do("POST", "/streams/order-42", structured, "\uFEFF"+placed).wants(t, 201)
	d.do("POST", "/streams/order-42", batched, "\uFEFF["+strings.Replace(placed, `"id":"`, `"id":"x`, 1)+"]").wants(t, 201)
	d.do("POST", "/streams/a-1", "Content-Type: text/plain\n"+binary+"1", "\uFEFFx").wants(t, 201)
	d.get("/streams/a-1").wants(t, 200, `"data":1`, `"data_base64":"77u/eA=="`)
}

// TestWhatOtherSendersWrite: CloudEvents as the specification allows them.
func TestWhatOtherSendersWrite(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	post := func(head, body string) answer { return d.do("POST", "/streams/a-1", head, body) }
	d.do("POST", "/streams/a-1", "ce-specversion: \"1.0\"\nce-type: \"Order \\\"Placed\\\"\"\nce-source: \"shop\"\nce-id: 1", "hello").wants(t, 201)
	post(structured, `{"specversion":"1.0","id":"2","source":"shop","type":"T","data_base64":"/wD/"}`).wants(t, 201)
	post(batched, `[]`).wants(t, 204)
	d.get("/streams/a-1").wants(t, 200, `"type":"Order \"Placed\""`, `{"source":"shop","id":"1"}},"content_type":"application/octet-stream"`,
		`"data_base64":"/wD/","metadata":{"cloudevents":{"source":"shop","id":"2"}},"content_type":"application/octet-stream"`)
}

// TestSourceAndIDNameAnEvent: one UUID from two sources is two events, each of
// which can be repeated. From one source it is one event.
func TestSourceAndIDNameAnEvent(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	capitals := strings.Replace(placed, someID, strings.ToUpper(someID), 1)
	for _, event := range []string{placed, strings.Replace(placed, "shop", "office", 1), strings.Replace(capitals, "shop", "mail", 1)} {
		d.do("POST", "/streams/a-1", structured, event).wants(t, 201)
		d.do("POST", "/streams/a-1", structured, event).wants(t, 200, `"repeated":true`)
	}
	d.do("POST", "/streams/a-1", structured, capitals).wants(t, 200, `"repeated":true`)
	d.do("POST", "/streams/a-1", structured, strings.Replace(placed, "100", "200", 1)).wants(t, 409, "id-reused")
	both := "[" + placed + "," + strings.Replace(placed, "shop", "office", 1) + "]"
	d.do("POST", "/streams/b-1", batched, both).wants(t, 201, `"last_revision":1`)
	d.do("POST", "/streams/b-1", batched, both).wants(t, 200, `"repeated":true`)
	d.get("/streams/a-1").wants(t, 200, `{"source":"office","id":"`+someID+`"}`, `{"source":"mail","id":"`+strings.ToUpper(someID)+`"}`)
}

// TestIdempotencyKey: two requests with one key are one event.
func TestIdempotencyKey(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	for _, key := range []string{someID, `"8e03978e-40d5-43e8-bc93-6894a57f9324"`, "order 42, paid"} {
		head := plainJSON + "Idempotency-Key: " + key
		first := d.do("POST", "/streams/a-1?type=T", head, "1").wants(t, 201)
		d.do("POST", "/streams/a-1?type=T", head, "1").wants(t, 200, `"repeated":true`)
		d.do("POST", "/streams/a-1?type=T", head, "2").wants(t, 409, "id-reused")
		if id := strings.Trim(key, `"`); len(id) == 36 && !strings.Contains(first.body, id) {
			t.Errorf("%s: %s", key, first.body)
		}
	}
	d.do("POST", "/streams/a-1?type=T&id="+strings.Replace(someID, "5", "6", 1), plainJSON+"Idempotency-Key: "+someID, "1").wants(t, 201)
}

// A schema must not make a stored append look refused.
func TestRetryAfterNewSchema(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	send := func(stream, data string) answer {
		return d.send("POST /v1/append", fmt.Sprintf(`{"events":[{"stream":%q,"type":"T","id":%q,"data":%s}]}`, stream, someID, data))
	}
	send("a-1", "{}").wants(t, 200)
	d.send("PUT /v1/definitions/schemas/T.1", accepting(`{"type":"T","version":1,"schema":{"required":["z"]}}`, "schema:schema/T.1")).wants(t, 200)
	send("a-1", "{}").wants(t, 200, `"repeated":true`)
	send("a-1", `{"y":1}`).wants(t, 409, "id-reused")
	send("a-2", "{}").wants(t, 400, "is refused")
	d.send("POST /v1/stream/truncate", `{"stream":"a-1","before":1}`).wants(t, 200)
	send("a-1", "{}").wants(t, 200, `"repeated":true`)
}
