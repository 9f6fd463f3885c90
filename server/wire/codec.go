package wire

import (
	"math"
	"sync"

	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/firndb/firn"
)

// codec goes through the fields of a message in order, and either writes them or
// reads them. So each message lists its fields once, and the two directions
// cannot differ.
//
// Several goroutines may write the same message: a field is only set if reading
// is true.
type codec struct {
	reading bool
	in      reader // if reading
	out     []byte // otherwise: the body so far
}

var codecs = sync.Pool{New: func() any { return new(codec) }}

// appendFields appends the body of a message.
func appendFields(dst []byte, m Message) []byte {
	c := codecs.Get().(*codec)
	c.out = dst
	m.fields(c)
	dst = c.out
	*c = codec{}
	codecs.Put(c)
	return dst
}

// ParseInto is like Parse, but parses into m, which must be of the frame's kind,
// and empty but for lists, which are extended.
func ParseInto(m Message, body []byte) error {
	c := codecs.Get().(*codec)
	c.reading, c.in.body = true, body
	m.fields(c)
	failed := c.in.finish()
	*c = codec{}
	codecs.Put(c)
	if failed != "" {
		return firn.Errorf(firn.ErrInvalid, "the body of a %v frame (%d bytes) is malformed at its %s", m.Kind(), len(body), failed)
	}
	return nil
}

// begin starts an array of this many fields. Pass its result to end.
func (c *codec) begin(fields int) (later int) { return c.beginWith(fields, 0) }

// beginWith is like begin, for an array with optional fields at its end. The
// argument says how many of them are written. The result is how many follow:
// these, or if the message is read, as many as the other side has sent, which can
// be more than this release knows. Subtract those that were listed, and pass the
// rest to end.
func (c *codec) beginWith(fields, optional int) (later int) {
	if c.reading {
		return c.in.begin(fields)
	}
	c.out = appendArray(c.out, fields+optional)
	return optional
}

// oneIf counts an optional field.
func oneIf(written bool) int {
	if written {
		return 1
	}
	return 0
}

// end ends an array of fields. It skips those that a later release has added.
func (c *codec) end(later int) {
	if c.reading {
		c.in.end(later)
	}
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

// list is an array of values of one type. A longer one than limit is refused.
func list[T any](c *codec, items *[]T, limit int, fields func(*T)) {
	if !c.reading {
		c.out = appendArray(c.out, len(*items))
		for i := range *items {
			fields(&(*items)[i])
		}
		return
	}
	n := c.in.array()
	if n > limit {
		c.in.fail("counts: one is over its limit")
		return
	}
	// The list grows with what was read, not to the number that is announced.
	for ; n > 0 && c.in.failed == ""; n-- {
		var item T
		*items = append(*items, item)
		fields(&(*items)[len(*items)-1])
	}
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
// returns whether it did.
func (c *codec) isNil(missing bool) bool {
	if c.reading {
		return c.in.isNil()
	}
	if missing {
		c.out = append(c.out, msgpcode.Nil)
	}
	return missing
}

func (c *codec) bool(v *bool) {
	if c.reading {
		*v = c.in.bool()
	} else {
		c.out = appendBool(c.out, *v)
	}
}

func (c *codec) uint(v *uint64) {
	if c.reading {
		*v = c.in.uint()
	} else {
		c.out = appendUint(c.out, *v)
	}
}

// limited reads an unsigned number, and refuses one above the limit.
func (c *codec) limited(limit uint64, fault string) uint64 {
	n := c.in.uint()
	if n > limit {
		c.in.fail(fault)
		return 0
	}
	return n
}

func (c *codec) uint32(v *uint32) {
	if c.reading {
		*v = uint32(c.limited(math.MaxUint32, "integers: one is over 32 bits"))
	} else {
		c.out = appendUint(c.out, uint64(*v))
	}
}

func (c *codec) int(v *int) {
	if c.reading {
		*v = int(c.limited(math.MaxInt, "count: it is too large"))
	} else {
		c.out = appendUint(c.out, uint64(*v))
	}
}

// oneOf is a number from least to most. Others are refused.
func oneOf[T ~uint8](c *codec, v *T, least, most T, fault string) {
	if !c.reading {
		c.out = appendUint(c.out, uint64(*v))
		return
	}
	n := c.limited(uint64(most), fault)
	if n < uint64(least) {
		c.in.fail(fault)
	}
	*v = T(n)
}

// anyOf is a number to which later releases may add values. One that does not fit
// becomes 255, which has no meaning either.
func anyOf[T ~uint8](c *codec, v *T) {
	if c.reading {
		*v = T(min(c.in.uint(), math.MaxUint8))
	} else {
		c.out = appendUint(c.out, uint64(*v))
	}
}

func (c *codec) string(v *string) {
	if c.reading {
		*v = c.in.string()
	} else {
		c.out = appendString(c.out, *v)
	}
}

func (c *codec) strings(v *[]string, limit int) { list(c, v, limit, c.string) }

// bin is bytes. Those that were read point into the body.
func (c *codec) bin(v *[]byte) {
	if c.reading {
		*v = c.in.bin()
	} else {
		c.out = appendBin(c.out, *v)
	}
}

func (c *codec) binOrNil(v *[]byte) {
	if !c.isNil(*v == nil) {
		c.bin(v)
	}
}

// fixed is bytes of a fixed number. Others are refused.
func (c *codec) fixed(v []byte, fault string) {
	if !c.reading {
		c.out = appendBin(c.out, v)
		return
	}
	if b := c.in.bin(); len(b) == len(v) {
		copy(v, b)
	} else {
		c.in.fail(fault)
	}
}
