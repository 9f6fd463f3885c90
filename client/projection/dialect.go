package projection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
)

// dialect is the kind of a database.
type dialect int

const (
	postgres dialect = iota + 1
	sqlite
)

// ask asks the database which kind it is, because programs wrap drivers. One question
// fails, and must do so with a code. Without codes, a full disk would count against an event.
func ask(ctx context.Context, db *sql.DB) (dialect, error) {
	var version string
	err := db.QueryRowContext(ctx, `SELECT version()`).Scan(&version)
	other := db.QueryRowContext(ctx, `SELECT sqlite_version()`).Scan(&version)
	switch {
	case err == nil && sqlState(other) != "":
		return postgres, nil
	case other == nil && sqliteCode(err) != 0:
		return sqlite, nil
	case err == nil || other == nil:
		return 0, fmt.Errorf("the runner cannot read the code of the error %q; use a driver such as pgx or modernc.org/sqlite", errors.Join(err, other))
	}
	return 0, fmt.Errorf("the database is neither PostgreSQL nor SQLite, or does not respond: %w", errors.Join(err, other))
}

// numbered returns a statement with ?1, ?2 … instead of $1, $2 …. To SQLite, $2 is
// a name, and the first name in a statement gets the first argument. Some drivers
// correct that, others do not.
func numbered(text string) string {
	out := []byte(text)
	for i := 0; i < len(text); {
		rest := text[i:]
		switch c := text[i]; {
		case c == '\'' || c == '"' || c == '`':
			i += 1 + through(rest[1:], rest[:1])
		case c == '[':
			i += through(rest, "]")
		case strings.HasPrefix(rest, "--"):
			i += through(rest, "\n")
		case strings.HasPrefix(rest, "/*"):
			i += 2 + through(rest[2:], "*/")
		case c == '$' && len(rest) > 1 && '0' <= rest[1] && rest[1] <= '9':
			out[i] = '?'
			for i++; i < len(text) && '0' <= text[i] && text[i] <= '9'; i++ {
			}
		default:
			for i++; inName(c) && i < len(text) && inName(text[i]); i++ {
			}
		}
	}
	return string(out)
}

// through returns the length of text up to and including the first end, or the
// whole length if there is none.
func through(text, end string) int {
	if at := strings.Index(text, end); at >= 0 {
		return at + len(end)
	}
	return len(text)
}

// inName reports whether a name may contain the byte. $1 within a name is no
// placeholder.
func inName(c byte) bool {
	return c == '$' || c == '_' || c >= 0x80 || 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9'
}
