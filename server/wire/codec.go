package wire

import (
	"math"
	"sync"
	"unsafe"

	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/firndb/firn"
)

// codec goes through the fields of a message in order, and either writes them or
// reads them. So the two directions cannot differ.
//
// A field beyond the end of its array is neither written nor read, and so stays zero. The most frequent
// messages test left only to save those calls.
//
// Several goroutines may write the same message: a field is only set if reading
// is true.
type codec struct {
	reading bool
	left    int     // elements of the current array that are still to come
	version Version // of the other side
	in      reader  // if reading
	out     []byte  // otherwise: the body so far
}

var codecs = sync.Pool{New: func() any { return new(codec) }}

// writer returns a codec that appends one value to dst.
func writer(dst []byte) codec { return codec{left: 1, version: ProtocolVersion, out: dst} }

// AppendBody appends the body of a message.
func AppendBody(dst []byte, m Message) []byte { return Version(ProtocolVersion).appendBody(dst, m) }

func (v Version) appendBody(dst []byte, m Message) []byte {
	c := codecs.Get().(*codec)
	c.left, c.version, c.out = 1, v, dst
	c.message(m)
	dst, c.out = c.out, nil
	codecs.Put(c)
	return dst
}

// ParseInto is like Parse, but parses into m, which must be of the frame's kind,
// and empty but for lists, which are extended.
func ParseInto(m Message, body []byte) error { return Version(ProtocolVersion).parseInto(m, body) }

func (v Version) parseInto(m Message, body []byte) error {
	c := codecs.Get().(*codec)
	c.reading, c.left, c.version, c.in.body = true, 1, v, body
	c.message(m)
	failed, skipped := c.in.finish(), c.in.skipped
	c.reading, c.in = false, reader{}
	codecs.Put(c)
	if failed != "" {
		return firn.Errorf(firn.ErrInvalid, "the body of a %v frame (%d bytes) is malformed at its %s", m.Kind(), len(body), failed)
	}
	if list, ok := m.(*DefinitionList); ok && v == ProtocolVersionMin { // such a node has no other rules
		for i := range list.Definitions {
			list.Definitions[i].Lenient = list.Definitions[i].Numbers != ""
		}
	}
	if skipped && isStrict(m) {
		return firn.Errorf(firn.ErrUnsupported, "the %v request has a field that the node does not know, so nothing was done; upgrade the node to the client's release", m.Kind())
	}
	return nil
}

// handWritten is a message that lists its fields itself, and has their layout in its comment.
type handWritten interface{ fields(c *codec) }

func (c *codec) message(m Message) {
	if own, ok := m.(handWritten); ok {
		own.fields(c)
	} else {
		c.taggedMessage(m)
	}
}

// next moves on to the next element of the current array, and reports whether there is one.
func (c *codec) next() bool {
	if c.left == 0 {
		return false
	}
	c.left--
	return true
}

// begin starts an array, which has n elements if it is written. Pass the result to end.
func (c *codec) begin(n int) (outer int) {
	if !c.next() {
		return 0
	}
	outer = c.left
	if c.reading {
		c.left = c.in.array()
	} else {
		c.left, c.out = n, appendArray(c.out, n)
	}
	return outer
}

// end ends an array. It skips the fields that a later release has added.
func (c *codec) end(outer int) {
	if c.left > 0 && c.reading {
		c.in.end(c.left)
	}
	c.left = outer
}

// length returns how many fields to write: the required ones, and the optional ones up to the last
// that is set.
func length(required int, isSet ...bool) int {
	for n := len(isSet); n > 0; n-- {
		if isSet[n-1] {
			return required + n
		}
	}
	return required
}

// fail refuses the message that is being read. The words follow "malformed at
// its".
func (c *codec) fail(where string) {
	if c.reading {
		c.in.fail(where)
	}
}

// anyNumber is the limit of lists that are limited by the size of a frame alone.
const anyNumber = math.MaxInt

