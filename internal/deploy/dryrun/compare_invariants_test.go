//go:build integration

package dryrun

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestTotalsAndDuplicatesNeedEveryStream(t *testing.T) {
	t.Parallel()
	store := firn.Memory()
	add := func(stream string, times, amount int, iban string) {
		draft := firn.Draft{Type: "Moved", Data: fmt.Appendf(nil, `{"amount":%d,"iban":%q}`, amount, iban)}
		if _, err := store.Append(t.Context(), firn.To(stream, firn.Any, slices.Repeat([]firn.Draft{draft}, times)...)); err != nil {
			t.Fatal(err)
		}
	}
	const accounts, events = 600, 34 // more than a scratch.Map keeps in memory, and more than a sample has
	for i := range accounts {
		add(fmt.Sprint("account-", i), events, 1, fmt.Sprint(i))
	}
	add("bank-1", 1, -accounts*events, "")
	fold := func(name, more string) firn.Definition {
		const text = "{fold: %s, category: %[1]s, permanent: true, initial: {n: 0}, on: {Moved: .n += $event.data.amount | .iban = $event.data.iban}, %s}"
		return firn.Definition{Class: firn.FoldDefinition, Name: name, Source: fmt.Appendf(nil, text, name, more), Numbers: firn.DecimalNumbers}
	}
	expect := func(all bool, mayRead func(string) bool, want ...string) {
		t.Helper()
		head, _, err := store.Head(t.Context(), firn.Consistency{})
		if err != nil {
			t.Fatal(err)
		}
		change := &Change{
			InForce: []firn.Definition{fold("account", "numbers: decimal"), fold("bank", "conserved: {money: .n}")},
			Next:    []firn.Definition{fold("account", "conserved: {money: .n}, unique: {iban: .iban}")}, All: all,
			Needed: func(context.Context) iter.Seq2[firn.Snapshot, error] { return func(func(firn.Snapshot, error) bool) {} },
			Load:   func(context.Context, firn.LoadQuery) (firn.Loaded, error) { return firn.Loaded{}, nil },
		}
		effects, err := Compare(t.Context(), store, change, Options{Head: head, Workers: 2, Failures: 1, Samples: 3, MayRead: mayRead, sampleLasts: time.Hour})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.EqualFunc(effects.Findings, want, func(f Finding, text string) bool { return strings.Contains(fmt.Sprint(&f, f.Examples), text) }) {
			t.Errorf("the findings are %+v, want %q", effects.Findings, want)
		}
	}
	expect(false, nil, "in a sample: the unique constraint iban was checked in only")
	expect(true, nil, "no duplicates in 600 streams", "its total in 601 streams of account and bank is 0")
	add("account-late", 1, 0, "7")
	expect(true, func(prefix string) bool { return prefix != "bank-" },
		`"7": account-7, account-late`, "could not be checked, because this user may not read all streams that begin with bank-")
}
