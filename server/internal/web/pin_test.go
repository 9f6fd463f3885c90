//go:build integration

package web_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn/server/internal/web"
)

func TestPinnedPages(t *testing.T) {
	type page struct {
		Events    []any
		Next, Pin string
		After     int
	}
	const event = `{"stream":"a-1","type":"A","tags":["k:1"]}`
	for _, c := range []struct {
		request, body string
		conflict      bool
	}{
		{"POST /v1/append", `{"events":[` + event + `]}`, false},
		{"POST /v1/stream/delete", `{"stream":"a-1"}`, false},
		{"POST /v1/stream/truncate", `{"stream":"a-1","before":1}`, false},
		{"POST /v1/stream/truncate", `{"stream":"a-1","before":2}`, true},
		{"POST /v1/stream/tombstone", `{"stream":"a-1"}`, true},
		{"PUT /v1/definitions/upcasters/shape", accepting(upcasterSource, "events:category/a"), true},
	} {
		d := newDoor(t, web.Options{})
		decoded[any](t, d.send("POST /v1/append", `{"events":[`+event+`,`+event+`,`+event+`]}`))
		first := decoded[page](t, d.send("GET /v1/events?tag=k:1&limit=1", ""))
		decoded[any](t, d.send(c.request, c.body))
		second := "GET /v1/events?tag=k:1&from=" + first.Next + "&pin=" + first.Pin
		if a := d.send(second, ""); c.conflict {
			if a.status != 409 {
				t.Errorf("after %s %s: %d %s", c.request, c.body, a.status, a.body)
			}
		} else if rest := decoded[page](t, a); len(rest.Events) != 2 || rest.After != 3 || rest.Pin != "" {
			t.Errorf("after %s %s: %s", c.request, c.body, a.body)
		}
		if a := d.send(second+"x", ""); a.status != 400 || !strings.Contains(a.body, "is not valid; send the pin") {
			t.Errorf("a wrong pin: %d %s", a.status, a.body)
		}
	}
}
