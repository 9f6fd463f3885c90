package appendline_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/encoding/appendline"
)

func TestLayoutIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		`[`:                     "jq -c '.[]'",
		`[{"data":1}]`:          "jq -c '.[]'",
		"{\r\n":                 "does not end on this line",
		`{"type": "T",`:         "does not end on this line",
		`{"data":1},`:           "without commas",
		`{"data":1} {"data":2}`: "a second JSON object",
		"{}\r{}":                "carriage return",
		`{"data":x}`:            "not JSON",
		`{"dat":1}`:             "unknown key",
	} {
		if _, err := appendline.ParseLine([]byte(text), defaults); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

// TestEventWithoutData also formats the line again: a repetition with null would be other content.
func TestEventWithoutData(t *testing.T) {
	const event = `{"stream":"a-1","type":"T"}`
	for _, text := range []string{event, `{"schedule":"k","due":"1h","events":[` + event + `]}`} {
		l, err := appendline.Parse([]byte(text), appendline.Line{})
		if err != nil {
			t.Fatal(err)
		}
		draft := l.Draft
		if op := l.Write.Schedule; op != nil {
			draft = op.Writes[0].Drafts[0]
		}
		again, err := appendline.Parse(appendline.Format(&l), appendline.Line{})
		if draft.Data != nil || err != nil || !reflect.DeepEqual(again, l) {
			t.Errorf("%s has the data %q, and is repeated as %s (%v)", text, draft.Data, appendline.Format(&l), err)
		}
	}
}

func TestOccurred(t *testing.T) {
	want := time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)
	for _, text := range []string{"2026-03-01 09:00:00Z", "2026-03-01T09:00:00+0000", "2026-03-01 10:00:00.0000009+01"} {
		if l, err := appendline.Parse([]byte(`{"occurred":"`+text+`"}`), defaults); err != nil || !l.Draft.Occurred.Equal(want) {
			t.Errorf("%s is %v (%v)", text, l.Draft.Occurred, err)
		}
	}
}
