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

// fieldsMax limits the paths that are kept, because the names in a state may be data.
const fieldsMax = 100

// tally counts how the rows of one follower differ.
type tally struct {
	report *foldReport // nil unless the fold is checked

	before, after *Follower
	observer      *observer  // of after
	past          *pastTally // nil: earlier versions are not compared
	evidence      *Evidence  // may be nil

	total, changed, added, removed, failed, repaired uint64
	partial                                          uint64   // rows afterwards
	firstTruncated                                   string   // see [firn.ViewGaps]
	keyless                                          uint64   // how many more events go into no row
	stats                                            RowStats // afterwards

	fields   map[changeKind]map[string]bool // the columns or fields that differ in some row
	examples exampleList

	failures  failures
	gained    uint64      // rows with a value in a new column or field
	firstGain exampleList // at most one of them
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

type exampleList struct {
	most  int
	first []example
}

func (l *exampleList) add(rank exampleRank, key, text string) {
	e := example{rank, key, text}
	i, _ := slices.BinarySearchFunc(l.first, e, func(a, b example) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), strings.Compare(a.key, b.key), strings.Compare(a.text, b.text))
	})
	if i < l.most {
		l.first = slices.Insert(l.first, i, e)[:min(len(l.first)+1, l.most)]
	}
}

func (t *tally) addFailure(w *row) {
	t.failed++
	t.failures.add(w.failedAt, w.failure)
	t.examples.add(rankFailed, w.key, fmt.Sprintf("fails at @%d: %s", w.failedAt, clip(w.failure.Error())))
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
		t.addLive(after)
	}
	switch {
	case is.failed && !was.failed:
		t.addFailure(after)
	case was.failed && !is.failed:
		t.repaired++
		t.examples.add(rankHarmless, key, "no longer fails, and has "+jsonOf(is.value))
	case was.exists && !is.exists:
		t.removed++
		t.examples.add(rankRemoved, key, "disappears; it has "+jsonOf(was.value))
	case is.exists && !was.exists:
		t.added++
		t.examples.add(rankHarmless, key, jsonOf(is.value))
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

func (t *tally) addLive(w *row) {
	if t.stats.add(w); w.isPartial && !t.after.AcceptsPartial {
		t.partial++
	}
}

func (t *tally) addDifferences(key string, was, is any) {
	isView := t.after.Class == firn.ViewDefinition
	all := rowDifferences(was, is, isView)
	for _, d := range all {
		if t.fields[d.kind] == nil {
			t.fields[d.kind] = map[string]bool{}
		}
		if len(t.fields[d.kind]) < fieldsMax {
			t.fields[d.kind][d.path] = true
		}
	}
	if i := slices.IndexFunc(all, func(d difference) bool { return d.kind == fieldAdded && d.is != nil }); i >= 0 {
		t.gained++
		t.firstGain.add(rankHarmless, key, all[i].path+" "+jsonOf(all[i].is))
	}
	if v := t.evidence; v != nil && all != nil && !v.ReadsAlike(was, is) {
		v.readsOther = true
	}
	if text := changedValues(all, isView); text != "" {
		t.changed++
		t.examples.add(rankChanged, key, text)
	}
}

// findings returns that on today's rows, and any on their past.
func (t *tally) findings(sampled bool) []Finding {
	f := t.finding()
	switch f.Sampled = sampled; {
	case t.past == nil:
		return []Finding{f}
	case t.past.isView:
		return t.past.report(f, "row")
	}
	return t.past.report(f, "state")
}

func (t *tally) finding() Finding {
	f := Finding{Kind: Rows, Subject: t.after.String(), Total: t.total, Changed: t.changed + t.removed, Failed: t.failed}
	f.Harmful = f.Changed+f.Failed+t.keyless > 0
	noun, field := "row", "column"
	if t.after.Class == firn.FoldDefinition {
		f.Kind, noun, field = States, "state", "field"
	}
	for _, e := range t.examples.first {
		if !f.Harmful || e.rank != rankHarmless {
			f.Examples = append(f.Examples, e.key+": "+e.text)
		}
	}
	parts := []string{"new, with " + Count(t.stats.Rows, noun), doing(t.failed, "fail")}
	if t.before != nil {
		parts[0] = changing(t.changed, t.total, noun) + t.firstChange()
		parts = append(parts, t.otherChanges(noun, field)...)
	}
	if t.before != nil && t.removed > 0 && t.changed+t.failed == 0 { // say it in place of the two zeros and the count
		parts = slices.Replace(parts, 0, 3, fmt.Sprintf("%d of %s %s", t.removed, Count(t.total, noun), agreeing(t.removed, "disappear")))
	}
	if t.keyless > 0 {
		parts = append(parts, fmt.Sprintf(`it would skip %s with a rule but no key; end the key with "// empty" if that is intended`, Count(t.keyless, "event")))
	}
	f.Text = strings.Join(parts, "; ") + t.failures.describe(t.examples.most > 0)
	return f
}

// gapNotes says which rows of a view lack events.
func (t *tally) gapNotes() (notes []string) {
	for _, w := range (firn.ViewGaps{Partial: t.partial, FirstTruncated: t.firstTruncated}).Warnings(t.after.Name) {
		notes = append(notes, w.Message)
	}
	return notes
}

// sizeRemarks says which rows of a view are costly.
func (t *tally) sizeRemarks(noValues bool) []string {
	s := t.stats
	s.NotAdditive = t.after.NotAdditive
	if t.after.Subtracts {
		s.LongestEvents = 0
	}
	if noValues {
		s.LargestKey, s.LongestKey = "", ""
	}
	return s.Notes()
}

// firstChange continues the number of changed rows with an example, or with where they differ.
func (t *tally) firstChange() string {
	if i := slices.IndexFunc(t.examples.first, func(e example) bool { return e.rank == rankChanged }); i >= 0 {
		return ", " + t.examples.first[i].text
	}
	if names := t.names(valueChanged); names != "" {
		return ", in " + names
	}
	return ""
}

// otherChanges describes what differs besides values and failures.
func (t *tally) otherChanges(noun, field string) (parts []string) {
	for _, more := range []struct {
		n    uint64
		verb string
	}{{t.removed, "disappear"}, {t.added, "appear"}, {t.repaired, "no longer fail"}} {
		if more.n > 0 {
			parts = append(parts, doing(more.n, more.verb))
		}
	}
	if t.fields[fieldAdded] != nil {
		text := strings.TrimSuffix(fmt.Sprintf("new %ss: %s", field, t.names(fieldAdded)), ": ") + ", set in " + Count(t.gained, noun)
		for _, e := range t.firstGain.first {
			text += fmt.Sprintf(" (%s: %s)", e.key, e.text)
		}
		parts = append(parts, text)
	}
	if names := t.names(fieldRemoved); names != "" {
		parts = append(parts, fmt.Sprintf("removed %ss: %s", field, names))
	}
	return parts
}

// names lists the columns or fields that differ in one way.
func (t *tally) names(kind changeKind) string {
	if t.examples.most == 0 && t.after.Class == firn.FoldDefinition {
		return "" // the names in a state may be data
	}
	const most = 8
	names := slices.Sorted(maps.Keys(t.fields[kind]))
	if len(names) > most {
		names = append(names[:most], "…")
	}
	return clip(strings.Join(names, ", "))
}
