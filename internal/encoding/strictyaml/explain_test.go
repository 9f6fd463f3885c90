package strictyaml

import (
	"strings"
	"testing"
)

func TestCauseIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"```yaml\na: 1\n```\n":                 "a block of Markdown",
		"a: 1\nb:\n\tc: 2\n\td: 3\n":           "line 3 is indented with a tab",
		"b:\r\n  c: 2\r\n\td: 3\r\n":           "line 3 is indented with a tab",
		"a:\u00a01\nb:\u00a02\nc: 3\n":         "line 1 has the character U+00A0, a no-break space",
		"a: \"5\u00a0€\"\nb:\u30002\nc: 3\n":   "line 2 has the character U+3000",
		"a: |\n  x\n  \ty\nb: [\"5\u00a0€\"\n": "did not find expected",
	} {
		if _, err := Document([]byte(text), "fold"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}
