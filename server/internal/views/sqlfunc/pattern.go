package sqlfunc

import "bytes"

// pattern is a text that is searched for in linear time.
//
// A query cannot be halted inside a function of ours. bytes.Index compares a long pattern wherever
// a fixed hash matches, which can take minutes for values of megabytes. So long patterns use the
// search of Knuth, Morris and Pratt.
type pattern struct {
	text []byte

	// borders[i] is the length of the longest proper prefix of text[:i+1] that also ends it. A short
	// pattern has none.
	borders []int32
}

const shortPatternBytes = 256

func newPattern(text []byte) pattern {
	p := pattern{text: text}
	if len(text) <= shortPatternBytes {
		return p
	}
	p.borders = make([]int32, len(text))
	for i := 1; i < len(text); i++ {
		p.borders[i] = p.extend(p.borders[i-1], text[i])
	}
	return p
}

// extend returns how many bytes of the pattern match after one more byte.
func (p *pattern) extend(matched int32, next byte) int32 {
	for matched > 0 && p.text[matched] != next {
		matched = p.borders[matched-1]
	}
	if p.text[matched] == next {
		matched++
	}
	return matched
}

// indexIn is like bytes.Index.
func (p *pattern) indexIn(text []byte) int {
	if p.borders == nil {
		return bytes.Index(text, p.text)
	}
	var matched int32
	for i, c := range text {
		matched = p.extend(matched, c)
		if int(matched) == len(p.text) {
			return i + 1 - len(p.text)
		}
	}
	return -1
}

// replaceIn is like bytes.ReplaceAll for a pattern that is not empty. It gives up if the result has
// more than ValueBytesMax.
func (p *pattern) replaceIn(text, with []byte) (result []byte, fits bool) {
	result = make([]byte, 0, len(text)+len(text)/4+len(with))
	for len(result) <= ValueBytesMax {
		i := p.indexIn(text)
		if i < 0 {
			result = append(result, text...)
			break
		}
		result = append(append(result, text[:i]...), with...)
		text = text[i+len(p.text):]
	}
	return result, len(result) <= ValueBytesMax
}
