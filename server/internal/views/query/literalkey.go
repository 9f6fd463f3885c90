package query

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/lexer"
	"github.com/sqlc-dev/meyer/token"

	"github.com/firndb/firn"
)

// withKeyAsArgument turns SELECT … WHERE _key = 'x' into a query with a parameter, so that the
// look-ups of all keys share one compiled statement. For any other query it returns nil.
//
// Only the outermost WHERE counts, since the text of a subquery may be the name of a column.
func withKeyAsArgument(q *firn.SQLQuery) *firn.SQLQuery {
	hasArguments := len(q.Args)+len(q.Named) > 0
	if hasArguments || !strings.Contains(q.SQL, "_key") || !strings.Contains(q.SQL, "'") {
		return nil
	}
	tokens, depth := lexer.Lex(q.SQL), 0
	if tokens[0].Kind != token.SELECT || slices.ContainsFunc(tokens, func(t token.Token) bool { return t.Kind == token.VARIABLE }) {
		return nil
	}
	for i, t := range tokens {
		switch {
		case t.Kind == token.LP:
			depth++
		case t.Kind == token.RP:
			depth--
		case t.Kind == token.WHERE && depth == 0:
			key, found := literalKey(q.SQL, tokens[i+1:])
			if !found {
				return nil
			}
			general := *q
			general.SQL = q.SQL[:key.Pos] + "? " + q.SQL[key.End:]
			general.Args = []any{strings.ReplaceAll(q.SQL[key.Pos+1:key.End-1], "''", "'")}
			return &general
		}
	}
	return nil
}

// literalKey returns the string in a condition whose first term is _key = 'x' or table._key = 'x'.
func literalKey(sql string, condition []token.Token) (_ token.Token, found bool) {
	if len(condition) > 2 && condition[1].Kind == token.DOT {
		condition = condition[2:]
	}
	if len(condition) < 4 || condition[0].Text(sql) != "_key" || condition[1].Kind != token.EQ {
		return token.Token{}, false
	}
	endsTerm := slices.Contains([]token.Kind{token.EOF, token.SEMI, token.AND, token.ORDER, token.LIMIT}, condition[3].Kind)
	return condition[2], condition[2].Kind == token.STRING && endsTerm
}
