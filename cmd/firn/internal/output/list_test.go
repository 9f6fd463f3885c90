package output

import (
	"slices"
	"strings"
	"testing"
)

func TestATableWrapsALongList(t *testing.T) {
	names := slices.Repeat([]string{"wallet-123"}, 9)
	list := strings.Join(names, ", ")
	for format, want := range map[string]string{
		"table": "streams         " + strings.Join(names[:7], ", ") + ",\n                wallet-123, wallet-123\n",
		"text":  "streams\t" + list + "\n",
		"json":  `{"streams":"` + list + `"}` + "\n",
	} {
		var out strings.Builder
		p := New(&out, format, false)
		if err := p.Object(Text("streams", list).SeparatedBy(", ")); err != nil {
			t.Fatal(err)
		}
		if err := p.Flush(); err != nil || out.String() != want {
			t.Errorf("%s: got %q, %v; want %q", format, out.String(), err, want)
		}
	}
}

func TestFirstFew(t *testing.T) {
	for n, want := range map[int]string{2: "a, a", 10: "a, a, a, a, a, a, a, a, a, a", 98: "a, a, a, a, a, a, a, a, a, a and 88 more"} {
		if got := FirstFew(slices.Repeat([]string{"a"}, n)); got != want {
			t.Errorf("%d names: got %q, want %q", n, got, want)
		}
	}
}
