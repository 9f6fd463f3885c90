package escape

import (
	"slices"
	"strings"
	"testing"
)

// TestControls writes the same text in pieces of every size.
func TestControls(t *testing.T) {
	const text, want = "é€\x1b[31m\a\u009b\x9b\rx\u202e\u2067\u2028\t\r\n", `é€\u001b[31m\u0007\u009b\x9b\u000dx\u202e\u2067\u2028` + "\t\r\n"
	for size := 1; size <= len(text); size++ {
		var got strings.Builder
		w := Controls(&got)
		for piece := range slices.Chunk([]byte(text), size) {
			w.Write(piece)
		}
		if got.String() != want {
			t.Errorf("in pieces of %d: %q, want %q", size, &got, want)
		}
	}
}

func TestCells(t *testing.T) {
	for text, want := range map[string]string{
		"order 1é": "order 1é", "a\u200b\u202e\u00a0\U000e0041": `a\u200b\u202e\u00a0\udb40\udc41`, "a\t=1\n": `a\u0009=1\u000a`,
		"+41 44": "+41 44", "": "",
	} {
		if got := Invisible(Cell(text)); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
