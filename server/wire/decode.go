package wire

import "github.com/vmihailenco/msgpack/v5/msgpcode"

// reader reads the values of a body that comes from the network. failed
// describes the first fault; everything read after it is zero. The reader
// accepts every MessagePack form of a value, not only the shortest, because
// other libraries write others.
//
// Anybody can connect to a port, and a MessagePack library trusts its input too
// much for that: it accepts nil for any value and bytes for a string, wraps
// negative numbers around, allocates what a length announces, and recurses when
// it skips arrays. The reader compares each length and count with the number of
// bytes that are left, and nothing in it recurses.
type reader struct {
	body   []byte
	at     int // everything before this offset was read
	failed string

	skipped  bool   // it has met fields that this release does not know
	reserved uint64 // bytes of memory for the items of lists
}

func (r *reader) fail(where string) {
	if r.failed == "" {
		r.failed = where
	}
	r.at = len(r.body)
}

// finish returns where the body is malformed, or "". Bytes after the last value
// are a fault, too.
func (r *reader) finish() string {
	if r.failed == "" && r.left() > 0 {
		r.fail("end: bytes are left over")
	}
	return r.failed
}

func (r *reader) left() int { return len(r.body) - r.at }

// code returns the byte that says which kind of value comes next, without
// reading it.
func (r *reader) code() byte {
	if r.at == len(r.body) {
		r.fail("end: it is truncated")
		return 0
	}
	return r.body[r.at]
}

func isUnsigned(code byte) bool {
	return code <= msgpcode.PosFixedNumHigh || code >= msgpcode.Uint8 && code <= msgpcode.Uint64
}

func isSigned(code byte) bool {
	return code >= msgpcode.NegFixedNumLow || code >= msgpcode.Int8 && code <= msgpcode.Int64
}

func isArray(code byte) bool {
	return msgpcode.IsFixedArray(code) || code == msgpcode.Array16 || code == msgpcode.Array32
}

// next returns the next n bytes without copying them.
func (r *reader) next(n int) []byte {
	if n < 0 || n > r.left() { // negative: a length of 32 bits in an int of 32 bits
		r.fail("lengths: more is announced than there is")
		return nil
	}
	b := r.body[r.at : r.at+n : r.at+n]
	r.at += n
	return b
}

// bigEndian reads a number of size bytes, after the byte with its code.
func (r *reader) bigEndian(size int) (v uint64) {
	if r.left() <= size {
		r.fail("lengths: more is announced than there is")
		return 0
	}
	for _, b := range r.body[r.at+1 : r.at+1+size] {
		v = v<<8 | uint64(b)
	}
	r.at += 1 + size
	return v
}

func (r *reader) isNil() bool {
	if r.left() > 0 && r.code() == msgpcode.Nil {
		r.at++
		return true
	}
	return false
}

func (r *reader) bool() bool {
	c := r.code()
	if c != msgpcode.True && c != msgpcode.False {
		r.fail("booleans")
		return false
	}
	r.at++
	return c == msgpcode.True
}

// integer reads an integer. If negative is true, its value is int64(v).
func (r *reader) integer() (v uint64, negative bool) {
	switch c := r.code(); {
	case isUnsigned(c):
		return r.unsigned(c), false
	case c >= msgpcode.NegFixedNumLow:
		r.at++
		return uint64(int8(c)), true
	case isSigned(c):
		size := 1 << (c - msgpcode.Int8)
		unused := 64 - 8*size
		signed := int64(r.bigEndian(size)<<unused) >> unused
		return uint64(signed), signed < 0
	}
	r.fail("integers")
	return 0, false
}

// unsigned reads a number whose code says that it is unsigned. At the end of
// the body the code is 0, which is one of these.
func (r *reader) unsigned(code byte) uint64 {
	if code <= msgpcode.PosFixedNumHigh {
		r.at = min(r.at+1, len(r.body))
		return uint64(code)
	}
	return r.bigEndian(1 << (code - msgpcode.Uint8))
}

func (r *reader) uint() uint64 {
	if c := r.code(); isUnsigned(c) {
		return r.unsigned(c)
	}
	v, negative := r.integer()
	if negative {
		r.fail("integers: one is negative")
		return 0
	}
	return v
}

func (r *reader) int() int64 {
	v, negative := r.integer()
	if !negative && int64(v) < 0 {
		r.fail("integers: one is over 63 bits")
		return 0
	}
	return int64(v)
}

// array reads the number of values in an array. Each value has at least one
// byte, so a number above the bytes that are left is refused before memory is
// allocated.
func (r *reader) array() (n int) {
	switch c := r.code(); {
	case msgpcode.IsFixedArray(c):
		r.at++
		n = int(c & msgpcode.FixedArrayMask)
	case c == msgpcode.Array16:
		n = int(r.bigEndian(2))
	case c == msgpcode.Array32:
		n = int(r.bigEndian(4))
	default:
		r.fail("arrays")
	}
	if n < 0 || n > r.left() { // negative: a count of 32 bits in an int of 32 bits
		r.fail("counts: more is announced than there is")
		return 0
	}
	return n
}

// reserve reports whether n more items of this size may be allocated. An item without fields is one
// byte in the body, so without a limit, a frame could take hundreds of times its size.
func (r *reader) reserve(n int, size uintptr) bool {
	const growthMax, spareBytes = 32, 16 << 10
	r.reserved += uint64(n) * uint64(size)
	return r.reserved <= growthMax*uint64(len(r.body))+spareBytes
}

// begin starts an array that makes no sense without its first elements. It returns the number of
// further ones; pass it to end.
func (r *reader) begin(known int) (later int) {
	n := r.array()
	if n < known {
		r.fail("fields: some are missing")
		return 0
	}
	return n - known
}

// end skips n unknown fields. It counts nested values instead of recursing.
func (r *reader) end(n int) {
	r.skipped = r.skipped || n > 0
	for left := uint64(n); left > 0 && r.failed == ""; left-- {
		switch c := r.code(); {
		case isArray(c):
			left += uint64(r.array())
		case msgpcode.IsString(c), msgpcode.IsBin(c):
			r.item()
		case c == msgpcode.Nil, c == msgpcode.False, c == msgpcode.True:
			r.at++
		case isUnsigned(c), isSigned(c):
			r.integer()
		default:
			r.fail("fields: one has an unsupported type")
		}
	}
}

func (r *reader) string() string {
	if !msgpcode.IsString(r.code()) {
		r.fail("strings")
		return ""
	}
	b, _ := r.item()
	return string(b)
}

// bin reads a bin without copying it.
func (r *reader) bin() []byte {
	if !msgpcode.IsBin(r.code()) {
		r.fail("bytes")
		return nil
	}
	b, _ := r.item()
	return b
}

// item reads a str, for which name is true, or a bin, without copying it.
func (r *reader) item() (b []byte, name bool) {
	c := r.code()
	var size int // of the length
	switch c {
	case msgpcode.Str8, msgpcode.Bin8:
		size = 1
	case msgpcode.Str16, msgpcode.Bin16:
		size = 2
	case msgpcode.Str32, msgpcode.Bin32:
		size = 4
	default:
		if !msgpcode.IsFixedString(c) {
			r.fail("items: one is neither a name nor a record")
			return nil, false
		}
		r.at++
		return r.next(int(c & msgpcode.FixedStrMask)), true
	}
	n := int(r.bigEndian(size))
	return r.next(n), !msgpcode.IsBin(c)
}
