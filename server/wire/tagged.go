package wire

import (
	"cmp"
	"math"
	"reflect"
	"time"

	"github.com/firndb/firn"
)

// byHand has the types that are not sent as their declaration says.
var byHand = map[reflect.Type]func(*codec, reflect.Value){}

func init() {
	codeByHand((*codec).id)
	codeByHand(func(c *codec, id *[16]byte) { c.id((*firn.ID)(id)) })
	codeByHand((*codec).time)
	codeByHand((*codec).duration)
	codeByHand((*codec).rate)
	codeByHand((*codec).expectation)
	codeByHand((*codec).point)
	codeByHand((*codec).life)
	codeByHand((*codec).query)
	codeByHand(func(c *codec, m *firn.Match) { c.match(m, new(namesMax)) })
	codeByHand((*codec).recurrence)
	codeByHand((*codec).snapshotInfo)
	codeByHand((*codec).sqlValue)
	codeByHand((*codec).sqlRows)
	codeByHand((*codec).namedArgs)
	codeByHand((*codec).viewUsed)
}

func codeByHand[T any](code func(*codec, *T)) {
	byHand[reflect.TypeFor[T]()] = func(c *codec, v reflect.Value) { code(c, v.Addr().Interface().(*T)) }
}

// tagged writes or reads the struct that p points to, as its [Layout] says.
func (c *codec) tagged(p any) {
	v := reflect.ValueOf(p).Elem()
	c.fields(LayoutOf(v.Type()).Fields, v)
}

// fields is an array of fields of the struct v.
func (c *codec) fields(fields []Layout, v reflect.Value) {
	fields = c.known(fields)
	n := len(fields)
	for i := n - 1; !c.reading && i >= 0 && c.isZero(&fields[i], fields[i].in(v)); i-- {
		if fields[i].Optional {
			n = i
		}
	}
	outer := c.begin(n)
	for i := range fields {
		l := &fields[i]
		field := l.in(v)
		if c.value(l, field); l.required && c.reading && field.IsZero() {
			c.fail("field " + l.Name + ": it needs a value")
		}
	}
	c.end(outer)
}

// known returns the fields that the other side knows.
func (c *codec) known(fields []Layout) []Layout {
	for len(fields) > 0 && fields[len(fields)-1].Since > c.version {
		fields = fields[:len(fields)-1]
	}
	return fields
}

// in returns the value of the field in its enclosing struct. An inline pointer is never nil.
func (l *Layout) in(v reflect.Value) reflect.Value {
	for _, i := range l.index {
		if v.Kind() == reflect.Pointer {
			if v.IsNil() {
				v.Set(reflect.New(v.Type().Elem()))
			}
			v = v.Elem()
		}
		v = v.Field(i)
	}
	return v
}

// isZero reports whether a reader gets the same if the value is left out.
func (c *codec) isZero(l *Layout, v reflect.Value) bool {
	switch {
	case l.Fields != nil:
		fields := c.known(l.Fields)
		for i := range fields {
			if !c.isZero(&fields[i], fields[i].in(v)) {
				return false
			}
		}
		return true
	case l.Type == reflect.TypeFor[time.Time]():
		return v.Addr().Interface().(*time.Time).IsZero()
	case v.Kind() == reflect.Slice && !l.Nilable:
		return v.Len() == 0
	}
	return v.IsZero()
}

func (c *codec) value(l *Layout, v reflect.Value) {
	if l.byHand != nil {
		l.byHand(c, v)
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		b := v.Bool()
		if c.bool(&b); c.reading {
			v.SetBool(b)
		}
	case reflect.String:
		s := v.String()
		if c.string(&s); c.reading {
			v.SetString(s)
		}
	case reflect.Int:
		n := uint64(v.Int())
		if within(c, &n, 0, cmp.Or(l.Max, math.MaxInt), tooHigh); c.reading {
			v.SetInt(int64(n))
		}
	case reflect.Uint8, reflect.Uint32, reflect.Uint64:
		c.unsigned(l, v)
	case reflect.Array:
		c.fixed(v.Bytes(), "bytes: a hash has the wrong length")
	case reflect.Struct:
		c.fields(l.Fields, v)
	case reflect.Pointer:
		if c.isNil(v.IsNil()) {
			return
		}
		if c.reading {
			v.Set(reflect.New(l.Elem.Type))
		}
		c.value(l.Elem, v.Elem())
	case reflect.Slice:
		if c.left > 0 && !(l.Nilable && c.isNil(v.IsNil())) {
			c.slice(l, v)
		}
	}
}

const tooHigh = "integers: one is over its limit"

func (c *codec) unsigned(l *Layout, v reflect.Value) {
	n := v.Uint()
	if c.uint(&n); !c.reading {
		return
	}
	if v.Kind() == reflect.Uint8 && l.Max == 0 { // as in [anyOf]
		n = min(n, math.MaxUint8)
	}
	if v.OverflowUint(n) || l.Max > 0 && n > l.Max {
		c.fail(tooHigh)
		return
	}
	v.SetUint(n)
}

// slice is bytes, or a list.
func (c *codec) slice(l *Layout, v reflect.Value) {
	if l.Elem == nil {
		b := v.Bytes()
		if c.bin(&b); c.reading {
			v.SetBytes(b)
		}
		return
	}
	outer, first := c.begin(v.Len()), 0
	if c.reading {
		if uint64(c.left) > cmp.Or(l.Max, anyNumber) || !c.in.reserve(c.left, l.Elem.Type.Size()) {
			c.fail(overLimit)
			c.left = 0
		}
		if l.Nilable && v.IsNil() {
			v.Set(reflect.MakeSlice(l.Type, 0, 0))
		}
		first = v.Len()
		v.Grow(c.left)
		v.SetLen(first + c.left)
		v.Slice(first, v.Len()).Clear() // the list may have been used before
	}
	for i := first; i < v.Len() && c.in.failed == ""; i++ {
		c.value(l.Elem, v.Index(i))
	}
	c.left = outer
}
