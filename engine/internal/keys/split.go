package keys

import "bytes"

// Split returns the length of a key's prefix. In e, i, s and v keys the prefix
// ends with the 0x00 after the stream's name, in t keys with the one after the
// hash. In all others it is the whole key.
func Split(key []byte) int {
	if len(key) == 0 {
		return 0
	}
	name := 0
	switch key[0] {
	case PrefixEvent:
		name = 1 + 4
	case PrefixIndex, PrefixLife, PrefixSnapshot:
		name = 1
	case PrefixTerm:
		name = termPrefixBytes - 1
	default:
		return len(key)
	}
	if name < len(key) {
		if end := bytes.IndexByte(key[name:], NameEnd); end >= 0 {
			return name + end + 1
		}
	}
	return len(key)
}

// ImmediateSuccessor returns the smallest prefix after the prefix a. If a ends
// with the 0x00 of a name, this byte becomes 0x01, because a second 0x00 after
// it would leave the prefix unchanged.
func ImmediateSuccessor(dst, a []byte) []byte {
	dst = append(dst, a...)
	if n := len(dst); n > 0 && dst[n-1] == NameEnd && Split(append(a[:len(a):len(a)], NameEnd)) == len(a) {
		dst[n-1]++
		return dst
	}
	return append(dst, NameEnd)
}
