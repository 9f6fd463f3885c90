// Package sqlprompt is the interactive prompt of firn sql: its line editor, its history and its completion.
package sqlprompt

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/lexer"
	"github.com/sqlc-dev/meyer/token"
)

// IsCommand reports whether an input is for the prompt itself, such as \d or quit, and not SQL.
func IsCommand(input string) bool {
	word := strings.ToLower(strings.TrimRight(input, "; \t"))
	return strings.HasPrefix(word, `\`) || strings.HasPrefix(word, ".") || slices.Contains([]string{"quit", "exit", "help"}, word)
}

// Split returns the statements and commands in a text, and whether the last one is complete. A
// statement ends at a semicolon, and a command at the end of its line.
func Split(text string) (inputs []string, complete bool) {
	for {
		tokens := lexer.Lex(text)
		if len(tokens) == 0 || tokens[0].Kind == token.EOF {
			return inputs, !endsInComment(text)
		}
		start := tokens[0].Pos
		if line, rest, _ := strings.Cut(text[start:], "\n"); IsCommand(line) {
			inputs, text = append(inputs, strings.TrimRight(line, "; \t")), rest
			continue
		}
		end := slices.IndexFunc(tokens, func(t token.Token) bool { return t.Text(text) == ";" })
		if end < 0 {
			if slices.ContainsFunc(tokens, func(t token.Token) bool { return strings.TrimSpace(text[t.Pos:]) == `\q` }) {
				return append(inputs, `\q`), true
			}
			return append(inputs, text[start:]), false
		}
		if end > 0 {
			inputs = append(inputs, text[start:tokens[end].Pos])
		}
		text = text[tokens[end].End:]
	}
}

// endsInComment is for a text without tokens. SQLite accepts a comment that is never closed.
func endsInComment(text string) bool {
	tokens := lexer.Lex(text + "\n;")
	return len(tokens) == 0 || tokens[0].Kind == token.EOF
}
