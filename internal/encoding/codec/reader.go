// Package codec reads and writes the fields of binary formats: numbers, and bytes
// with their length before them.
package codec

import (
	"encoding/binary"
	"math"
)

// Text is a string, or its bytes.
type Text interface{ string | []byte }

// AppendBytes appends the length of b, as a uvarint, and b.
func AppendBytes[T Text](dst []byte, b T) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
}

// Reader reads the fields of a binary format from bytes that may be damaged or
// hostile. After the first error, all further fields are zero, so a caller
// checks for errors only once, at the end.
type Reader struct {
	Rest   []byte
	Failed string // where the first error was found; "": there is none
}

// Fail records an error, unless there was one before.
func (r *Reader) Fail(where string) {
	if r.Failed == "" {
		r.Failed = where
	}
	r.Rest = nil
}

// Done reports whether everything was read without an error. Bytes after the
// last field are an error as well.
func (r *Reader) Done() bool {
	if len(r.Rest) > 0 {
		r.Fail("end")
	}
	return r.Failed == ""
}

// Uvarint reads a number in its shortest form, which is the only one that is
// ever written. So equal contents have equal bytes.
func (r *Reader) Uvarint() uint64 {
	if b := r.Rest; len(b) > 0 && b[0] < 0x80 { // most numbers are small
		r.Rest = b[1:]
		return uint64(b[0])
	}
	v, n := binary.Uvarint(r.Rest)
	if n <= 0 || n > 1 && r.Rest[n-1] == 0 { // cut short, over 64 bits, or not the shortest form
		r.Fail("numbers")
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}

// Varint reads what binary.AppendVarint has appended.
func (r *Reader) Varint() int64 {
	u := r.Uvarint()
	return int64(u>>1) ^ -int64(u&1)
}

// Uvarint32 reads a uvarint that must fit into 32 bits.
func (r *Reader) Uvarint32() uint32 {
	v := r.Uvarint()
	if v > math.MaxUint32 {
		r.Fail("numbers")
		return 0
	}
	return uint32(v)
}

// Count reads the number of elements that follow. Each takes at least a byte,
// so a count above the number of remaining bytes is refused before memory is
// allocated for it.
func (r *Reader) Count() int {
	n := r.Uvarint()
	if n > uint64(len(r.Rest)) {
		r.Fail("counts")
		return 0
	}
	return int(n)
}

// Take reads n bytes. It returns nil if there are not so many. The result
// points into the bytes that are read.
func (r *Reader) Take(n int) []byte {
	if n > len(r.Rest) {
		r.Fail("lengths")
		return nil
	}
	b := r.Rest[:n:n]
	r.Rest = r.Rest[n:]
	return b
}

// Bytes reads what AppendBytes has appended.
func (r *Reader) Bytes() []byte { return r.Take(int(min(r.Uvarint(), math.MaxInt32))) }

func (r *Reader) Byte() byte {
	if b := r.Take(1); b != nil {
		return b[0]
	}
	return 0
}

// Uint16 reads a big-endian number.
func (r *Reader) Uint16() uint16 {
	if b := r.Take(2); b != nil {
		return binary.BigEndian.Uint16(b)
	}
	return 0
}

// Uint64 reads a big-endian number.
func (r *Reader) Uint64() uint64 {
	if b := r.Take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}
