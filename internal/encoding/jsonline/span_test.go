package jsonline

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"
)

const sample = `{"a":[0,-1.5e+3,20E1,true,false,null,{},[]],"a long name, with é":"and a \"text\" \u00e9\\ of some length"}`

func agreesWithEncodingJSON(t *testing.T, text []byte) {
	var compact bytes.Buffer
	want := json.Compact(&compact, text) == nil && bytes.Equal(compact.Bytes(), text)
	deep := bytes.Count(text, []byte("["))+bytes.Count(text, []byte("{")) > 64
	if got := isCompact(text); got != want && (got || !deep) {
		t.Fatalf("%q is compact JSON: %v", text, got)
	}
}

// TestSpan cuts a text at every place, and puts every byte there.
func TestSpan(t *testing.T) {
	for i := range len(sample) {
		for _, text := range []string{sample[:i], sample[i:], sample[:i] + sample[i+1:]} {
			agreesWithEncodingJSON(t, []byte(text))
		}
		text := []byte(sample)
		for c := range 256 {
			text[i] = byte(c)
			agreesWithEncodingJSON(t, text)
		}
	}
	if !Valid([]byte(strings.Repeat("[", 100) + strings.Repeat("]", 100))) {
		t.Error("deep nesting is refused")
	}
}

func FuzzSpan(f *testing.F) {
	f.Add([]byte(sample))
	f.Fuzz(agreesWithEncodingJSON)
}

func TestTimeIsAsFormatted(t *testing.T) {
	for _, at := range []time.Time{time.Unix(1, 0), time.Unix(1e9, 1999), time.Unix(-1e11, 999_999_999), time.Unix(1e12, 5e8).In(time.FixedZone("", 60))} {
		var o Object
		if o.Time("t", at); string(o.Bytes()) != `{"t":"`+FormatTime(at)+`"}` {
			t.Errorf("%v is written as %s", at, o.Bytes())
		}
	}
}

func BenchmarkCompact(b *testing.B) {
	text := []byte(`{"customer":"c-4711","total":100.10,"note":"` + strings.Repeat("ring twice ", 19) + `"}`)
	out := make([]byte, 0, len(text))
	b.Run("jsonline", func(b *testing.B) {
		for b.Loop() {
			Compact(out, text)
		}
	})
	b.Run("encoding-json", func(b *testing.B) {
		for b.Loop() {
			json.Compact(bytes.NewBuffer(out), text)
		}
	})
}
