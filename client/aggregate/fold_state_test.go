package aggregate

import (
	"bytes"
	"log"
	"strings"
	"testing"
)

func TestStateWithUnknownFields(t *testing.T) {
	type line struct{ Cents int }
	type order struct {
		Status string
		Lines  []line
		Limit  *int
	}
	var logged bytes.Buffer
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	warnedFields.Clear()
	for _, c := range []struct{ state, refusal, warning string }{
		{state: `{"status":"held","lines":[{"cents":5,"tax":1}],"why":"late"}`},
		{state: `{"status":"held"}`},
		{state: `{"status":"held","lines":[],"limt":3}`, refusal: `"limt", and lacks the field Limit`},
		{state: `{"status":"held","lines":[{"amount":5}]}`, refusal: `"amount", and lacks the field Cents`},
		{state: `{"status":5,"why":1}`, refusal: "cannot unmarshal"},
		{state: `{"phase":"held","lines":[]}`, warning: `"phase", and lacks the field Status`},
		{state: `{"phase":"held","lines":[]}`},
	} {
		logged.Reset()
		refusal := ""
		if _, err := decodeFolded[order]("orders", []byte(c.state)); err != nil {
			refusal = err.Error()
		}
		is := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if !is(refusal, c.refusal) || !is(logged.String(), c.warning) {
			t.Errorf("%+v: refused with %q, logged %q", c, refusal, &logged)
		}
	}
}
