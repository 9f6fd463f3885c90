//go:build integration

package jq

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
)

func TestDiscardedBranches(t *testing.T) {
	branches := []string{
		`if . then "gold" else "plain" end`, `if . then 1 else $v end`, `if . then $v end`, `if . then . else error end`,
		`if . then . elif 1 then 2 else 3 end`, `if . then [1, 2] else {a: -1} end`, `if . then 1 else [.] end`, `if . then . else 0 end`,
		`. or false`, `. and true`, `. // $v`, `. // 0`, `try . catch $v`, `(1 as $x | . // $x)`, `.`, `$v`,
	}
	for _, branch := range branches {
		for _, next := range []string{"$v", "100", "[]", "($v | not)", "[$v]", "$v == 1"} {
			expression := fmt.Sprintf("{price: (%s | %s)}", branch, next)
			decimal, binary := mustCompile(t, firn.DecimalNumbers, expression), mustCompile(t, firn.BinaryNumbers, expression)
			want := outcome(t, mustCompile(t, firn.BinaryNumbers, "{price: ("+next+")}"), "true")
			if got := outcome(t, decimal, "true"); got != want || decimal.Notes() != nil {
				t.Errorf("%s gives %s, want %s; notes: %q", expression, got, want, decimal.Notes())
			}
			if got := outcome(t, binary, "true"); (got != want) != (binary.Notes() != nil) {
				t.Errorf("binary %s gives %s for %s, with the notes %q", expression, got, want, binary.Notes())
			}
		}
	}
}
