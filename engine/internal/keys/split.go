package keys

import "bytes"

// Split returns the length of a key's prefix for bloom filters. It ends with the 0x00
// after a name or a hash, or is the whole key; see [Prefix.SplitFrom].
func Split(key []byte) int {
	if len(key) == 0 {
		return 0
	}
	if name := int(byByte[key[0]].SplitFrom); name > 0 && name < len(key) {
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
