package mapping

import (
	"strings"
	"unicode"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Row is a row of a table, or the members of a JSON object.
type Row struct {
	Columns   []string // must not change once the row was mapped
	Values    []Value
	Related   *Related     // nil: the row is from a file
	Delimited bool         // the row is a line of a table in a file; messages give a column's number beside its name
	Types     []ColumnType // nil: each cell has its own type

	names []string // in JSON, if they differ from Columns
}

// Related is what the other tables of a database say about a row.
type Related struct {
	Tags     []string
	IsReused bool   // its stream is archived, and a live one has the same id
	LinkID   string // of the link that has put it into its stream; "": none
}

// ColumnType says what all cells of a table's column have in common.
type ColumnType uint8

// The types of columns. Only the cells of Integers become JSON numbers.
const (
	Integers ColumnType = 1 << iota
	Texts
	Mixed = Integers | Texts
)

// TypeOf returns the type of a cell that is not null. An integer has no zero in front, and is
// small enough for every reader of JSON.
func TypeOf(cell string) ColumnType {
	cell = strings.TrimSpace(cell)
	if digits := strings.TrimPrefix(cell, "-"); isPlainNumber(digits) && cell != "-0" {
		return Integers
	}
	return Texts
}

func isPlainNumber(text string) bool {
	return isDigits(text) && len(text) < 16 && (text[0] != '0' || text == "0")
}

// Value is the content of one column. The zero Value is null.
type Value struct {
	Text string
	Kind Kind
}

// Kind says how a value was written.
type Kind uint8

// The kinds of values.
const (
	Null   Kind = iota
	Cell        // text of a table, which may be a number or JSON
	String      // the content of a JSON string
	JSON        // any other JSON value; it is valid
	Bytes       // a payload that was written as bytes, which may be JSON
	Quoted      // a cell that would be null without its quotes
)

func (v Value) isObject() bool { return strings.HasPrefix(v.Text, "{") }

// json returns the value as JSON. A cell is a string, unless it is a plain integer.
func (v Value) json() []byte {
	switch {
	case v.Kind == Null:
		return []byte("null")
	case v.Kind == JSON, v.Kind == Cell && isPlainNumber(v.Text):
		return []byte(v.Text)
	}
	return jsonline.AppendString(nil, v.Text)
}

// member returns a member of a value that holds a JSON object, or null.
func (v Value) member(name string) Value {
	members, _ := jsonline.Members([]byte(v.Text))
	var similar Value
	for i := range members {
		if members[i].Name == name {
			return valueOf(&members[i])
		}
		if similar.Kind == Null && normalize(members[i].Name) == normalize(name) {
			similar = valueOf(&members[i])
		}
	}
	return similar
}

// scalar unwraps MongoDB's {"$oid": …}, {"$date": …} and the like.
func (v Value) scalar() Value {
	for v.Kind == JSON && v.isObject() {
		members, _ := jsonline.Members([]byte(v.Text))
		if len(members) != 1 || !strings.HasPrefix(members[0].Name, "$") {
			break
		}
		v = valueOf(&members[0])
	}
	return v
}

func valueOf(m *jsonline.Member) Value {
	switch m.Value[0] {
	case 'n':
		return Value{}
	case '"':
		text, _ := m.String()
		return Value{text, String}
	}
	return Value{string(m.Value), JSON}
}

func rowOf(members []jsonline.Member) Row {
	row := Row{Columns: make([]string, len(members)), Values: make([]Value, len(members))}
	for i := range members {
		row.Columns[i], row.Values[i] = members[i].Name, valueOf(&members[i])
	}
	return row
}

// value returns the value of a column, or null if there is no such column.
func (r *Row) value(column string) Value {
	if i := indexOf(r.Columns, column); i >= 0 {
		return r.Values[i]
	}
	return Value{}
}

// object returns the whole row as a JSON object.
func (r *Row) object() Value {
	var o jsonline.Object
	for i, given := range r.Columns {
		if name := r.name(i); name != "" && (given != "" || r.Values[i].Text != "") {
			o.JSON(name, r.json(i))
		}
	}
	return Value{string(o.Bytes()), JSON}
}

func (r *Row) name(column int) string {
	if r.names == nil {
		return r.Columns[column]
	}
	return r.names[column]
}

// json returns a column's value as JSON.
func (r *Row) json(column int) []byte {
	switch v := r.Values[column]; {
	case r.Types == nil || v.Kind != Cell:
		return v.json()
	case r.Types[column] == Integers && TypeOf(v.Text) == Integers:
		return []byte(strings.TrimSpace(v.Text))
	default:
		return jsonline.AppendString(nil, v.Text)
	}
}

// normalize makes stream_id, streamId and "Stream ID" the same name.
func normalize(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
