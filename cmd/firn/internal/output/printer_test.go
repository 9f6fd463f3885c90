package output

import (
	"strings"
	"testing"
)

func TestRowsWithDifferentFields(t *testing.T) {
	rows := [][]Field{
		{Text("id", "n1"), Text("damage", "table")},
		{Text("id", "n2"), Number("copied", 7)},
		{Text("id", "n3")},
	}
	for format, want := range map[string]string{
		"table": "ID  DAMAGE  COPIED\nn1  table   \nn2          7\nn3          \n",
		"text":  "n1\ttable\nn2\t7\nn3\n",
	} {
		var out strings.Builder
		p := New(&out, format, false)
		if err := p.Rows(rows); err != nil {
			t.Fatal(err)
		}
		if err := p.Flush(); err != nil || out.String() != want {
			t.Errorf("%s: got %q, %v; want %q", format, out.String(), err, want)
		}
	}
}
