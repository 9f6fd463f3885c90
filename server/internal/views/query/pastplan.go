package query

import (
	"regexp"
	"strings"

	"github.com/ncruces/go-sqlite3"
)

// A build's #past is a virtual table with these columns, and then the view's.
const (
	pastKey = iota
	pastUntil
	pastSince
	pastPartial
	pastValues
)

var pastColumnNames = []string{"key", "until", "since"}

type pastVTab struct{ buildTable }

// A plan's number has these flags. Its text is like that of a plan for events, with more ways to compare.
const (
	byKey = 1 << iota // it goes through the rows, and walks the versions of each
	keysBackwards
	versionsBackwards
	keyIsLiteral // the key is compared with one literal
	needsOneKey  // the order that was promised holds only within a row
	joined       // a column must equal a value that is no literal, so an index on a copy could help
)

const (
	pastPlanPrefix = "past:"

	above = '+'
	below = '-'
)

var exactComparisons = map[sqlite3.IndexConstraintOp]byte{
	sqlite3.INDEX_CONSTRAINT_EQ: equal, sqlite3.INDEX_CONSTRAINT_IS: equal, // key, since and until are never NULL
	sqlite3.INDEX_CONSTRAINT_GE: atLeast, sqlite3.INDEX_CONSTRAINT_GT: above,
	sqlite3.INDEX_CONSTRAINT_LE: atMost, sqlite3.INDEX_CONSTRAINT_LT: below,
}

// limitWord only chooses between two right plans. SQLite does not tell a part of a UNION its LIMIT.
var limitWord = regexp.MustCompile(`(?i)\blimit\b`)

func (t pastVTab) BestIndex(index *sqlite3.IndexInfo) error {
	rows, plan := 1e6, ""
	keyConditions := map[byte]int{}
	for i, c := range index.Constraint {
		how := exactComparisons[c.Op]
		literal, err := index.RHSValue(i)
		if c.Usable && how == equal && err != nil {
			index.IdxNum |= joined
		}
		narrows := c.Column == pastUntil || c.Column == pastSince || c.Column == pastKey && strings.EqualFold(index.Collation(i), "BINARY")
		if !c.Usable || how == 0 || !narrows {
			continue
		}
		isInteger := err == nil && literal.Type() == sqlite3.INTEGER
		if c.Column != pastKey {
			rows *= 0.7
		} else if keyConditions[how]++; how == equal && isInteger {
			index.IdxNum |= keyIsLiteral
		}
		plan += string([]byte{'a' + byte(c.Column), how})
		index.ConstraintUsage[i] = sqlite3.IndexConstraintUsage{ArgvIndex: len(plan) / 2, Omit: isInteger && c.Column != pastKey}
	}
	if keyConditions[equal] > 1 {
		index.IdxNum &^= keyIsLiteral
	}
	// A walk must leave most versions out; see walkCost.
	order, ordered := walkOrder(index.OrderBy, keyConditions[equal] > 0)
	walks := true
	switch {
	case keyConditions[equal] > 0:
		rows /= 1e5
	case t.reader.run == nil || t.reader.run.scansRanges:
		walks = false
	case keyConditions[atLeast]+keyConditions[above] > 0 && keyConditions[atMost]+keyConditions[below] > 0:
		rows /= 100
	default:
		walks = ordered && index.Distinct() == 0 && limitWord.MatchString(t.reader.run.SQL)
	}
	if walks {
		index.IdxNum |= byKey | order
		index.OrderByConsumed = ordered
	}
	index.IdxStr, index.EstimatedRows, index.EstimatedCost = pastPlanPrefix+plan, int64(rows)+1, rows+10
	return nil
}

// walkOrder returns the flags with which walks give an order, if they can.
func walkOrder(by []sqlite3.IndexOrderBy, oneKey bool) (flags int, ok bool) {
	keyFirst := len(by) > 0 && by[0].Column == pastKey
	if keyFirst {
		if by[0].Desc {
			flags = keysBackwards
		}
		by = by[1:]
	}
	switch {
	case len(by) == 0:
		return flags, keyFirst
	case len(by) > 1 || by[0].Column != pastSince, !keyFirst && !oneKey:
		return 0, false
	case !keyFirst:
		flags |= needsOneKey
	}
	if by[0].Desc {
		flags |= versionsBackwards
	}
	return flags, true
}
