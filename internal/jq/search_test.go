//go:build integration

package jq

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

// TestCountedSearches holds that searches find the same whether or not what they read
// is counted, and that only what they read is paid for.
func TestCountedSearches(t *testing.T) {
	for _, text := range []string{"a", "(a*)*b|a", `\ba|x`, `^a|ü.`, `(?:.*q)|(a)(b)?`, "", "$", `\B`} {
		for _, s := range []string{"", "a", "aaab", "aü ab aq", "\nab\na", strings.Repeat("ab ü", 300)} {
			search := func(unpaid int) (all [][]int, steps int) {
				m := &machine{patterns: map[patternKey]*pattern{}, budget: budget{ctx: t.Context(), deadline: time.Now().Add(time.Hour), steps: 1 << 30, unpaid: unpaid}}
				p, err := m.compilePattern(text, "gm")
				if err == nil {
					err = m.eachMatch(p, s, true, func(at []int) error { all = append(all, at); return nil })
				}
				if err != nil {
					t.Fatal(err)
				}
				return all, 1<<30 - m.budget.steps
			}
			plain, paid := search(1 << 30)
			counted, more := search(0)
			if !reflect.DeepEqual(plain, counted) {
				t.Errorf("%q in %.20q: %v; counted %v", text, s, plain, counted)
			}
			if text == "a" && more > 2*paid {
				t.Errorf("a search that reads little takes %d steps instead of %d", more, paid)
			}
		}
	}
}
