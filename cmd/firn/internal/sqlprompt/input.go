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
	word := strings.TrimRight(input, "; \t")
	isWord := func(name string) bool { return strings.EqualFold(name, word) }
	return strings.HasPrefix(word, `\`) || strings.HasPrefix(word, ".") || slices.ContainsFunc([]string{"quit", "exit", "help"}, isWord)
}

// Split returns the statements and commands in a text, and whether the last one is complete. A
// statement ends at a semicolon, and a command at the end of its line.
func Split(text string) (inputs []string, complete bool) {
	tokens, split := lexer.Lex(text), 0 // the tokens are those of text[split:]
	for {
		if len(tokens) == 0 || tokens[0].Kind == token.EOF {
			return inputs, !endsInComment(text[split:])
		}
		start := tokens[0].Pos
		if line, rest, _ := strings.Cut(text[start:], "\n"); IsCommand(line) {
			inputs, text = append(inputs, strings.TrimRight(line, "; \t")), rest
			tokens, split = lexer.Lex(text), 0 // a quote in a command starts no string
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
		tokens, split = tokens[end+1:], tokens[end].End
	}
}

// endsInString reports whether a text ends inside single quotes.
func endsInString(text string) bool {
	return slices.ContainsFunc(lexer.Lex(text+"'"), func(t token.Token) bool {
		return t.Kind == token.STRING && t.End == len(text)+1
	})
}

// endsInComment is for a text without tokens. SQLite accepts a comment that is never closed.
func endsInComment(text string) bool {
	tokens := lexer.Lex(text + "\n;")
	return len(tokens) == 0 || tokens[0].Kind == token.EOF
}
