package file

import (
	"encoding/json"
	"io"
	"strings"
)

// dialect is how a table writes cells that contain special characters.
type dialect int

const (
	quoted   dialect = iota // in double quotes (RFC 4180)
	copyText                // with backslashes, as PostgreSQL's COPY and MySQL do
	verbatim                // as they are, as psql -A does
)

// findDialect reads until a cell shows the dialect. With tabs that can take the whole file:
// {"path":"a\\nb"} is JSON in two dialects, with different meanings.
func (t *table) findDialect(text io.Reader) error {
	if t.separator == ',' {
		return nil
	}
	t.dialect = verbatim
	hasBareQuotes := false // which a table with quoted cells never has
	return eachLine(text, func(r *record) error {
		if r.line < t.headerLine {
			return nil
		}
		for cell := range strings.SplitSeq(string(r.text), string(t.separator)) {
			d, isCertain := dialectOf(cell)
			if !hasBareQuotes && d != quoted && strings.Contains(cell, `"`) {
				hasBareQuotes, t.bareQuoteLine = true, r.line
			}
			switch {
			case d == quoted && hasBareQuotes, d == copyText && t.separator != '\t':
			case isCertain && (d != verbatim || hasBareQuotes):
				t.dialect, t.isCertain = d, true
				return errEnough
			case d != verbatim, hasBareQuotes && t.dialect == quoted:
				t.dialect = d
			}
		}
		return nil
	})
}

// note warns if the file does not show what its backslashes mean.
func (t *table) note() string {
	if t.dialect != copyText || t.isCertain {
		return ""
	}
	return `this is read as PostgreSQL's COPY text, where \\ means one backslash, but it could also be plain TSV; if it is, export it as CSV`
}

// dialectOf returns the likeliest dialect of a cell.
func dialectOf(cell string) (d dialect, isCertain bool) {
	switch cell = strings.TrimSpace(cell); {
	case strings.HasPrefix(cell, `"`):
		isJSONString := json.Valid([]byte(cell)) || json.Valid([]byte(unescapeCopy(cell)))
		return quoted, !isJSONString
	case cell == `\N`, strings.HasPrefix(cell, `\\x`):
		return copyText, true
	case !strings.Contains(cell, `\`):
		return verbatim, false
	case strings.Contains(withoutCopyEscapes.Replace(cell), `\`):
		return verbatim, cell != `\.`
	}
	asIs, unescaped := json.Valid([]byte(cell)), json.Valid([]byte(unescapeCopy(cell)))
	if asIs && !unescaped {
		return verbatim, true
	}
	return copyText, unescaped && !asIs
}

// These are all the escapes that COPY TO writes.
var (
	unescapeCopy       = strings.NewReplacer(`\\`, `\`, `\b`, "\b", `\f`, "\f", `\n`, "\n", `\r`, "\r", `\t`, "\t", `\v`, "\v").Replace
	withoutCopyEscapes = strings.NewReplacer(`\\`, "", `\b`, "", `\f`, "", `\n`, "", `\r`, "", `\t`, "", `\v`, "")
)
