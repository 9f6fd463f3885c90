package wire

import (
	"cmp"
	"math"
	"reflect"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/firndb/firn"
)

// byHand has the types that are not sent as their declaration says.
var byHand = map[reflect.Type]func(*codec, reflect.Value){}

func init() {
	codeByHand((*codec).id)
	codeByHand(func(c *codec, id *[16]byte) { c.id((*firn.ID)(id)) })
	codeByHand((*codec).time)
	codeByHand((*codec).duration)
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
	// The key ensures that v is a T. Going through an interface would double the cost of a field.
	byHand[reflect.TypeFor[T]()] = func(c *codec, v reflect.Value) { code(c, (*T)(unsafe.Pointer(v.UnsafeAddr()))) }
}

// tagged writes or reads the struct that p points to, as its [Layout] says.
func (c *codec) tagged(p any) {
	v := reflect.ValueOf(p).Elem()
	c.fields(LayoutOf(v.Type()).Fields, v)
}

// bodies has the layout that each kind has last used. It saves the search in [LayoutOf].
var bodies [256]atomic.Pointer[Layout]

func (c *codec) taggedMessage(m Message) {
	v, last := reflect.ValueOf(m).Elem(), &bodies[m.Kind()]
	l := last.Load()
	if l == nil || l.Type != v.Type() {
		l = LayoutOf(v.Type())
		last.Store(l)
	}
	c.fields(l.Fields, v)
}

// fields is an array of fields of the struct v.
func (c *codec) fields(fields []Layout, v reflect.Value) {
	fields = c.known(fields)
	if !c.reading {
		fields = c.needed(fields, v)
	}
	outer := c.begin(len(fields))
	for i := range fields {
		l := &fields[i]
		if c.left > 0 {
			c.value(l, l.in(v))
		}
		if l.Required && c.reading && l.in(v).IsZero() {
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

// needed returns the fields up to the first optional one from which all are zero.
func (c *codec) needed(fields []Layout, v reflect.Value) []Layout {
	for i := len(fields) - 1; i >= 0; i-- {
		if !fields[i].Optional {
			continue
		}
		if !c.areZero(fields[i:], v) {
			break
		}
		fields = fields[:i]
	}
	return fields
}

// in returns the value of the field in its enclosing struct. An inline pointer is never nil.
func (l *Layout) in(v reflect.Value) reflect.Value {
	if l.Name == "_" {
		return reflect.New(l.Type).Elem()
	}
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

// areZero reports whether a reader gets the same if these fields of the struct v are left out.
func (c *codec) areZero(fields []Layout, v reflect.Value) bool {
	for i := range fields {
		l, isZero := &fields[i], false
		switch field := l.in(v); {
		case l.Fields != nil:
			isZero = c.areZero(c.known(l.Fields), field)
		case field.Kind() == reflect.Slice && !l.Nilable:
			isZero = field.Len() == 0
		case l.Type == reflect.TypeFor[time.Time](): // a zero time can have a location
			isZero = field.IsZero() || field.Addr().Interface().(*time.Time).IsZero()
		default:
			isZero = field.IsZero()
		}
		if !isZero {
			return false
		}
	}
	return true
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
		if !l.Nilable || !c.isNil(v.IsNil()) {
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
		if first = v.Len(); c.admit(cmp.Or(int(l.Max), anyNumber), l.Elem.Type.Size()) {
			v.Grow(c.left)
			v.SetLen(first + c.left)
			v.Slice(first, v.Len()).Clear() // the list may have been used before
		} else if l.Nilable && v.IsNil() {
			v.Set(reflect.MakeSlice(l.Type, 0, 0))
		}
	}
	for i := first; i < v.Len() && c.in.failed == ""; i++ {
		c.value(l.Elem, v.Index(i))
	}
	c.left = outer
}
