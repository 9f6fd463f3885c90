package sqlrewrite

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/sqlc-dev/meyer/ast"
	"github.com/sqlc-dev/meyer/lexer"
	"github.com/sqlc-dev/meyer/token"

	"github.com/firndb/firn"
)

// statement is the text and the arguments of a query, and the work that they allow. All walks share it.
type statement struct {
	query  *firn.SQLQuery
	tokens []token.Token // nil until they are needed
	steps  int           // that are left
	depth  int
}

// A query cannot be halted while it is rewritten, so the work is bounded by the statement's length.
// Stars and nested recursion could make it exponential. A step takes some nanoseconds.
const (
	stepsBase     = 2_000_000
	stepsPerByte  = 200
	stepsPerValue = 20
	depthMax      = 3000 // above SQLite's own limits
)

var errTooComplex = errors.New("it is too complex")

func (s *statement) spend(steps int) {
	if s.steps -= steps; s.steps < 0 || s.depth > depthMax {
		panic(errTooComplex)
	}
}

func (s *statement) enter() {
	s.depth++
	s.spend(stepsPerValue)
}

func (s *statement) leave() { s.depth-- }

// argument returns nil if there is none, which binding reports.
func (s *statement) argument(p *ast.BindParam) any {
	if p.Name == "" && 1 <= p.Number && p.Number <= len(s.query.Args) {
		return s.query.Args[p.Number-1]
	}
	return s.query.Named[p.Name]
}

// show returns a part of the statement for a message, and a parameter with its argument.
func (s *statement) show(n ast.Node) string {
	const bytesMax = 60
	if p, ok := n.(*ast.BindParam); ok && s.argument(p) != nil {
		return fmt.Sprintf("%.*s (%.*q)", bytesMax, p.Raw, bytesMax, ArgumentText(s.argument(p)))
	}
	text := s.query.SQL[n.Pos():n.End()]
	if end := bytesMax; len(text) > end {
		for end > 0 && !utf8.RuneStart(text[end]) {
			end--
		}
		text = text[:end] + "…"
	}
	return strings.Join(strings.Fields(text), " ")
}

// tokensFrom returns the tokens that begin at or after an offset. The last is EOF.
func (s *statement) tokensFrom(offset int) []token.Token {
	if s.tokens == nil {
		s.tokens = lexer.Lex(s.query.SQL)
	}
	return tokensFrom(s.tokens, offset)
}

// spelling returns the same text for expressions that differ only in case, spaces, quotes,
// parentheses around the whole, and the names of tables before columns.
func (s *statement) spelling(e ast.Expr) string {
	e = bare(e)
	s.spend(e.End() - e.Pos())
	var text strings.Builder
	for tokens := s.tokensFrom(e.Pos()); tokens[0].Pos < e.End(); tokens = tokens[1:] {
		switch word := tokens[0].Text(s.query.SQL); {
		case tokens[0].Kind == token.DOT || tokens[1].Kind == token.DOT:
		case tokens[0].Kind == token.STRING:
			text.WriteString(word + " ")
		default:
			text.WriteString(fold(strings.Trim(word, "\"`[]")) + " ")
		}
	}
	return text.String()
}
