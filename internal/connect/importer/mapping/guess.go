package mapping

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/times"
)

// GuessColumns proposes names for the columns of a row without a header. It returns "" if the
// row does not look like an event.
func GuessColumns(cells []string) string {
	var kinds strings.Builder
	for _, cell := range cells {
		kinds.WriteByte(kindOfCell(cell))
	}
	if !strings.ContainsAny(kinds.String(), "jt") {
		return ""
	}
	candidates := map[rune][]string{'j': {"data", "metadata"}, 't': {"time"}, 'n': {"number", "version"}, 'u': {"id", "stream"}, 's': {"stream", "type"}}
	if strings.HasPrefix(kinds.String(), "s") {
		candidates['n'] = []string{"version"}
	}
	var names []string
	for i, kind := range kinds.String() {
		if kind == '-' && i > 0 && names[i-1] == "data" {
			kind = 'j'
		}
		name := fmt.Sprintf("column%d", i+1)
		if j := slices.IndexFunc(candidates[kind], func(c string) bool { return !slices.Contains(names, c) }); j >= 0 {
			name = candidates[kind][j]
		}
		names = append(names, name)
	}
	return strings.Join(names, ",")
}

// kindOfCell returns j for JSON, t for a time, n for a number, u for a UUID, s for any other
// text, and - for null.
func kindOfCell(cell string) byte {
	_, _, isTime := times.ParseData(cell, nil)
	switch {
	case cell == "" || cell == `\N`:
		return '-'
	case isGUID(cell):
		return 'u'
	case isStructured(cell) || strings.HasPrefix(cell, `\x`):
		return 'j'
	case isTime:
		return 't'
	case isDigits(cell):
		return 'n'
	}
	return 's'
}
