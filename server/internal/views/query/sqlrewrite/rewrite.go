// Package sqlrewrite makes SQLite respect the types of a statement's values.
//
// SQLite has no decimals and no times, and any text is greater than any number in it. This package
// parses a SELECT, resolves its names, infers the type of each expression, and inserts calls of
// package sqlfunc where SQLite alone would answer wrongly:
//
//	net + tax > paid          _firn_key(_firn_exact_add(net, tax)) > paid
//	max(due) < datetime(?)    max(due) < _firn_time(datetime(?))
//	substr(_key, 6) > 100     _firn_differ(_firn_number(substr(_key, 6)), 100) > 0
//
// What cannot be converted is an error.
//
// The text is edited in place, and never printed from the tree. No computation is moved, only
// constants, columns and date functions are repeated, and parameters keep their numbers. The package
// enforces no permissions: SQLite's authorizer sees the statement that runs.
package sqlrewrite

import (
	"fmt"
	"slices"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
)

// Table is a table that a statement may name.
type Table struct {
	Columns []Column
	Keys    [][]string // each is a set of columns that identifies a row
	Indexes [][]string // of a view, which has at least that of its key

	Counting *Counting // nil: it cannot merge rows
	Search   *Search   // nil: it has no index of words
}

// Column is a column of a [Table].
type Column struct {
	Name    string
	Type    firn.ColumnType
	Places  int // that a decimal always shows
	Indexed bool
}

// TableColumn names a column of a [Table].
type TableColumn struct{ Table, Column string }

// Result is a rewritten statement.
type Result struct {
	SQL           string
	Types         []firn.ColumnType // of the answer's columns; "": not evident. nil for EXPLAIN
	Scales        []int             // of the same columns; see [firn.Column]
	Numbers       []Numbers         // of the same columns
	HidesTypes    bool              // SQLite may report no declared type for a column that has one in the user's text
	InSeconds     []int             // the answer's columns in which results of datetime must be cut to seconds
	TextArgs      map[int]bool      // by number, the parameters whose argument must be bound as its text
	DataReads     []DataRead
	DeclaredTypes []string // for the caller to fill in, if HidesTypes
	Reusable      bool     // for all arguments of the same [Shape]
}

// Numbers says how the numbers in a column of an answer are read and reported.
type Numbers struct {
	Encoded      bool // its texts need [sqlfunc.Decode]
	NeverInteger bool // its whole numbers are decimals or reals
	Fractions    bool // at least those that are too large for a real
	Real         bool // they are computed as reals
	Quotients    bool // or from quotients, so nobody expects all their digits

	Cast    bool // they come from a cast to decimal
	Decimal bool // the column is decimal whatever its values are
	Places  int  // that such a one shows; at least as many as the statement's other decimals, unless Sized
	Sized   bool
}

// Refusal says why a statement cannot be right.
type Refusal struct {
	Offset int // in the statement, in bytes
	Fault  string
	Advice string
}

func (r *Refusal) Error() string { return r.Fault + "; " + r.Advice }

// Rewrite rewrites a query's statement, which need not be valid. tables gets a name in lower case,
// and returns nil if it is unknown. An error other than a [*Refusal] means that the statement was
// not understood.
func Rewrite(q *firn.SQLQuery, tables func(name string) *Table) (result *Result, err error) {
	defer func() { // the limits below panic, and a fault in the parser must not end the node
		if cause := recover(); cause != nil {
			result, err = nil, fmt.Errorf("%v", cause)
		}
	}()
	stmt, explains, err := parse(q.SQL)
	if err != nil {
		return nil, err
	}
	r := &rewriter{statement: &statement{query: q, steps: stepsBase + stepsPerByte*len(q.SQL)}, numericExtremes: map[string]bool{}}
	var answer relation
	for known := -1; known < len(r.numericExtremes); {
		known = len(r.numericExtremes)
		r = &rewriter{
			statement: r.statement, tables: tables, numericExtremes: r.numericExtremes,
			resolved: map[ast.Node]*field{}, arguments: map[int]value{}, extractions: map[extractionAt]*extraction{},
			parsed: map[ast.Node]bool{}, truncated: map[ast.Expr]bool{}, floored: map[ast.Expr]bool{},
			safe: map[ast.Node]bool{}, bucketed: map[ast.Expr]bool{}, tested: map[ast.Expr]bool{},
			wanted: map[ast.Node]digitsWanted{}, readings: map[ast.Node]*reading{},
		}
		answer = r.selectStmt(stmt, &scope{}, asAnswer, nil)
	}
	if r.refusal != nil {
		return nil, r.refusal
	}
	r.listStars()
	r.readJSON()
	result = &Result{TextArgs: r.textArguments(), HidesTypes: r.hidesTypes, DataReads: r.dataReads, Reusable: !r.readsArgument}
	withFraction := r.keepFractions()
	r.edits = slices.DeleteFunc(r.edits, func(e edit) bool { return e.dropped != nil && *e.dropped })
	r.keepNames()
	result.SQL = splice(q.SQL, r.edits)
	if !explains {
		for i, c := range answer.columns {
			if c.moved&withFraction != 0 {
				result.InSeconds = append(result.InSeconds, i)
			}
			result.Types = append(result.Types, c.staticType())
			result.Scales = append(result.Scales, c.scale())
			result.Numbers = append(result.Numbers, c.numbers())
		}
	}
	return result, nil
}

// rewriter walks the tree once, but for recursive tables of WITH. [Rewrite] may need several.
type rewriter struct {
	*statement
	tables func(string) *Table

	findings
	resolved  map[ast.Node]*field // what each name of a column refers to
	arguments map[int]value       // by the number of their parameter
	places    int                 // how many there are at which values meet
	parsed    map[ast.Node]bool   // the expressions whose text must be a time or a boolean
	safe      map[ast.Node]bool   // the computations that succeed for any value of their operands
	tested    map[ast.Expr]bool   // the conditions, and the operands of their ANDs and ORs
	moves     moves
	dataReads []DataRead

	alternatives  int // how many ORs and CASEs are around the expression that is walked
	subqueryAt    int // the offset of the latest SELECT that was walked or added
	hidesTypes    bool
	readsArgument bool                      // more of it than its [Shape] has decided something
	truncated     map[ast.Expr]bool         // the expressions whose fraction is not wanted
	floored       map[ast.Expr]bool         // the arguments of floor
	bucketed      map[ast.Expr]bool         // the divisions that [rewriter.noteBuckets] has found
	wanted        map[ast.Node]digitsWanted // of what reads JSON
	readings      map[ast.Node]*reading
	extractions   map[extractionAt]*extraction

	numericExtremes map[string]bool // see [rewriter.usedAsNumber]
}
