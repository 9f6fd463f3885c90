//go:build integration

package kafka

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestRecord(t *testing.T) {
	e := firn.Event{
		Stream: `order-ä "%`, Revision: 3, Position: 17, Time: time.Date(2026, 3, 1, 14, 32, 7, 0, time.UTC), ID: firn.ID{15: 1},
		Type: "Placed", ContentType: "text/plain", Data: []byte("a\x00b"), Metadata: []byte(`{"by":"me"}`),
	}
	r := recordOf(&e)
	got := map[string]string{}
	for _, h := range r.Headers {
		got[h.Key] = string(h.Value)
	}
	want := map[string]string{
		"ce_specversion": "1.0", "ce_id": "00000000-0000-0000-0000-000000000001", "ce_source": "firn", "ce_type": "Placed",
		"ce_subject": e.Stream, "ce_time": "2026-03-01T14:32:07Z", "content-type": "text/plain", "ce_firnrevision": "3",
		"ce_firnposition": "17", "ce_firntime": "2026-03-01T14:32:07Z", "ce_firnmetadata": `{"by":"me"}`,
	}
	if !maps.Equal(got, want) || string(r.Key) != e.Stream || string(r.Value) != "a\x00b" {
		t.Errorf("key %q, value %q, headers %v; want %v", r.Key, r.Value, got, want)
	}

	e.Data = []byte{}
	if r := recordOf(&e); r.Value != nil {
		t.Errorf("an event without data has the value %q", r.Value)
	}

	e.ContentType, e.Data = "application/CloudEvents+json", []byte(`{"id":"inner"}`)
	if r := recordOf(&e); !strings.HasSuffix(string(r.Value), `"data":{"id":"inner"}}`) || header(r, "ce_id") != "" {
		t.Errorf("an event that holds a CloudEvent has the value %s and the headers %s", r.Value, r.Headers)
	}
}
