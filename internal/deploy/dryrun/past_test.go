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

// A rare event is compared even when the others have used up their allowance.
func TestThePastOfALargeState(t *testing.T) {
	store := firn.Memory()
	added := slices.Repeat([]firn.Draft{{Type: "Added", Data: fmt.Appendf(nil, `{"text":%q}`, strings.Repeat("x", 500))}}, 300)
	if _, err := store.Append(t.Context(), firn.To("list-1", firn.Any, slices.Concat(added, []firn.Draft{{Type: "Paused"}}, added)...)); err != nil {
		t.Fatal(err)
	}
	fold := func(more string) []firn.Definition {
		text := "{fold: list, category: list, on: {Added: '.items += [$event.data.text] | .open = true'}}"
		return []firn.Definition{{Class: firn.FoldDefinition, Name: "list", Source: []byte(strings.Replace(text, "on: {", more, 1)), Numbers: firn.DecimalNumbers}}
	}
	for next, want := range map[string]string{
		"on: {Paused: .open = false, ":                  "the past of 1 state changes",
		"initial: {n: 0}, on: {Paused: .open = false, ": "the past of 1 state changes",
		"initial: {n: 0}, on: {":                        "only some earlier versions of 1 large state were compared",
		"on: {Lost: .open = false, ":                    "0 of 1 state changes; 0 fail\n",
	} {
		change := &Change{
			InForce: fold("on: {"), Next: fold(next),
			Needed: func(context.Context) iter.Seq2[firn.Snapshot, error] { return func(func(firn.Snapshot, error) bool) {} },
		}
		effects, err := Compare(t.Context(), store, change, Options{Head: 601, Workers: 1, Failures: 1})
		if err != nil {
			t.Fatal(err)
		}
		if last := effects.Findings[len(effects.Findings)-1]; !strings.Contains(last.Text+"\n", want) || last.Harmful && last.Since.Position != 301 {
			t.Errorf("%s: %+v", next, effects.Findings)
		}
	}
}

// columnRow is a view's row with one column.
type columnRow struct {
	Row
	value int
}

func (r columnRow) Columns() []any        { return []any{r.value} }
func (r columnRow) JSON() ([]byte, error) { return fmt.Appendf(nil, `{"n":%d}`, r.value), nil }

func TestVersionsBeyondTheRetentionDoNotCount(t *testing.T) {
	now := time.Date(2026, 3, 31, 0, 0, 0, 0, time.UTC)
	view := &Follower{Class: firn.ViewDefinition, Columns: []string{"n"}, HasPast: true, Retention: 10 * 24 * time.Hour}
	for days, want := range map[[2]int]string{ // before now: the sides differ from the first to the second
		{20, 15}: "",
		{20, 5}:  "as far back as its history goes, to 2026-03-21T00:00:00Z",
		{8, 5}:   "from 2026-03-23T00:00:00Z (position 1)",
	} {
		past, p := (&comparison{Options: Options{Now: now}, Change: &Change{All: true}}).newPastTally(view, view), &rowPast{}
		before := &row{state: columnRow{value: 1}}
		for i, ago := range days {
			at := Since{firn.Position(i + 1), now.AddDate(0, 0, -ago)}
			if err := past.compareVersion(p, before, &row{state: columnRow{value: i}}, at, false); err != nil {
				t.Fatal(err)
			}
		}
		past.add("a", p, before, before)
		if all := past.report(Finding{}, "row"); (len(all) == 2) != (want != "") || !strings.HasSuffix(all[len(all)-1].Text, want) {
			t.Errorf("%v: %+v", days, all)
		}
	}
}
