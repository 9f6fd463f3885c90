//go:build integration

package web_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

// message is one server-sent event.
type message struct{ name, id, data string }

// followed is an answer of server-sent events under way.
type followed struct {
	t      *testing.T
	answer *http.Response
	lines  *bufio.Scanner
	beats  int
}

func follow(t *testing.T, url, lastID string) *followed {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), soon)
	t.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, "GET", url, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Accept", "text/event-stream") // as EventSource asks
	if lastID != "" {
		r.Header.Set("Last-Event-ID", lastID)
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { answer.Body.Close() })
	return &followed{t: t, answer: answer, lines: bufio.NewScanner(answer.Body)}
}

// next returns the next message, "" for everything at the end.
func (f *followed) next() (m message) {
	f.t.Helper()
	for f.lines.Scan() {
		field, value, _ := strings.Cut(f.lines.Text(), ":")
		value = strings.TrimPrefix(value, " ")
		switch {
		case f.lines.Text() == "" && m != message{}:
			return m
		case f.lines.Text() == ":":
			f.beats++
		case field == "event":
			m.name = value
		case field == "id":
			m.id = value
		case field == "data":
			m.data = value
		case field == "retry" && value == "1000", f.lines.Text() == "":
		default:
			f.t.Errorf("an unexpected line: %s", f.lines.Text())
		}
	}
	if err := f.lines.Err(); err != nil {
		f.t.Fatal(err)
	}
	return m
}

// wants fails the test unless the next message is the one given.
func (f *followed) wants(name, id string, words ...string) {
	f.t.Helper()
	m := f.next()
	if position, _, _ := strings.Cut(m.id, "-"); m.name != name || position != id {
		f.t.Errorf("the next message is %+v, want %s with the id %s", m, name, id)
	}
	for _, w := range words {
		if !strings.Contains(m.data, w) {
			f.t.Errorf("%q is not in %s", w, m.data)
		}
	}
}

// EventSource reconnects with its first URL, so the time in that belongs to from.
func TestFollowWithACheckpointTime(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 3)
	all := "http://" + d.serve() + "/all"
	var mark struct{ Time string }
	if err := json.Unmarshal([]byte(follow(t, all, "3").next().data), &mark); err != nil {
		t.Fatal(err)
	}
	const other = "2020-01-01T00:00:00Z"
	for _, c := range []struct {
		query, lastID string
		status        int
	}{
		{"?from=4&checkpoint-time=" + mark.Time, "", http.StatusOK},
		{"?from=4&checkpoint-time=" + other, "", http.StatusConflict},
		{"?checkpoint-time=" + mark.Time, "3", http.StatusOK},
		{"?checkpoint-time=" + other, "3", http.StatusConflict},
		{"?from=2&checkpoint-time=" + other, "3", http.StatusOK},
		{"?checkpoint-time=" + mark.Time, "", http.StatusBadRequest},
		{"?from=4&checkpoint-time=soon", "", http.StatusBadRequest},
	} {
		if got := follow(t, all+c.query, c.lastID).answer.StatusCode; got != c.status {
			t.Errorf("%s with the id %q: status %d, want %d", c.query, c.lastID, got, c.status)
		}
	}
}

func TestFollow(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 3)
	address := d.serve()
	f := follow(t, "http://"+address+"/streams/a-1?types=A", "")
	if h := f.answer.Header; h.Get("Content-Type") != "text/event-stream" || h.Get("Cache-Control") != "no-store" {
		t.Errorf("%v", h)
	}
	f.wants("", "1", `{"stream":"a-1","revision":0,"position":1,`, `"data":{"n":1.50},"metadata":null}`)
	f.wants("", "3")
	f.wants("caught-up", "3", `{"mark":"caught-up","at":3`)
	d.fill("b-1", 1) // nothing that is asked for: a checkpoint
	f.wants("checkpoint", "4", `{"mark":"checkpoint","at":4`)
	if _, err := d.store.Change(t.Context(), "a-1", firn.Any, firn.Truncate{Before: 1}); err != nil {
		t.Fatal(err)
	}
	f.wants("life", "5", `"stream":"a-1","change":"truncate"`)
	d.fill("a-1", 1)
	f.wants("", "6")

	again := follow(t, "http://"+address+"/streams/a-1?types=A&from=0", "3")
	again.wants("life", "5")
	again.wants("", "6")
	again.wants("caught-up", "6")
	all := follow(t, "http://"+address+"/all?from=4", "")
	all.wants("", "4")
	end := follow(t, "http://"+address+"/categories/b?from=end", "")
	end.wants("caught-up", "6")

	if _, err := d.store.Change(t.Context(), "a-1", firn.Any, firn.Tombstone{}); err != nil {
		t.Fatal(err)
	}
	f.wants("life", "7", `"change":"tombstone"`)
	f.wants("failure", "", `{"error":{"kind":"tombstoned"`)
	if m := f.next(); m != (message{}) {
		t.Errorf("behind the failure there is %+v", m)
	}
}

