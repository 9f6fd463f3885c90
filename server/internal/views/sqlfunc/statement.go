package sqlfunc

import (
	"fmt"
	"time"
	"unsafe"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Statement is what the functions share during one run of a statement.
type Statement struct {
	SQL   string    // as the user wrote it
	Now   time.Time // the result of now()
	Clock time.Time // 'now' in date functions; zero: the machine's clock at its first use

	BeforeMatch func() error // is called by matches, unless it is nil; an error ends the statement

	HasReadLong bool // it has read a long number from its text, an argument or JSON

	failure error // see [Statement.Err]

	places    []seenValues // by their number in the statement
	modifiers memo[modifier]
	zones     memo[*time.Location]
	formats   map[int]*parsedFormat // by the place of their printf
	castTypes memo[CastType]

	// Memory that each call uses again.
	buffer []byte
	steps  []modifier
}

// Err returns why a function has ended the statement, or nil. SQLite reports only a code.
func (s *Statement) Err() error { return s.failure }

// fail ends the statement once the running function returns, whatever result that has set.
func (s *Statement) fail(format string, args ...any) {
	if s.failure == nil {
		s.failure = firn.Errorf(firn.ErrInvalid, format, args...)
	}
}

// report passes a failure on to SQLite. It is called after each function.
func (s *Statement) report(ctx sqlite3.Context) {
	if s.failure != nil {
		ctx.ResultError(s.failure)
	}
}

// shown returns a value for a message.
func shown(v sqlite3.Value) string {
	if n, isNumber := numberIn(v); n.typ == longType {
		return n.String()
	} else if isNumber {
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
