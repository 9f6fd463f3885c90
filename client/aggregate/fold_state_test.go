package aggregate

import (
	"strings"
	"testing"
)

func TestStateWithUnknownFields(t *testing.T) {
	type line struct{ Cents int }
	type order struct {
		Status string
		Lines  []line
		Limit  *int
		Note   string `json:",omitzero"`
	}
	for _, c := range []struct{ state, refusal string }{
		{state: `{"status":"held","lines":[{"cents":5,"tax":1}],"why":"late"}`},
		{state: `{"status":"held"}`},
		{state: `{"status":"held","lines":[],"limt":3}`, refusal: `"limt", and lacks the field Limit`},
		{state: `{"status":"held","lines":[{"amount":5}]}`, refusal: `"amount", and lacks the field Cents`},
		{state: `{"status":5,"why":1}`, refusal: "cannot unmarshal"},
		{state: `{"phase":"held","lines":[]}`, refusal: `"phase", and lacks the field Status`},
	} {
		refusal := ""
		if _, err := decodeFolded[order]([]byte(c.state)); err != nil {
			refusal = err.Error()
		}
		if !strings.Contains(refusal, c.refusal) || (refusal == "") != (c.refusal == "") {
			t.Errorf("%+v: refused with %q", c, refusal)
		}
	}
}
