package sqlfunc

import (
	"cmp"
	"fmt"
	"slices"
	"time"
	"unsafe"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Statement is what the functions share during one run of a statement.
type Statement struct {
	Now   time.Time             // the result of now()
	Clock time.Time             // 'now' in date functions; zero: the machine's clock at its first use
	Warn  func(firn.SQLWarning) // nil: nobody listens

	BeforeMatch func() error // is called by matches, unless it is nil; an error ends the statement

	decimals bool // it reads a decimal column
	numbers       // of the whole statement, except during [Statement.Within]

	metLongText bool    // a long fraction in quotes, which keep an amount's digits, was used as a number
	measurement float64 // an operand that looks like one; 0: none so far
	doubt       func()  // warns at the end of amounts, if there was no measurement
	quotients   quotients

	warned    []*cause
	longSums  map[float64]string
	sorted    map[int64]*sortedValues // by their place in the statement
	seconds   map[int64]int64         // the times that [EquatedDatetime] has seen, by their second
	modifiers memo[modifier]
	zones     memo[*time.Location]

	// Memory that each call uses again.
	buffer []byte
	steps  []modifier
}

// NoteColumn records that the statement reads a column of a type.
func (s *Statement) NoteColumn(typ firn.ColumnType) {
	s.decimals = s.decimals || typ == firn.DecimalColumn
	s.NoteCast(typ)
}

// NoteCast records that the statement casts a value to a type.
func (s *Statement) NoteCast(typ firn.ColumnType) {
	s.amounts = s.amounts || typ == firn.DecimalColumn
	s.measures = s.measures || typ == firn.RealColumn
	s.approximate = s.approximate || s.measures
}

// ReadsDecimals reports whether the statement reads a decimal column.
func (s *Statement) ReadsDecimals() bool { return s.decimals }

// NoteFunction records that the statement calls a function, whose name is in lower case.
func (s *Statement) NoteFunction(name string) {
	name = cmp.Or(originals[name], name)
	s.hasDivision = s.hasDivision || slices.Contains([]string{Div, DivDecimal, DivUntyped, DivSum, DivFloored}, name)
	s.divides = s.divides || s.hasDivision || name == Avg || name == SubDays
	measures := name == "julianday" || name == "random" || slices.Contains(approximateFunctions, name)
	s.measures = s.measures || measures && name != "avg"
	s.approximate = s.approximate || s.divides || measures
}

// cause is a reason for a warning. Every row may have it, so only the first is reported.
type cause struct {
	kind   firn.SQLWarningKind
	format string
}

// isNew reports whether a warning would be reported. Asking saves the cost of its arguments.
func (s *Statement) isNew(c *cause) bool { return s.Warn != nil && !slices.Contains(s.warned, c) }

func (s *Statement) warn(c *cause, args ...any) {
	if s.isNew(c) {
		s.warned = append(s.warned, c)
		s.Warn(firn.SQLWarning{Kind: c.kind, Message: fmt.Sprintf(c.format, args...)})
	}
}

// warnOf warns with a message that names one value.
func (s *Statement) warnOf(c *cause, v sqlite3.Value) {
	if s.isNew(c) {
		s.warn(c, shown(v))
	}
}

// shown returns a value for a message.
func shown(v sqlite3.Value) string {
	if typ := v.Type(); typ == sqlite3.INTEGER || typ == sqlite3.FLOAT {
		return v.Text()
	}
	return fmt.Sprintf("%.40q", v.RawText())
}

// resultText sets a result that was appended to s.buffer[:0], and keeps its memory for the next.
func (s *Statement) resultText(ctx sqlite3.Context, text []byte) {
	const keptBytesMax = 4 << 10 // a watch keeps its statement
	if cap(text) > cap(s.buffer) && cap(text) <= keptBytesMax {
		s.buffer = text
	}
	ctx.ResultText(unsafe.String(unsafe.SliceData(text), len(text))) // SQLite gets a copy
}

// memo remembers what texts were parsed to, since most arguments are the same in each row.
type memo[T any] map[string]T

func (m *memo[T]) get(text []byte, parse func(string) (T, error)) (T, error) {
	const entriesMax, textBytesMax = 500, 64
	if parsed, ok := (*m)[string(text)]; ok {
		return parsed, nil
	}
	key := string(text)
	parsed, err := parse(key)
	if err == nil && len(*m) < entriesMax && len(key) <= textBytesMax {
		if *m == nil {
			*m = memo[T]{}
		}
		(*m)[key] = parsed
	}
	return parsed, err
}
