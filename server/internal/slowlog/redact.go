package slowlog

import (
	"regexp"
	"strings"

	"github.com/sqlc-dev/meyer/lexer"
	"github.com/sqlc-dev/meyer/token"
)

const statementBytesMax = 2000

// quotedText matches a name in double quotes that no view or column has. SQLite does not look at
// every name, so it can be a string with the wrong quotes.
var quotedText = regexp.MustCompile(`(?s)^"[a-z0-9_]*[^a-z0-9_"]`)

// redact returns a statement on one line, without comments, and with ? for each literal. The names
// of a statement that was not compiled become ? too, because they may be values that lack quotes.
func redact(sql string, compiled bool) string {
	var out strings.Builder
	tokens := lexer.Lex(sql)
	inOrdinals := false // of GROUP BY 1, 2
	for i, t := range tokens {
		if t.Kind == token.EOF {
			break
		}
		text := t.Text(sql)
		isOrdinal := inOrdinals && compiled && t.Kind == token.INTEGER && len(text) <= 2 && endsTerm(tokens[i+1:])
		isName := t.Kind == token.ID || t.Kind == token.VARIABLE
		mayBeValue := isName && (!compiled || quotedText.MatchString(text))
		if mayBeValue || isLiteral(t.Kind) && !isOrdinal {
			text = "?"
		}
		inOrdinals = t.Kind == token.BY || isOrdinal || inOrdinals && endsOrdinal[t.Kind]
		if out.Len()+len(text) > statementBytesMax {
			return out.String() + " …"
		}
		if i > 0 && t.Pos > tokens[i-1].End {
			out.WriteByte(' ')
		}
		out.WriteString(text)
	}
	return out.String()
}

func isLiteral(k token.Kind) bool {
	switch k {
	case token.STRING, token.INTEGER, token.FLOAT, token.QNUMBER, token.BLOB, token.ILLEGAL:
		return true
	}
	return false
}

// endsOrdinal are the tokens between two column numbers.
var endsOrdinal = map[token.Kind]bool{token.COMMA: true, token.ASC: true, token.DESC: true}

// endsTerm reports whether the tokens after a number leave it a whole term of GROUP BY or ORDER BY.
func endsTerm(rest []token.Token) bool {
	if len(rest) == 0 {
		return true
	}
	switch k := rest[0].Kind; k {
	case token.EOF, token.SEMI, token.RP, token.HAVING, token.ORDER, token.LIMIT:
		return true
	default:
		return endsOrdinal[k]
	}
}
