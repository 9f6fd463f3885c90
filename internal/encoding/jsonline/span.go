package jsonline

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"strings"
)

// Span returns the length of the JSON value at the beginning of b, if it is valid, has no
// space between its parts, and is not deeply nested. Otherwise it returns 0, and
// encoding/json has to decide. It does not check UTF-8.
//
// Nearly all events are like that, and each is checked whenever it is sent as JSON.
// BenchmarkCompact compares this with encoding/json, which takes about ten times as long.
func Span(b []byte) int { return valueEnd(b, 0, 64) }

func isCompact(b []byte) bool { return len(b) > 0 && Span(b) == len(b) }

// The functions below return the index after what begins at b[i], or 0.

func valueEnd(b []byte, i, depthLeft int) int {
	switch at(b, i) {
	case '"':
		return stringEnd(b, i)
	case '{':
		return containerEnd(b, i, '}', depthLeft)
	case '[':
		return containerEnd(b, i, ']', depthLeft)
	case 't':
		return wordEnd(b, i, "true")
	case 'f':
		return wordEnd(b, i, "false")
	case 'n':
		return wordEnd(b, i, "null")
	}
	return numberEnd(b, i)
}

func at(b []byte, i int) byte {
	if i < len(b) {
		return b[i]
	}
	return 0
}

func containerEnd(b []byte, i int, closing byte, depthLeft int) int {
	if at(b, i+1) == closing {
		return i + 2
	}
	for depthLeft > 0 {
		if closing == '}' {
			if i = stringEnd(b, i+1); i == 0 || at(b, i) != ':' {
				return 0
			}
		}
		if i = valueEnd(b, i+1, depthLeft-1); i == 0 || at(b, i) != ',' && at(b, i) != closing {
			return 0
		}
		if b[i] == closing {
			return i + 1
		}
	}
	return 0
}

func wordEnd(b []byte, i int, word string) int {
	if end := i + len(word); end <= len(b) && string(b[i:end]) == word {
		return end
	}
	return 0
}

func stringEnd(b []byte, i int) int {
	if at(b, i) != '"' {
		return 0
	}
	for i++; ; i++ {
		// Eight bytes at a time, up to the first control character, quote or backslash.
		const ones, highs = 0x0101010101010101, 0x8080808080808080
		for ; i+8 <= len(b); i += 8 {
			x := binary.LittleEndian.Uint64(b[i:])
			if found := ((x - ' '*ones) | (x ^ '"'*ones - ones) | (x ^ '\\'*ones - ones)) &^ x & highs; found != 0 {
				i += bits.TrailingZeros64(found) / 8
				break
			}
		}
		switch c := at(b, i); {
		case c == '"':
			return i + 1
		case c < ' ':
			return 0
		case c != '\\':
		case strings.IndexByte(`"\/bfnrt`, at(b, i+1)) >= 0:
			i++
		case at(b, i+1) != 'u' || i+6 > len(b) || len(bytes.TrimLeft(b[i+2:i+6], "0123456789abcdefABCDEF")) > 0:
			return 0
		}
	}
}

func numberEnd(b []byte, i int) int {
	if at(b, i) == '-' {
		i++
	}
	if at(b, i) == '0' {
		i++
	} else {
		i = digitsEnd(b, i)
	}
	if i > 0 && at(b, i) == '.' {
		i = digitsEnd(b, i+1)
	}
	if i > 0 && (at(b, i) == 'e' || at(b, i) == 'E') {
		if i++; at(b, i) == '+' || at(b, i) == '-' {
			i++
		}
		i = digitsEnd(b, i)
	}
	return i
}

func digitsEnd(b []byte, i int) (end int) {
	for ; '0' <= at(b, i) && at(b, i) <= '9'; i++ {
		end = i + 1
	}
	return end
}
