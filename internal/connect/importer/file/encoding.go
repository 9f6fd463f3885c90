package file

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/runes"
	"golang.org/x/text/transform"

	"github.com/firndb/firn/internal/encoding/textfile"
)

const mixedAdvice = "convert each part to UTF-8 before you join them"

func isUTF16(head []byte) bool {
	return bytes.HasPrefix(head, []byte("\xff\xfe")) || bytes.HasPrefix(head, []byte("\xfe\xff"))
}

// checkEncoding returns a fault unless all of the content is UTF-8, or all of it is UTF-16.
func checkEncoding(content io.Reader) error {
	raw := bufio.NewReaderSize(content, bufferBytes)
	head, _ := raw.Peek(512) // an error comes again with the next read
	if err := checkForeign(head); err != nil {
		return err
	}
	c := encodingCheck{utf16: isUTF16(head), line: 1, column: 1}
	pieces := bufio.NewScanner(textfile.NewReader(raw))
	pieces.Buffer(make([]byte, 2*bufferBytes), 0)
	pieces.Split(splitPieces)
	for pieces.Scan() && pieces.Err() == nil { // before an error, a character can be cut in two
		if err := c.check(pieces.Bytes()); err != nil {
			return err
		}
	}
	if pieces.Err() != nil || c.invalid == nil {
		return pieces.Err()
	}
	if c.hasUTF8 {
		return faultAt(c.invalid.line, c.invalid.column, "the encodings are mixed: %v, though other characters are; %s", c.invalid, mixedAdvice)
	}
	return faultAt(c.invalid.line, c.invalid.column, "%v; if the file is in Windows-1252, try: iconv -f WINDOWS-1252 -t UTF-8 FILE | firn import -", c.invalid)
}

// splitPieces splits after each line, and long lines also between two characters.
func splitPieces(data []byte, atEOF bool) (int, []byte, error) {
	n := bytes.IndexByte(data, '\n') + 1
	switch {
	case n > 0:
	case atEOF && len(data) > 0:
		n = len(data)
	case len(data) > bufferBytes:
		for n = bufferBytes; n > bufferBytes-utf8.UTFMax && !utf8.RuneStart(data[n]); {
			n--
		}
	default:
		return 0, nil, nil
	}
	return n, data[:n], nil
}

// encodingCheck looks at a text piece by piece.
type encodingCheck struct {
	utf16        bool // the text was converted from it
	line, column int  // of the next piece
	hasUTF8      bool // beyond ASCII
	invalid      *fault
}

func (c *encodingCheck) check(piece []byte) error {
	if c.utf16 && c.column == 1 && isASCIIReadAsUTF16(piece) {
		return faultAt(c.line, 1, "the encodings are mixed: the file begins as UTF-16, and continues here as UTF-8; %s", mixedAdvice)
	}
	for i := 0; i < len(piece); c.column++ {
		r, size := utf8.DecodeRune(piece[i:])
		switch {
		case r == '\n':
			c.line, c.column = c.line+1, 0
		case r > 0 && r < utf8.RuneSelf:
		case isUTF16(piece[i:]), hasAlternatingZeros(piece[i:]):
			return faultAt(c.line, c.column, "the encodings are mixed: here the text continues as UTF-16; %s", mixedAdvice)
		case r == 0: // makes only its line wrong
		case r == utf8.RuneError && c.utf16:
			return faultAt(c.line, c.column, "this is UTF-16 with a corrupt character; if U+FFFD is meant, try: iconv -f UTF-16 -t UTF-8 FILE | firn import -")
		case size > 1:
			c.hasUTF8 = true
		case c.invalid == nil:
			c.invalid = &fault{c.line, c.column, fmt.Errorf("the byte 0x%02X is not UTF-8", piece[i])}
		}
		i += size
	}
	return nil
}

// hasAlternatingZeros reports whether bytes begin as ASCII does in UTF-16.
func hasAlternatingZeros(b []byte) bool {
	return len(b) >= 4 && b[0] == 0 && b[1] != 0 && b[2] == 0 && b[3] != 0
}

// isASCIIReadAsUTF16 reports whether a line begins with a dozen characters whose two bytes are
// both printable ASCII. Real text hardly ever does.
func isASCIIReadAsUTF16(line []byte) bool {
	isASCII := func(b rune) bool { return b == '\t' || ' ' <= b && b <= '~' }
	for range 12 {
		r, size := utf8.DecodeRune(line)
		if !isASCII(r>>8) || !isASCII(r&0xff) {
			return false
		}
		line = line[size:]
	}
	return true
}

// withLineFeeds converts a text whose lines end in CR alone.
func withLineFeeds(text io.Reader) io.Reader {
	buffered := bufio.NewReaderSize(text, bufferBytes)
	head, _ := buffered.Peek(bufferBytes) // an error comes again with the next read
	if bytes.Contains(head, []byte("\n")) || !bytes.Contains(bytes.TrimSpace(head), []byte("\r")) {
		return buffered
	}
	return transform.NewReader(buffered, runes.Map(func(r rune) rune {
		if r == '\r' {
			return '\n'
		}
		return r
	}))
}
