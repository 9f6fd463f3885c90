package dryrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
)

// tally counts how the rows of one follower differ.
type tally struct {
	before, after *Follower
	observer      *observer // of after
	examplesMax   int

	total, changed, added, removed, failed, repaired uint64
	partial                                          uint64   // rows afterwards
	firstTruncated                                   string   // see [firn.ViewGaps]
	keyless                                          uint64   // how many more events go into no row
	stats                                            RowStats // afterwards
	hasRounded                                       bool

	fields   map[changeKind]map[string]bool // the columns or fields that differ in some row
	filled   map[string]bool                // the columns that have a value in some row
	examples []example
}

// example is a row that differs. Those with the lowest rank and key are shown.
type example struct {
	rank      exampleRank
	key, text string
}

type exampleRank uint8

const (
	rankFailed exampleRank = iota
	rankChanged
	rankRemoved
	rankHarmless
)

func (t *tally) show(rank exampleRank, key, text string) {
	e := example{rank, key, text}
	i, _ := slices.BinarySearchFunc(t.examples, e, func(a, b example) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), strings.Compare(a.key, b.key), strings.Compare(a.text, b.text))
	})
	if i < t.examplesMax {
		t.examples = slices.Insert(t.examples, i, e)[:min(len(t.examples)+1, t.examplesMax)]
	}
}

func (t *tally) addFailure(w *row) {
	t.failed++
	t.show(rankFailed, w.key, fmt.Sprintf("fails at @%d: %s", w.failedAt, clip(w.failure.Error())))
}

// add counts one key. Either row may be nil.
func (t *tally) add(key string, before, after *row) error {
	was, err := t.valueOf(before)
	if err != nil {
		return err
	}
	is, err := t.valueOf(after)
	if err != nil {
		return err
	}
	if was.exists || is.exists || was.failed || is.failed {
		t.total++
	}
	if is.exists {
		t.addLive(after, is.value)
	}
	if is.failed {
		t.stats.Failed++
	}
	switch {
	case is.failed && !was.failed:
		t.addFailure(after)
	case was.failed && !is.failed:
		t.repaired++
		t.show(rankHarmless, key, "no longer fails, and has "+jsonOf(is.value))
	case was.exists && !is.exists:
		t.removed++
		t.show(rankRemoved, key, "disappears; it has "+jsonOf(was.value))
	case is.exists && !was.exists:
		t.added++
		t.show(rankHarmless, key, jsonOf(is.value))
	case is.exists:
		t.addDifferences(key, was.value, is.value)
	}
	return nil
}

// outcome is what a row has come to.
type outcome struct {
	exists, failed bool
	value          any
}

func (t *tally) valueOf(w *row) (outcome, error) {
	if w == nil || w.failure != nil {
		return outcome{failed: w != nil}, nil
	}
	text, err := w.state.JSON()
	if err != nil {
		return outcome{}, err
	}
	value, err := jsonvalue.Decode(text)
	return outcome{exists: value != nil || t.after.Class == firn.FoldDefinition, value: value}, err
}

func (t *tally) addLive(w *row, value any) {
	if w.state.Rounded() {
		t.hasRounded = true
		t.observer.markRounded(w.key)
	}
	if t.stats.add(w); w.isPartial && !t.after.AcceptsPartial {
		t.partial++
	}
	columns, _ := value.(map[string]any)
	for _, name := range t.after.Columns {
		t.filled[name] = t.filled[name] || columns[name] != nil
	}
}

func (t *tally) addDifferences(key string, was, is any) {
	const fieldsMax = 100 // the names in a state may be data
	depth, isView := depthMax, t.after.Class == firn.ViewDefinition
	if isView {
		depth = 1 // a column is one value
	}
	var changed []string
	for _, d := range differences(was, is, "", depth) {
		if t.fields[d.kind] == nil {
			t.fields[d.kind] = map[string]bool{}
		}
		if len(t.fields[d.kind]) < fieldsMax {
			t.fields[d.kind][d.path] = true
		}
		// Queries fail on a removed column, but programs take a removed field for empty.
		if d.kind == valueChanged || d.kind == fieldRemoved && !isView && d.was != nil {
			changed = append(changed, d.String())
		}
	}
	if changed != nil {
		t.changed++
		t.show(rankChanged, key, clip(strings.Join(changed, ", ")))
	}
}

