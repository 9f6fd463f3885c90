package mcp

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"hash"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/firndb/firn"
)

// The limits of an answer, without its messages.
const (
	RowsMax  = 100
	BytesMax = 32 << 10
)

// A cursor says where an answer continues. The command runs again, from the key if it has one, and
// the first bytes of its output are skipped. The sum covers the arguments, the key and those bytes.
// If it differs, the rest would not fit the part already shown, and the cursor is refused.
//
//	OFFSET.SUM.KEY    decimal, hexadecimal, base64url
type cursor struct {
	offset int
	sum    string // "": the answer begins
	key    string
}

func (c cursor) String() string {
	return strings.TrimSuffix(fmt.Sprintf("%d.%s.%s", c.offset, c.sum, base64.RawURLEncoding.EncodeToString([]byte(c.key))), ".")
}

func parseCursor(text string) (cursor, error) {
	if text == "" {
		return cursor{}, nil
	}
	digits, rest, _ := strings.Cut(text, ".")
	sum, encoded, _ := strings.Cut(rest, ".")
	offset, offsetErr := strconv.ParseUint(digits, 10, 31)
	key, keyErr := base64.RawURLEncoding.DecodeString(encoded)
	if offsetErr != nil || keyErr != nil || sum == "" {
		return cursor{}, invalid("%.64q is not a cursor; copy the one from the answer that was cut, or leave it out", text)
	}
	return cursor{int(offset), sum, string(key)}, nil
}

// A page takes a command's output, and keeps the part that one answer can have.
type page struct {
	*command
	before  hash.Hash // for the cursor's sum
	skipped int
	inRow   bool   // the skipped bytes end inside a row
	kept    []byte // at most BytesMax+1, which shows that there is more
	after   int    // lines that were not skipped
}

func newPage(c *command) *page { return &page{command: c, before: c.newSum(c.start.key)} }

func (c *command) newSum(key string) hash.Hash {
	h := sha256.New()
	_, _ = fmt.Fprintf(h, "%q %q %q %q", c.flags, c.words, c.input, key) // a hash never fails
	return h
}

func sumOf(h hash.Hash) string { return fmt.Sprintf("%.6x", h.Sum(nil)) }

func (p *page) Write(b []byte) (int, error) {
	skip := min(len(b), p.start.offset-p.skipped)
	p.before.Write(b[:skip])
	if skip > 0 {
		p.skipped, p.inRow = p.skipped+skip, b[skip-1] != '\n'
	}
	rest := b[skip:]
	p.kept = append(p.kept, rest[:min(len(rest), BytesMax+1-len(p.kept))]...)
	p.after += bytes.Count(rest, []byte("\n"))
	if p.tool.stopsWhenFull && len(p.kept) > BytesMax {
		return len(b), io.ErrClosedPipe // which ends a command without an error
	}
	return len(b), nil
}

// answer returns the rows to show, and a line that says how to continue if there are more.
func (p *page) answer() (rows, notice string, _ error) {
	if p.start.sum != "" && p.start.sum != sumOf(p.before) {
		return "", "", firn.Errorf(firn.ErrConflict, "the cursor is for other arguments, or the earlier part of the answer has changed; "+
			"call again without cursor. To keep it from changing, set the argument at, if the tool has one, to @ and the position of the last event")
	}
	shown, lines := p.shown()
	if len(shown) == len(p.kept) {
		return string(shown), "", nil
	}
	where := fmt.Sprintf("after row %d", lines)
	switch {
	case lines == 0:
		where = "inside a row"
	case p.tool.prose:
		where = "after a line"
	case !p.tool.stopsWhenFull:
		where += fmt.Sprintf(", before %d more", p.after-lines)
	}
	notice = fmt.Sprintf("firn: this answer is cut %s (an answer has at most %d rows and %d KiB). To continue, repeat the call with \"cursor\": \"%s\"",
		where, RowsMax, BytesMax>>10, p.next(shown, lines))
	if p.tool.narrow != "" && (lines == 0 || !p.tool.stopsWhenFull) {
		notice += ". To get a shorter answer, " + p.tool.narrow
	}
	return string(shown), notice + "\n", nil
}

// shown returns the whole lines that fit, or else the beginning of the first.
func (p *page) shown() (shown []byte, lines int) {
	end := 0
	for line := range bytes.Lines(p.kept) {
		hasAllRows := lines == p.rows && !p.tool.prose
		if hasAllRows || end+len(line) > BytesMax {
			break
		}
		end, lines = end+len(line), lines+1
	}
	if lines == 0 && len(p.kept) > 0 {
		for end = BytesMax; !utf8.RuneStart(p.kept[end]); {
			end--
		}
	}
	return p.kept[:end], lines
}

// next returns the cursor after what is shown.
func (p *page) next(shown []byte, lines int) cursor {
	hasWholeRow := lines > 1 || lines == 1 && !p.inRow
	if resume := p.tool.resume; resume != nil && hasWholeRow {
		line := shown[bytes.LastIndexByte(shown[:len(shown)-1], '\n')+1:]
		if last := (row{}); json.Unmarshal(line, &last) == nil {
			if !resume.inclusive {
				line = nil
			}
			key := resume.key(last)
			sum := p.newSum(key)
			sum.Write(line)
			return cursor{len(line), sumOf(sum), key}
		}
	}
	p.before.Write(shown)
	return cursor{p.skipped + len(shown), sumOf(p.before), p.start.key}
}
