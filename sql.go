package firn

import (
	"encoding/json"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"
)

// The limits of one SQL query.
const (
	SQLBytesMax       = 64 << 10 // of the statement
	SQLArgsMax        = 1000
	SQLAnswerBytesMax = 12 << 20 // of the rows as JSON; a number counts as 8 to 24 bytes
	SQLTimeMax        = 10 * time.Second
)

// SQLQuery is a SELECT statement with its arguments.
type SQLQuery struct {
	SQL string

	// Args are the values of the parameters ? and ?1, in order. Named are those of :name,
	// @name and $name, by the name without its first character. A statement uses one or the
	// other. See [SQLValue] for their types. A json.Number is a decimal even if it is whole, so
	// a division by it keeps the remainder.
	Args  []any `wire:"max=SQLArgsMax"`
	Named map[string]any

	At Point // a position or a moment; zero: now
	_  bool

	Consistency Consistency

	FailOnWarning bool `wire:"optional"` // refuse an answer that would have a warning, with ErrProgram

	// AllowIncomplete answers from what a view has, with a warning, where the query would fail because
	// an event is missing from it.
	AllowIncomplete bool `wire:"since=2"`

	// Timeout is how long the query may run. Zero means [SQLTimeMax]. The node's operator sets the most.
	Timeout time.Duration `wire:"since=2"`
}

// Clone is like [Query.Clone].
func (q SQLQuery) Clone() SQLQuery {
	q.Args, q.Named = slices.Clone(q.Args), maps.Clone(q.Named)
	for i, arg := range q.Args {
		q.Args[i] = cloneSQLArg(arg)
	}
	for name, arg := range q.Named {
		q.Named[name] = cloneSQLArg(arg)
	}
	return q
}

func cloneSQLArg(arg any) any {
	switch arg := arg.(type) {
	case []byte:
		return slices.Clone(arg)
	case json.RawMessage:
		return slices.Clone(arg)
	}
	return arg
}

// SQLResult is the answer to a query.
type SQLResult struct {
	Columns []Column

	// Rows has a value for each column: nil, int64, float64, string or []byte; or, by the
	// column's type, bool, time.Time, json.Number for a decimal, or json.RawMessage.
	Rows [][]any

	Position Position     // at which all tables were read
	Views    []ViewUsed   // sorted by name
	Warnings []SQLWarning `wire:"optional"`

	// Elapsed is how long the node took to answer, waiting included. It is 0 in the answers of a watch.
	Elapsed time.Duration `wire:"optional"`
}

// SQLWarning is a part of a [SQLResult].
//
// What a result lacks. Show it to the user.
type SQLWarning struct {
	Kind    SQLWarningKind `json:"kind"`    // `partial_rows` or `incomplete`. Later releases may add kinds
	Message string         `json:"message"` // The cause, and what to do
}

// SQLWarningKind lets programs tell warnings apart. Later releases may add kinds.
type SQLWarningKind string

// The kinds of warnings.
const (
	WarnPartialRows SQLWarningKind = "partial_rows" // rows of a view lack the beginning of a stream
	WarnIncomplete  SQLWarningKind = "incomplete"   // an event is missing: with AllowIncomplete, or in a watch that has stopped before it
)

// ViewUsed names a view from which a query was answered.
type ViewUsed struct {
	Name    string
	Version uint64 // of its definition
	Failed  uint64 // rows that are missing at the answer's position, because they have failed
	Partial uint64 // rows at that position that lack the beginning of a stream
	Keyless uint64 // events up to that position that had a rule but no key, and so are in no row
}

// Column is a column of a view or of an answer.
type Column struct {
	Name string     `json:"name"`
	Type ColumnType `json:"type"` // Empty only in a SQL result, for a computed column whose values have no common type

	// StaticType is the type that follows from the statement alone, whatever rows it finds;
	// "": none is evident. Only the columns of an answer have one.
	StaticType ColumnType `json:"static_type,omitzero" openapi:"-" wire:"optional"`

	// Scale is the number of places for a decimal in a format with a fixed schema, such as Parquet.
	// It follows from the statement too, and is 0 unless StaticType is [DecimalColumn].
	Scale int `json:"scale,omitzero" openapi:"-" wire:"optional"`
}

// The scales of decimals. Other databases have 38 digits and add the scales of factors, so they can
// multiply three short decimals, but hardly two long ones.
const (
	ShortScale = 9  // for stored decimals, and their sums
	LongScale  = 18 // for products and quotients
)

// ColumnType is the type of a column, as a view's definition names it.
type ColumnType string

