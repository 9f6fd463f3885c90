//go:build integration

package dryrun

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// A sample has only the first events of a long stream, but its last event decides.
func TestBrokenStreamsInALargeCategory(t *testing.T) {
	store := firn.Memory()
	add := func(stream string, times, amount int) {
		draft := firn.Draft{Type: "Moved", Data: fmt.Appendf(nil, `{"amount":%d}`, amount)}
		if _, err := store.Append(t.Context(), firn.To(stream, firn.Any, slices.Repeat([]firn.Draft{draft}, times)...)); err != nil {
			t.Fatal(err)
		}
	}
	add("account-recovered", 1, -1)
	for i := range 200 {
		add(fmt.Sprint("account-", i), 96, 1)
		add("account-recovered", 5, 0)
		add("account-overdrawn", 5, 0)
	}
	add("account-recovered", 1, 1)
	add("account-overdrawn", 1, -1)
	head, _, err := store.Head(t.Context(), firn.Consistency{})
	if err != nil {
		t.Fatal(err)
	}

	const rules = "fold: account\ncategory: account\non: {Moved: .balance += $event.data.amount}\n"
	fold := func(text string) []firn.Definition {
		return []firn.Definition{{Class: firn.FoldDefinition, Name: "account", Source: []byte(text), Numbers: firn.DecimalNumbers}}
	}
	for _, all := range []bool{false, true} {
		change := &Change{
			InForce: fold(rules), Next: fold(rules + "constraints: {no-overdraft: .balance >= 0}"), All: all,
			Needed: func(context.Context) iter.Seq2[firn.Snapshot, error] { return func(func(firn.Snapshot, error) bool) {} },
			Load:   func(context.Context, firn.LoadQuery) (firn.Loaded, error) { return firn.Loaded{}, nil },
		}
		effects, err := Compare(t.Context(), store, change, Options{Head: head, Workers: 2, Failures: 1, Samples: 3, sampleLasts: time.Hour})
		if err != nil {
			t.Fatal(err)
		}
		want := []string{fmt.Sprintf(`account-overdrawn/1000 @%d Moved: the state is {"balance":-1}`, head)}
		if f := effects.Findings; len(f) != 1 || !f[0].Harmful || f[0].Sampled == all || !slices.Equal(f[0].Examples, want) {
			t.Errorf("with all = %t, the findings are %+v", all, f)
		}
	}
}
