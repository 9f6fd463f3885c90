package lists

import (
	"slices"
	"testing"
)

func TestSplit(t *testing.T) {
	for text, want := range map[string][]string{
		"":                  nil,
		"a":                 {"a"},
		"a,b":               {"a", "b"},
		"a, b":              {"a", "b"},
		"a\nb\n":            {"a", "b"},
		"a,\r\n  b,\r\n\nc": {"a", "b", "c"},
		`"a, b",c`:          {"a, b", "c"},
		`a, " b"`:           {"a", " b"},
		" b":                {" b"},
		`it"s`:              {`it"s`},
		"a,":                {"a", ""},
		"a,,b":              {"a", "", "b"},
	} {
		if got := Split(text); !slices.Equal(got, want) {
			t.Errorf("%q has %q, want %q", text, got, want)
		}
	}
}

func TestQuote(t *testing.T) {
	for _, value := range []string{"a", "a, b", " a", `"a"`, `a",b`, "a\nb"} {
		if got := Split(Quote(value)); !slices.Equal(got, []string{value}) {
			t.Errorf("%q has become %q", value, got)
		}
	}
}
