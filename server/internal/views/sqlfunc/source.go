package sqlfunc

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// Source says where the numbers of an expression come from, so that a square root in one column of
// an answer does not excuse a lost digit in another. Two numbers together have the later source.
type Source uint8

// The sources of numbers.
const (
	Written      Source = iota // literals, decimal arguments and integers
	Untyped                    // JSON, text or a float argument: the digits tell amounts from measurements
	Amount                     // a decimal column, or a cast to decimal
	Quotient                   // a division, an average or a power
	LongFraction               // a literal or a decimal argument whose digits would pass for a measurement
	Measured                   // a real or a function such as sqrt; also an unknown source
)

// SourceOfNumeral returns the source of a literal or a decimal argument.
func SourceOfNumeral(text string) Source {
	if isLongFraction(text) {
		return LongFraction
	}
	return Written
}

func isLongFraction(text string) bool {
	if len(text) <= decimal.Digits {
		return false
	}
	f, isNumber := parseNumber(text)
	return isNumber && inDecimalRange(f) && isMeasurement(f)
}

// sourcedFunctions have a variant for each source before [Measured].
var sourcedFunctions = []string{
	Add, Sub, Mul, Div, DivDecimal, DivUntyped, DivSum, DivFloored, Mod, Avg, CheckAverage, Printed, DecimalText,
	"sum", "total", "mod", "pow", "power", "round", "trunc",
}

// Variant returns the name of a function for operands from this source. It is a name and not an
// argument, because an aggregate with DISTINCT takes only one.
func (from Source) Variant(function string) string {
	if from == Measured || !slices.Contains(sourcedFunctions, function) {
		return function
	}
	return "_firn_" + strconv.Itoa(int(from)) + "_" + strings.TrimPrefix(function, "_firn_")
}

// originals has the function of which each variant is one.
var originals = func() map[string]string {
	all := map[string]string{}
	for _, name := range sourcedFunctions {
		for from := range Measured {
			all[from.Variant(name)] = name
		}
	}
	return all
}()

// numbers says what a statement, or a part of it, computes with.
type numbers struct {
	amounts     bool // it reads a decimal column, or casts to decimal
	measures    bool // it reads a real column, casts to real, or calls a function such as sqrt
	hasDivision bool // it has the operator /
	divides     bool // it has that, or computes other quotients
	approximate bool // it measures, divides or averages
}

// numbersFrom returns what holds for the expressions of one source.
func (s *Statement) numbersFrom(from Source) numbers {
	n := s.numbers
	n.amounts = n.amounts || s.metLongText
	switch from {
	case Measured:
		return n
	case Untyped:
		return numbers{amounts: s.metLongText}
	case Quotient:
		return numbers{amounts: n.amounts, hasDivision: true, divides: n.divides, approximate: true}
	}
	return numbers{amounts: true}
}

// Within runs f as if the statement had only numbers from one source.
func (s *Statement) Within(from Source, f func()) {
	whole := s.numbers
	s.numbers = s.numbersFrom(from)
	f()
	s.numbers = whole
}

// sourcedAggregate is the variant of an aggregate.
type sourcedAggregate struct {
	sqlite3.WindowFunction
	statement *Statement
	from      Source
}

func (a sourcedAggregate) Step(ctx sqlite3.Context, arg ...sqlite3.Value) {
	a.statement.Within(a.from, func() { a.WindowFunction.Step(ctx, arg...) })
}

func (a sourcedAggregate) Inverse(ctx sqlite3.Context, arg ...sqlite3.Value) {
	a.statement.Within(a.from, func() { a.WindowFunction.Inverse(ctx, arg...) })
}

func (a sourcedAggregate) Value(ctx sqlite3.Context) {
	a.statement.Within(a.from, func() { a.WindowFunction.Value(ctx) })
}
