package past

import (
	"encoding/binary"
	"math"

	"github.com/firndb/firn"
)

// The body of a version. Numbers are uvarints, unless a size is given.
//
//	2 * (until - since), plus 1 if it is partial
//	the length of its children's ids, and these: 8 bytes each, oldest first
//	the length of the key, and the key
//	for each column a tag, and what that announces
const (
	tagNull       = iota
	tagInteger    // a signed varint
	tagReal       // 8 bytes
	tagShared     // a text's key in 8 bytes; how many of its bytes begin the value; the length of the rest; the rest
	tagLastShared // the same, and no later version uses the text
	tagText       // plus the length; then the text
)

// Ended is a version on its way into the past.
type Ended struct {
	Key          string
	Since, Until firn.Position
	Ordinal      int // differs among the rows that the event at Until changes
	Partial      bool
	Values       []any // nil, int64, float64 or string; at most 256
	Next         []any // the values from Until on; nil: the row has ended
}

func (e *Ended) appendHeader(b []byte, children []id) []byte {
	lasted := uint64(e.Until-e.Since) << 1
	if e.Partial {
		lasted++
	}
	b = binary.AppendUvarint(b, lasted)
	b = appendIDs(binary.AppendUvarint(b, 8*uint64(len(children))), children...)
	return append(binary.AppendUvarint(b, uint64(len(e.Key))), e.Key...)
}

func appendValue(b []byte, value any) []byte {
	switch value := value.(type) {
	case int64:
		return binary.AppendVarint(append(b, tagInteger), value)
	case float64:
		return binary.LittleEndian.AppendUint64(append(b, tagReal), math.Float64bits(value))
	case string:
		return append(binary.AppendUvarint(b, tagText+uint64(len(value))), value...)
	}
	return append(b, tagNull)
}

// Version is where a [Scan] or a [Walk] stands. It is valid until that moves.
type Version struct {
	Key          []byte
	Since, Until firn.Position
	Partial      bool

	id       id
	children []byte
	fields   []field // the columns that were decoded so far
	unread   decoder

	texts Table
	text  []byte // a buffer for shared texts
}

// field is a column as it is stored.
type field struct {
	tag, number uint64
	common      uint64
	text        []byte
}

func (v *Version) decode(e entry) error {
	d := decoder{rest: e.body}
	lasted := d.uvarint()
	v.id, v.Until = e.id, e.id.until()
	v.Since, v.Partial = v.Until-firn.Position(lasted>>1), lasted&1 == 1
	v.children = d.bytes(d.uvarint())
	v.Key = d.bytes(d.uvarint())
	v.fields, v.unread = v.fields[:0], d
	return d.err()
}

func (d *decoder) field() (f field) {
	switch f.tag = d.uvarint(); f.tag {
	case tagNull:
	case tagInteger:
		f.number = d.uvarint()
	case tagReal:
		f.number = d.fixed()
	case tagShared, tagLastShared:
		f.number, f.common = d.fixed(), d.uvarint()
		f.text = d.bytes(d.uvarint())
	default:
		f.text = d.bytes(f.tag - tagText)
	}
	return f
}

// Result receives the value of a column.
type Result interface {
	ResultInt64(int64)
	ResultFloat(float64)
	ResultRawText([]byte) // must not keep the bytes
}

// Column passes a column to result, unless it is NULL.
func (v *Version) Column(i int, result Result) error {
	for len(v.fields) <= i {
		v.fields = append(v.fields, v.unread.field())
	}
	switch f := &v.fields[i]; f.tag {
	case tagNull:
	case tagInteger:
		result.ResultInt64(int64(f.number>>1) ^ -int64(f.number&1))
	case tagReal:
		result.ResultFloat(math.Float64frombits(f.number))
	case tagShared, tagLastShared:
		_, shared, err := v.texts.Ceiling(int64(f.number), int64(f.number), v.text[:0])
		if err != nil {
			return err
		}
		if uint64(len(shared)) < f.common {
			return ErrCorrupt
		}
		v.text = shared[:f.common]
		v.text = append(v.text, f.text...)
		result.ResultRawText(v.text)
	default:
		result.ResultRawText(f.text)
	}
	return v.unread.err()
}

// since spares a scan the decoding of versions that it skips.
func (e entry) since() firn.Position {
	lasted, _ := binary.Uvarint(e.body)
	return e.id.until() - firn.Position(lasted>>1)
}

// ID returns a number that no other version of the view has.
func (v *Version) ID() int64 { return int64(v.id) }
