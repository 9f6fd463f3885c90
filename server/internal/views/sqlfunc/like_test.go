//go:build integration

package sqlfunc

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

// SQLite gets the letters outside ASCII in lower case.
func TestLikeAgreesWithSQLite(t *testing.T) {
	ours, theirs, random := replaced(t), builtin(t), rand.New(rand.NewPCG(seed, 0))
	value := func(characters string) string {
		if random.IntN(20) == 0 {
			return pick(random, `NULL`, `1`, `1.5`, `char(97, 0, 97)`)
		}
		text := make([]rune, random.IntN(6))
		for i := range text {
			text[i] = pick(random, []rune(characters)...)
		}
		return "'" + string(text) + "'"
	}
	for range 10_000 {
		sql := value(`aaAöÖ€%_\`) + " LIKE " + value(`aAöÖ€%%%%__\`)
		if random.IntN(2) == 0 {
			sql += " ESCAPE " + pick(random, `'\'`, `'\'`, `'€'`, `'%'`, `'_'`, `'a'`, `NULL`)
		}
		if got, want := ours.eval(sql), theirs.eval(strings.ReplaceAll(sql, "Ö", "ö")); got != want {
			t.Fatalf("seed %d: %s is %s, and in SQLite %s", seed, sql, got, want)
		}
	}
}

func TestLike(t *testing.T) {
	db := replaced(t)
	db.want(`'Ölmühle' LIKE 'ölMÜ%', 'ΟΔΟΣ' LIKE '%ος', 'x İzmir' LIKE '%iz%', 'x izmir' LIKE '%İZ%', 'GROẞ' LIKE 'groß'`, `1 1 1 1 1`)
	db.want(`'École' LIKE 'e%', 'groß' LIKE 'GROSS', 'ı' LIKE 'I', char(101, 769) LIKE 'é'`, `0 0 0 0`)
	db.refuses(`x'61' LIKE 'a'`, `CAST`)
	db.refuses(`'a' LIKE 'a' ESCAPE 'ab'`, `one character`)
	db.refuses(`'a' LIKE printf('%.257c', 'a')`, `too complex`)
}

func TestPlainPatternsMatchOnlyASCII(t *testing.T) {
	for r := rune(utf8.RuneSelf); r <= utf8.MaxRune; r++ {
		if c, _ := folded([]byte(string(r))); IsPlainPattern(string(c)) {
			t.Errorf("%U matches %c", r, c)
		}
	}
}

func TestLongMatchCanBeHalted(t *testing.T) {
	touches := 0
	matches([]byte("%aaab"), bytes.Repeat([]byte("a"), 100_000), nil, func() { touches++ })
	if touches < 50 {
		t.Errorf("SQLite was called %d times", touches)
	}
}
