package parquetout

import (
	"bytes"
	"strconv"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// isReadableJSON reports whether text may go into a JSON column. JSON allows half of a surrogate
// pair, as in "\ud800", but for one such value DuckDB refuses the whole column.
func isReadableJSON(text []byte) bool {
	if !jsonline.Valid(text) {
		return false
	}
	for {
		i := bytes.IndexByte(text, '\\')
		if i < 0 {
			return true
		}
		switch text = text[i:]; surrogateAt(text) {
		case highSurrogate:
			if surrogateAt(text[6:]) != lowSurrogate {
				return false
			}
			text = text[12:]
		case lowSurrogate:
			return false
		default:
			text = text[2:]
		}
	}
}

const highSurrogate, lowSurrogate = 0xd800, 0xdc00

// surrogateAt returns one of the two constants if valid JSON continues with the escape of such a half.
func surrogateAt(text []byte) uint64 {
	if !bytes.HasPrefix(text, []byte(`\u`)) {
		return 0
	}
	code, _ := strconv.ParseUint(string(text[2:6]), 16, 16) // valid JSON has four digits here
	return code &^ 0x3ff
}
