//go:build integration

package projection

import "testing"

func TestNumbered(t *testing.T) {
	for text, want := range map[string]string{
		`UPDATE t SET a = $2, b = $12 WHERE id=$1`: `UPDATE t SET a = ?2, b = ?12 WHERE id=?1`,
		`SELECT '$1', "$1", [$1], ` + "`$1`, $1":   `SELECT '$1', "$1", [$1], ` + "`$1`, ?1",
		`SELECT 'it''s $1' -- $1` + "\n, $1":       `SELECT 'it''s $1' -- $1` + "\n, ?1",
		`SELECT /* ' $1 */ $1 /* $2`:               `SELECT /* ' $1 */ ?1 /* $2`,
		`SELECT a$1, größe$1, $name, $a1, ?3, :x`:  `SELECT a$1, größe$1, $name, $a1, ?3, :x`,
		`VALUES($1,$2),($1||$2)`:                   `VALUES(?1,?2),(?1||?2)`,
	} {
		if got := numbered(text); got != want {
			t.Errorf("%s\nbecomes %s\nwant    %s", text, got, want)
		}
	}
}
