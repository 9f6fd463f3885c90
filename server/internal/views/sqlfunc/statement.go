package sqlfunc

import (
	"fmt"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Statement is what the functions share during one run of a statement.
type Statement struct {
	Now  time.Time             // the result of now()
	Warn func(firn.SQLWarning) // nil: nobody listens

	decimals    bool // it reads a decimal column
	approximate bool // it reads a real column, or computes numbers whose digits seldom end

	warned   []*cause
	longSums map[float64]string
}

// NoteColumn records that the statement reads a column of a type.
func (s *Statement) NoteColumn(typ firn.ColumnType) {
	s.decimals = s.decimals || typ == firn.DecimalColumn
	s.approximate = s.approximate || typ == firn.RealColumn
}

// NoteFunction records that the statement calls a function, whose name is in lower case.
func (s *Statement) NoteFunction(name string) {
	s.approximate = s.approximate || name == Div || name == "julianday" || slices.Contains(approximateFunctions, name)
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

// shown returns a value for a message.
func shown(v sqlite3.Value) string {
	if typ := v.Type(); typ == sqlite3.INTEGER || typ == sqlite3.FLOAT {
		return v.Text()
	}
	return fmt.Sprintf("%.40q", v.RawText())
}
