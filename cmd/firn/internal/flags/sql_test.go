package flags

import (
	"testing"
	"time"
)

func TestCheckNull(t *testing.T) {
	for _, c := range []struct {
		statement, arg string
		warns          bool
	}{
		{"SELECT * FROM people WHERE name = ?", "null", true},
		{"SELECT * FROM people WHERE matches(name, ?)", "null", true},
		{"SELECT * FROM people WHERE name = ?", `"null"`, false},
		{"SELECT * FROM people WHERE name IN (?)", "[null]", false},
		{"SELECT * FROM people WHERE ?1 IS NULL OR name = ?1", "null", false},
		{"SELECT * FROM people WHERE name = coalesce(?, name)", "null", false},
		{"SELECT ?", "null", false},
	} {
		q, err := new(SQL).Query(time.Time{}, c.statement, []string{c.arg})
		if got := CheckNull(&q); err != nil || (got != nil) != c.warns {
			t.Errorf("%s with %s warns %q, %v", c.statement, c.arg, got, err)
		}
	}
}