func (t *tally) finding() Finding {
	f := Finding{Kind: Rows, Subject: t.after.String(), Total: t.total, Changed: t.changed + t.removed, Failed: t.failed}
	f.Harmful = f.Changed+f.Failed+t.keyless > 0
	noun, field := "row", "column"
	if t.after.Class == firn.FoldDefinition {
		f.Kind, noun, field = States, "state", "field"
	}
	for _, e := range t.examples {
		if !f.Harmful || e.rank != rankHarmless {
			f.Examples = append(f.Examples, e.key+": "+e.text)
		}
	}
	parts := []string{"new, with " + Count(t.stats.Rows, noun), doing(t.failed, "fail")}
	if t.before != nil {
		parts[0] = changing(t.changed, t.total, noun) + t.firstChange()
		parts = append(parts, t.otherChanges(field)...)
	}
	if t.before != nil && t.removed > 0 && t.changed+t.failed == 0 { // say it in place of the two zeros and the count
		parts = slices.Replace(parts, 0, 3, fmt.Sprintf("%d of %s %s", t.removed, Count(t.total, noun), agreeing(t.removed, "disappear")))
	}
	if t.keyless > 0 {
		parts = append(parts, fmt.Sprintf(`it would skip %s with a rule but no key; end the key with "// empty" if that is intended`, Count(t.keyless, "event")))
	}
	f.Text = strings.Join(parts, "; ")
	return f
}

// viewNotes returns those that a check has from its trial build.
func (t *tally) viewNotes(events uint64, noValues bool) (notes []string) {
	for _, w := range (firn.ViewGaps{Partial: t.partial, FirstTruncated: t.firstTruncated, Rounded: t.hasRounded}).Warnings(t.after.Name) {
		notes = append(notes, w.Message)
	}
	s := t.stats
	s.NotAdditive = t.after.NotAdditive
	if t.after.Subtracts {
		s.LongestEvents = 0
	}
	s.Events, s.Failed = events, s.Failed+t.failed
	s.EmptyColumns = slices.DeleteFunc(slices.Clone(t.after.Columns), func(column string) bool { return t.filled[column] })
	if noValues {
		s.LargestKey, s.LongestKey = "", ""
	}
	return append(notes, s.Notes()...)
}

// firstChange continues the number of changed rows with an example, or with where they differ.
func (t *tally) firstChange() string {
	if i := slices.IndexFunc(t.examples, func(e example) bool { return e.rank == rankChanged }); i >= 0 {
		return ", " + t.examples[i].text
	}
	if names := t.names(valueChanged); names != "" {
		return ", in " + names
	}
	return ""
}

// otherChanges describes what differs besides values and failures.
func (t *tally) otherChanges(field string) (parts []string) {
	for _, more := range []struct {
		n    uint64
		verb string
	}{{t.removed, "disappear"}, {t.added, "appear"}, {t.repaired, "no longer fail"}} {
		if more.n > 0 {
			parts = append(parts, doing(more.n, more.verb))
		}
	}
	if names := t.names(fieldAdded); names != "" {
		parts = append(parts, fmt.Sprintf("new %ss: %s", field, names))
	}
	if names := t.names(fieldRemoved); names != "" {
		parts = append(parts, fmt.Sprintf("removed %ss: %s", field, names))
	}
	return parts
}

// names lists the columns or fields that differ in one way.
func (t *tally) names(kind changeKind) string {
	if t.examplesMax == 0 && t.after.Class == firn.FoldDefinition {
		return "" // the names in a state may be data
	}
	const most = 8
	names := slices.Sorted(maps.Keys(t.fields[kind]))
	if len(names) > most {
		names = append(names[:most], "…")
	}
	return clip(strings.Join(names, ", "))
}
