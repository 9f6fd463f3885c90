package sqlprompt

import (
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	for _, test := range []struct {
		text, inputs string
		complete     bool
	}{
		{"", "", true},
		{"SELECT 1", "SELECT 1", false},
		{"SELECT 1; -- it's done", "SELECT 1", true},
		{"SELECT 1;;\nSELECT\n2;", "SELECT 1|SELECT\n2", true},
		{"SELECT ';", "SELECT ';", false},
		{`SELECT ';', ";" /* ; */;`, `SELECT ';', ";" /* ; */`, true},
		{"SELECT 1 -- ;", "SELECT 1 -- ;", false},
		{"SELECT\n\\q", `\q`, true},
		{"/* SELECT 1;", "", false},
		{"\\at 2h\nSELECT 1; quit;", `\at 2h|SELECT 1|quit`, true},
		{"SELECT\nexit\n.5;", "SELECT\nexit\n.5", true},
	} {
		if inputs, complete := Split(test.text); strings.Join(inputs, "|") != test.inputs || complete != test.complete {
			t.Errorf("%q is split into %q, complete: %v", test.text, inputs, complete)
		}
	}
}
