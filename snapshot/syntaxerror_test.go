package snapshot_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

func TestASyntaxErrorNamesItsLineOfABlock(t *testing.T) {
	const head = "fold: f\ncategory: c\n"
	for source, want := range map[string][2]string{
		"on:\n  A: .a = ) | .b = 2":                                     {"line 4: the rule for A", "at line 1, column 6"},
		"on:\n  A: |\n    .a = \"ü\"\n    | .b = )\n":                   {"line 6: the rule for A", "at line 2, column 8"},
		"on:\n  A: |-\n\n    .a = )\n":                                  {"line 6: the rule for A", "at line 1, column 6"},
		"on:\n  A: >\n    .a = 1\n    | .b = )\n":                       {"line 4: the rule for A", "at line 1, column 15"},
		"on: {A: merge}\nconstraints:\n  c: |\n    .a\n    and or .b\n": {"line 7: the constraint c", "at line 2, column 5"},
	} {
		_, err := snapshot.Parse([]byte(head+source), firn.DecimalNumbers)
		if err == nil || !strings.HasPrefix(err.Error(), want[0]) || !strings.Contains(err.Error(), want[1]) {
			t.Errorf("%q: got %v, want %q", source, err, want)
		}
	}
}
