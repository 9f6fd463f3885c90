package jq

import (
	"strings"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// An expression that only moves values gives the same results in all cluster versions, so its
// snapshots and rows stay valid. See Program.Exact.

// copying are the functions that neither compute with their operands nor compare them.
var copying = strings.Fields(`empty error not select type has in del pick map map_values keys to_entries from_entries with_entries
	first last any all arrays objects iterables booleans numbers strings nulls values scalars tostring tojson
	startswith endswith ltrimstr rtrimstr trimstr ltrim rtrim trim ascii_downcase ascii_upcase split test join length reverse flatten
	casefold lower upper nfc nfd nfkc nfkd`)

func operatorComputes(q *gojq.Query) bool {
	switch q.Op {
	case gojq.OpAssign, gojq.OpModify, gojq.OpUpdateAlt:
		return false
	case gojq.OpEq, gojq.OpNe:
		return !isWord(q.Left) && !isWord(q.Right)
	case gojq.OpAdd, gojq.OpUpdateAdd:
		return !isBare(q.Right, gojq.TermTypeObject) && !isBare(q.Right, gojq.TermTypeArray)
	}
	return true
}

// isWord reports whether a query is a constant that can be neither a number nor a timestamp.
func isWord(q *gojq.Query) bool {
	if isBare(q, gojq.TermTypeString) {
		return q.Term.Str.Queries == nil && !strings.ContainsAny(q.Term.Str.Str, "0123456789")
	}
	return isBare(q, gojq.TermTypeNull) || isBare(q, gojq.TermTypeTrue) || isBare(q, gojq.TermTypeFalse)
}

// isLongLiteral reports whether gojq may lose digits of a number in an expression.
func isLongLiteral(text string) bool {
	_, fits := decimal.Parse(text)
	return !fits && strings.ContainsAny(text, ".eE")
}