func TestFollowRefused(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 1)
	const sse = "Accept: text/event-stream\n"
	for path, words := range map[string]string{
		"/all?limit=1": "a subscription cannot have a limit", "/all?at=1": "cannot have an end point", "/all?backwards": "cannot run backwards", "/all?from=x": "not a valid point in time",
	} {
		d.do("GET", path, sse, "").wants(t, 400, words)
	}
	for _, id := range []string{"x", "-1", "1.5", "9223372036854775808"} {
		d.do("GET", "/all", sse+"Last-Event-ID: "+id, "").wants(t, 400, "Last-Event-ID: "+id)
	}
	if a := d.do("HEAD", "/all", sse, "").wants(t, 200); a.header.Get("Content-Type") != "text/event-stream" {
		t.Errorf("%v", a.header)
	}
	d.send("POST /v1/stream/tombstone", `{"stream":"a-1"}`).wants(t, 200)
	a := d.do("GET", "/streams/a-1", sse+"Last-Event-ID: 2", "").wants(t, 410, `"kind":"tombstoned"`)
	if a.header.Get("Content-Type") != "application/json" {
		t.Errorf("%v", a.header)
	}
	d.do("GET", "/streams/a-1?wait-for=9&timeout=10ms", sse, "").wants(t, 503, `"kind":"timeout"`)
	// Who comes back is to come again.
	a = d.do("GET", "/streams/a-1?wait-for=9&timeout=10ms", sse+"Last-Event-ID: 1", "").wants(t, 200, "retry: 1000\n\nevent: failure\ndata: {\"error\":{\"kind\":\"timeout\"")
	if a.header.Get("Content-Type") != "text/event-stream" {
		t.Errorf("%v", a.header)
	}
	d.do("GET", "/streams/a-1?local", sse+"Last-Event-ID: 3", "").wants(t, 409, `"kind":"other-history"`, "position 4,", "position 2;")
}

// TestMessageIDs: an id tells position and history, and what it told is what a
// client comes back with, also one that has an id of an earlier release.
func TestMessageIDs(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 2)
	history := firn.NewID()
	f := follow(t, "http://"+d.serve()+"/all", "")
	for _, position := range []string{"1-", "2-", "2-"} {
		if m := f.next(); m.id != position+guardOf(d.node).History().String() {
			t.Errorf("%+v", m)
		}
	}
	d.do("GET", "/all", "Accept: text/event-stream\nLast-Event-ID: 1-"+history.String(), "").wants(t, 409, `"kind":"other-history"`, history.String())
	d.do("GET", "/all", "Accept: text/event-stream\nLast-Event-ID: 1-x", "").wants(t, 400, "Last-Event-ID: 1-x")
}

// TestHeartbeat waits for comments while nothing happens, and for an error that
// comes afterwards.
func TestHeartbeat(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{Heartbeat: time.Millisecond})
	d.fill("a-1", 1)
	f := follow(t, "http://"+d.serve()+"/all?from=end", "")
	f.wants("caught-up", "1")
	for f.beats < 3 && f.lines.Scan() {
		if f.lines.Text() == ":" {
			f.beats++
		}
	}
	d.node.Close()
	f.wants("failure", "", `"kind":"unavailable"`)
}

// TestCloseEndsSubscriptions at once, with the reason and a whole answer.
func TestCloseEndsSubscriptions(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 1)
	address := d.serve()
	f := follow(t, "http://"+address+"/all", "")
	f.wants("", "1")
	f.wants("caught-up", "1")
	ctx, cancel := context.WithTimeout(t.Context(), soon)
	defer cancel()
	closed := make(chan error, 1)
	go func() { closed <- d.Close(ctx) }()
	f.wants("failure", "", `"kind":"unavailable"`, "this node is stopping", `"retry":"safe"`)
	if m := f.next(); m != (message{}) {
		t.Errorf("behind the failure there is %+v", m)
	}
	if err := <-closed; err != nil && !errors.Is(err, http.ErrServerClosed) {
		t.Errorf("closing: %v", err)
	}
}

// EventSource knows only the last id, so that must have the beginning. Only a status stops it.
func TestIDsHaveTheBeginning(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 1)
	d.fill("a-2", 1)
	d.fill("a-3", 1)
	d.send("POST /v1/stream/truncate", `{"stream":"a-2","before":1}`).wants(t, 200)
	all := "http://" + d.serve() + "/all"
	f := follow(t, all, "")
	f.wants("checkpoint", "", `"at":0`, `"began":"4.`)
	id := f.next().id
	if token := "1-" + guardOf(d.node).History().String() + "-4."; !strings.HasPrefix(id, token) {
		t.Errorf("the id %s is not written like a client's checkpoint", id)
	}
	follow(t, all, id).wants("", "3")

	d.send("POST /v1/stream/truncate", `{"stream":"a-3","before":1}`).wants(t, 200)
	d.do("GET", "/all", "Accept: text/event-stream\nLast-Event-ID: "+id, "").wants(t, 410, `"kind":"missed"`, `"stream":"a-3"`)
	f = follow(t, all+"?from=@1&history="+guardOf(d.node).History().String(), "")
	f.wants("", "1")
	f.wants("failure", "", `"kind":"missed"`)
	follow(t, all+"?accept-missed", id).wants("life", "4")
	d.do("GET", "/all?accept-missed", "", "").wants(t, 400, "only to subscriptions")
}
