package sqlrewrite

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"
	"github.com/sqlc-dev/meyer/lexer"
	"github.com/sqlc-dev/meyer/parser"
	"github.com/sqlc-dev/meyer/token"
)

// parse returns the SELECT of a statement, and whether EXPLAIN precedes it.
func parse(sql string) (_ *ast.SelectStmt, explains bool, err error) {
	stmt, err := parser.ParseStatement(sql)
	if err != nil {
		return nil, false, err
	}
	if respelled := respellNotNull(sql, stmt); respelled != sql {
		if stmt, err = parser.ParseStatement(respelled); err != nil {
			return nil, false, err
		}
	}
	if explain, ok := stmt.(*ast.ExplainStmt); ok {
		stmt, explains = explain.Stmt, true
	}
	if query, ok := stmt.(*ast.SelectStmt); ok {
		return query, explains, nil
	}
	return nil, false, errors.New("it is not a SELECT")
}

// respellNotNull writes each "x NOT NULL" as "x NOTNULL", at the same offsets. Both are the same to
// SQLite, but the parser reads "NOT x NOT NULL" as "(NOT x) NOT NULL".
func respellNotNull(sql string, stmt ast.Stmt) string {
	if lower := fold(sql); !strings.Contains(lower, "null") || strings.Count(lower, "not") < 2 {
		return sql
	}
	tokens, text := lexer.Lex(sql), []byte(sql)
	ast.Walk(stmt, func(n ast.Node) bool {
		if test, ok := n.(*ast.NullCheckExpr); ok && test.Test == ast.TestNotNullWords {
			words := text[tokensFrom(tokens, test.X.End())[0].Pos:test.End()]
			copy(words, fmt.Sprintf("%*s", len(words), "NOTNULL"))
		}
		return true
	})
	return string(text)
}

func tokensFrom(tokens []token.Token, offset int) []token.Token {
	i, _ := slices.BinarySearchFunc(tokens, offset, func(t token.Token, offset int) int { return t.Pos - offset })
	return tokens[i:]
}

// bare returns an expression without the parentheses and collations around it.
func bare(e ast.Expr) ast.Expr {
	for {
		switch outer := e.(type) {
		case *ast.ParenExpr:
			e = outer.X
		case *ast.CollateExpr:
			e = outer.X
		default:
			return e
		}
	}
}

// fold returns a name as SQLite compares it: only ASCII has case.
func fold(name string) string {
	return strings.Map(func(c rune) rune {
		if 'A' <= c && c <= 'Z' {
			return c + 'a' - 'A'
		}
		return c
	}, name)
}

func unparenthesized(e ast.Expr) ast.Expr {
	if outer, ok := e.(*ast.ParenExpr); ok {
		return unparenthesized(outer.X)
	}
	return e
}