// admit reports whether the items of the list that is being read may be allocated.
func (c *codec) admit(limit int, itemBytes uintptr) bool {
	if c.left > limit || !c.in.reserve(c.left, itemBytes) {
		c.in.fail("counts: one is over its limit")
		c.left = 0
	}
	return c.left > 0
}

// list is an array of values of one type. A longer one than limit is refused.
func list[T any](c *codec, items *[]T, limit int, fields func(*T)) {
	var zero T
	outer := c.begin(len(*items))
	if !c.reading {
		for i := range c.left {
			fields(&(*items)[i])
		}
	} else if c.admit(limit, unsafe.Sizeof(zero)) && cap(*items) == 0 {
		*items = make([]T, 0, c.left)
	}
	for c.left > 0 && c.in.failed == "" {
		*items = append(*items, zero)
		fields(&(*items)[len(*items)-1])
	}
	c.left = outer
}

// orNil is a value that may be missing, for which nil is written.
func orNil[T any](c *codec, v **T, fields func(*T)) {
	if c.isNil(*v == nil) {
		return
	}
	if c.reading {
		*v = new(T)
	}
	fields(*v)
}

// isNil writes nil if the value is missing, or reads nil if that comes next. It
// returns false if the value has yet to be written or read.
func (c *codec) isNil(missing bool) bool {
	switch {
	case c.left == 0:
		return true
	case c.reading:
		missing = c.in.isNil()
	case missing:
		c.out = append(c.out, msgpcode.Nil)
	}
	return missing && c.next()
}

// scalar is a value that one function reads, and another writes.
func scalar[T any](c *codec, v *T, read func(*reader) T, write func([]byte, T) []byte) {
	switch {
	case !c.next():
	case c.reading:
		*v = read(&c.in)
	default:
		c.out = write(c.out, *v)
	}
}

func (c *codec) bool(v *bool) {
	switch {
	case !c.next():
	case c.reading:
		*v = c.in.bool()
	default:
		c.out = appendBool(c.out, *v)
	}
}

func (c *codec) uint(v *uint64) {
	switch {
	case !c.next():
	case c.reading:
		*v = c.in.uint()
	default:
		c.out = appendUint(c.out, *v)
	}
}

func (c *codec) int(v *int64) { scalar(c, v, (*reader).int, appendInt) }

// within is a number from least to most. Others are refused.
func within[T ~uint8 | ~uint32 | ~uint64](c *codec, v *T, least, most T, fault string) {
	n := uint64(*v)
	if c.uint(&n); !c.reading {
		return
	}
	if n < uint64(least) || n > uint64(most) {
		c.in.fail(fault)
		return
	}
	*v = T(n)
}

func (c *codec) uint32(v *uint32) { within(c, v, 0, math.MaxUint32, "integers: one is over 32 bits") }

// anyOf is a number to which later releases may add values. One that does not fit
// becomes 255, which has no meaning either.
func anyOf[T ~uint8](c *codec, v *T) {
	n := uint64(*v)
	if c.uint(&n); c.reading {
		*v = T(min(n, math.MaxUint8))
	}
}

func (c *codec) string(v *string) {
	switch {
	case !c.next():
	case c.reading:
		*v = c.in.string()
	default:
		c.out = appendString(c.out, *v)
	}
}

func (c *codec) strings(v *[]string, limit int) { list(c, v, limit, c.string) }

// bin is bytes. Those that were read point into the body.
func (c *codec) bin(v *[]byte) {
	switch {
	case !c.next():
	case c.reading:
		*v = c.in.bin()
	default:
		c.out = appendBin(c.out, *v)
	}
}

// fixed is bytes of a fixed number. Others are refused.
func (c *codec) fixed(v []byte, fault string) {
	b := v
	if c.bin(&b); len(b) != len(v) {
		c.in.fail(fault)
	} else if c.reading {
		copy(v, b)
	}
}