// The types of columns.
const (
	TextColumn    ColumnType = "text"
	IntegerColumn ColumnType = "integer"
	RealColumn    ColumnType = "real"
	DecimalColumn ColumnType = "decimal"
	BooleanColumn ColumnType = "boolean"
	TimeColumn    ColumnType = "time"
	JSONColumn    ColumnType = "json"
	BlobColumn    ColumnType = "blob" // only in answers
)

// Check returns an error if the query itself is invalid. It does not parse the statement.
func (q *SQLQuery) Check() error {
	switch args := len(q.Args) + len(q.Named); {
	case len(q.SQL) > SQLBytesMax:
		return Errorf(ErrTooLarge, "the statement is %d bytes, and the limit is %d; pass values as arguments", len(q.SQL), SQLBytesMax)
	case !utf8.ValidString(q.SQL):
		return Errorf(ErrInvalid, "the statement %.64q is not UTF-8", q.SQL)
	case args > SQLArgsMax:
		return Errorf(ErrTooLarge, "the query has %d arguments, and the limit is %d; pass a list as one JSON array and use json_each", args, SQLArgsMax)
	case len(q.Args) > 0 && len(q.Named) > 0:
		return Errorf(ErrInvalid, "the query has both positional and named arguments; use only one kind")
	case q.At.kind == PointRevision:
		return Errorf(ErrInvalid, "a revision applies to only one stream; query as of a position or a time")
	}
	for i, arg := range q.Args {
		if _, err := SQLValue(arg); err != nil {
			return Errorf(ErrInvalid, "argument %d: %v", i+1, err)
		}
	}
	for name, arg := range q.Named {
		if _, err := SQLValue(arg); err != nil {
			return Errorf(ErrInvalid, "the argument %.64q: %v", name, err)
		}
	}
	return nil
}

// SQLTimeLayout is how times are written in SQL: in UTC, and with a fixed width.
const SQLTimeLayout = "2006-01-02T15:04:05.000000Z"

// SQLValue returns an argument as the statement sees it: nil, int64, float64, string or
// []byte. It takes these, and booleans, numbers and strings of any type, json.Number,
// json.RawMessage, time.Time and [ID].
func SQLValue(arg any) (any, error) {
	switch arg := arg.(type) {
	case nil, []byte:
		return arg, nil
	case time.Time:
		return arg.UTC().Format(SQLTimeLayout), nil
	case ID:
		return arg.String(), nil
	case json.RawMessage:
		return string(arg), nil
	case json.Number:
		if n, err := arg.Int64(); err == nil {
			return n, nil
		}
		f, err := strconv.ParseFloat(string(arg), 64)
		if err != nil {
			return nil, Errorf(ErrInvalid, "%.64q cannot be represented as a SQL number; pass it as text", arg)
		}
		return SQLValue(f)
	}
	switch v := reflect.ValueOf(arg); {
	case v.Kind() == reflect.String:
		return v.String(), nil
	case v.Kind() == reflect.Bool && v.Bool():
		return int64(1), nil
	case v.Kind() == reflect.Bool:
		return int64(0), nil
	case v.CanInt():
		return v.Int(), nil
	case v.CanUint() && v.Uint() <= math.MaxInt64:
		return int64(v.Uint()), nil
	case v.CanFloat() && !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0):
		return v.Float(), nil
	}
	return nil, Errorf(ErrInvalid, "this %T cannot be represented in SQL; pass nil, a boolean, a finite 64-bit number, a string, bytes or a time", arg)
}

// SlowQueriesMax is the number of slow queries that a node keeps.
const SlowQueriesMax = 200

// SlowQueries are the SQL queries that have taken long on one node, since its start.
type SlowQueries struct {
	Node      string        `json:"node"`
	Threshold time.Duration `json:"threshold_ms"` // The duration at which a query counts as slow
	Total     uint64        `json:"total"`        // The number of slow queries since the node started. It keeps the latest 200
	Latest    []SlowQuery   `json:"queries"`      // Newest first
}

// SlowQuery is one run of a query. It has no argument and no literal, because those may be personal.
type SlowQuery struct {
	Time      time.Time     `json:"time"` // When it ended
	Elapsed   time.Duration `json:"elapsed_ms"`
	Result    string        `json:"result"` // `ok`, `cancelled`, or the kind of its error
	Rows      uint64        `json:"rows"`
	User      string        `json:"user"`               // Empty in a store without users
	Client    string        `json:"client"`             // The address of the caller's connection. Empty if the caller is in the node's process
	Watch     bool          `json:"watch"`              // The query was one run of a watch. The user and the client are those who first watched it
	Statement string        `json:"statement" wire:"2"` // With `?` for each literal, and without comments
}
