// Package escape keeps text that others wrote from acting on the terminal or the
// spreadsheet that shows it.
package escape

import (
	"bytes"
	"fmt"
	"io"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Controls returns a writer that spells out control characters and those that change the
// direction of writing as JSON does (\u001b), and invalid UTF-8 as Go does (\x9b). So JSON
// keeps its meaning. Tabs and line ends stay. The writer is safe for concurrent use.
func Controls(w io.Writer) io.Writer { return &writer{to: Raw(w)} }

// Raw returns the writer under [Controls], for colours and progress bars.
func Raw(w io.Writer) io.Writer {
	if e, ok := w.(*writer); ok {
		return e.to
	}
	return w
}

// isControl reports whether a character acts on the text around it instead of showing itself.
func isControl(r rune) bool {
	return unicode.IsControl(r) || r >= utf8.RuneSelf && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

type writer struct {
	to io.Writer

	mu      sync.Mutex
	pending []byte // the start of a character or a line end that the next write completes
	out     []byte
}

func (w *writer) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	rest, out := append(w.pending, b...), w.out[:0]
	for utf8.FullRune(rest) && string(rest) != "\r" {
		r, size := utf8.DecodeRune(rest)
		switch {
		case r == utf8.RuneError && size == 1:
			out = fmt.Appendf(out, `\x%02x`, rest[0])
		case isControl(r) && r != '\n' && r != '\t' && !bytes.HasPrefix(rest, []byte("\r\n")):
			out = appendEscaped(out, r)
		default:
			out = append(out, rest[:size]...)
		}
		rest = rest[size:]
	}
	w.pending, w.out = append(w.pending[:0], rest...), out
	if _, err := w.to.Write(out); err != nil {
		return 0, err
	}
	return len(b), nil
}
