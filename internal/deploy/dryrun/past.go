package dryrun

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
)

// Queries of the past use today's definitions, so a change can alter them and leave every current row as
// it is. A replay therefore compares the two sides of a row after each of its events.
//
// That must not cost the size of a large state for every event. Views compare their columns in place.
// The states of a fold are not compared while the same rule takes the same event from the same state.
// In a sample, all other comparisons draw on an allowance for each row, in decoded bytes.
const (
	allowanceAtFirst  = 256 << 10
	allowancePerEvent = 1 << 10
	scannedPerDecoded = 16 // bytes that are only written and compared cost this much less
)

// Since is the first event after which the answers about the past differ.
type Since struct {
	Position firn.Position `json:"position"`
	Time     time.Time     `json:"time"`
}

// divergence is a version of a row in which the two sides differ. The zero value is none.
type divergence struct {
	Since
	text  string
	isNew bool // only the side after has the row
}

func (d *divergence) found() bool { return d.Position != 0 }

// rowPast is how the versions of one row have differed so far.
type rowPast struct {
	newest   divergence
	changed  divergence            // the first earlier version in which a value differs, or that disappears
	appeared divergence            // the first earlier version that only the side after has
	added    map[string]divergence // by path: since when only the side after has a field

	identical bool   // both sides have the same text
	spent     [2]int // of the allowance; rare events that are applied in another way have their own
	events    int
	compared  firn.Position // of the last one
	skipped   bool
}

// pastTally counts the rows of one follower whose past changes.
type pastTally struct {
	isView      bool
	isSample    bool
	startsAlike bool      // both folds have the same initial state and numbers
	columns     [][2]int  // the numbers of each column that both views have
	horizon     time.Time // versions that end before it are not kept

	rows, skipped uint64
	since         Since
	examples      exampleList
	added         map[string]bool // the paths of the fields that only the side after has had
}

// newPastTally returns nil unless both sides answer queries of the past.
func (c *comparison) newPastTally(before, after *Follower) *pastTally {
	if before == nil || !before.HasPast || !after.HasPast {
		return nil
	}
	t := &pastTally{isView: after.Class == firn.ViewDefinition, isSample: !c.All, examples: exampleList{most: c.Samples}, added: map[string]bool{}}
	t.startsAlike = !t.isView && before.Numbers == after.Numbers && bytes.Equal(before.Fold.Initial(), after.Fold.Initial())
	for i, name := range before.Columns {
		if j := slices.Index(after.Columns, name); j >= 0 {
			t.columns = append(t.columns, [2]int{i, j})
		}
	}
	for _, retention := range []time.Duration{before.Retention, after.Retention} {
		if horizon := c.Now.Add(-retention); retention > 0 && horizon.After(t.horizon) {
			t.horizon = horizon
		}
	}
	return t
}

// compareVersion compares the two sides of a row after one of its events, for which they have used the
// same rule and data if alike is true. It reads only the settings of t, so replays may run at once.
func (t *pastTally) compareVersion(p *rowPast, before, after *row, at Since, alike bool) error {
	if !at.Time.Before(t.horizon) {
		p.keepNewest()
	}
	p.newest, p.events, p.compared = divergence{}, p.events+1, at.Position
	if p.identical = p.identical && alike && t.startsAlike; p.identical || p.changed.found() {
		return nil
	}
	was, is := t.exists(before), t.exists(after)
	switch {
	case before != nil && before.failure != nil, !was && !is:
	case !is:
		p.newest = divergence{Since: at, text: "it disappears"}
	case !was:
		p.newest = divergence{Since: at, text: "it appears", isNew: true}
	case !t.isView || !t.sameColumns(before.state.Columns(), after.state.Columns()):
		return t.compareValues(p, before.state, after.state, at, alike)
	}
	return nil
}

// keepNewest is for a version that a later event replaces.
func (p *rowPast) keepNewest() {
	first := &p.changed
	if p.newest.isNew {
		first = &p.appeared
	}
	if !first.found() {
		*first = p.newest
	}
}

func (t *pastTally) exists(w *row) bool {
	return w != nil && w.failure == nil && (!t.isView || w.state.Columns() != nil)
}

func (t *pastTally) sameColumns(was, is []any) bool {
	return !slices.ContainsFunc(t.columns, func(c [2]int) bool { return was[c[0]] != is[c[1]] })
}

func (t *pastTally) compareValues(p *rowPast, before, after Row, at Since, alike bool) error {
	spent := &p.spent[0]
	if !alike {
		spent = &p.spent[1]
	}
	if t.isSample && *spent > allowanceAtFirst+p.events*allowancePerEvent {
		p.skipped = true
		return nil
	}
	wasText, err := before.JSON()
	if err != nil {
		return err
	}
	isText, err := after.JSON()
	if err != nil {
		return err
	}
	wasPart, isPart := differingFields(wasText, isText)
	*spent += (len(wasText)+len(isText))/scannedPerDecoded + len(wasPart) + len(isPart)
	var all []difference
	if p.identical = wasPart == nil; !p.identical {
		if all, err = textDifferences(wasPart, isPart, t.isView); err != nil {
			return err
		}
	}
	if text := changedValues(all, t.isView); text != "" {
		p.newest = divergence{Since: at, text: text}
	}
	if t.isView {
		return nil
	}
	return p.followAdded(all, wasText, at, spent)
}

// followAdded tells a new field, which changes no answer, from an old one that is set by an earlier event.
func (p *rowPast) followAdded(all []difference, wasText []byte, at Since, spent *int) (err error) {
	var was any
	for path, d := range p.added {
		if !d.found() || slices.ContainsFunc(all, func(d difference) bool { return d.kind == fieldAdded && d.path == path }) {
			continue
		}
		if was == nil {
			*spent += len(wasText)
			if was, err = jsonvalue.Decode(wasText); err != nil {
				return err
			}
		}
		isFirst := !p.changed.found() || d.Position < p.changed.Position || d.Position == p.changed.Position && d.text < p.changed.text
		if p.added[path] = (divergence{}); isFirst && hasPath(was, path) {
			p.changed = d
		}
	}
	for _, d := range all {
		if known := p.added[d.path]; d.kind != fieldAdded || d.is == nil || known.found() || len(p.added) >= fieldsMax {
			continue
		}
		if p.added == nil {
			p.added = map[string]divergence{}
		}
		p.added[d.path] = divergence{Since: at, text: clip(fmt.Sprintf("%s no such field → %s", d.path, jsonOf(d.is)))}
	}
	return nil
}

// add counts a row after its last event. One that fails or appears today is counted as such.
func (t *pastTally) add(key string, p *rowPast, before, after *row) {
	if p.skipped {
		t.skipped++
	}
	for path := range p.added {
		if len(t.added) < fieldsMax {
			t.added[path] = true
		}
	}
	failsAnew := after != nil && after.failure != nil && (before == nil || before.failure == nil)
	appearsToday := p.newest.isNew
	p.keepNewest()
	first := p.changed
	if p.appeared.found() && (first.found() && p.appeared.Position < first.Position || !first.found() && !appearsToday) {
		first = p.appeared
	}
	if failsAnew || !first.found() {
		return
	}
	if t.rows++; t.rows == 1 || first.Position < t.since.Position {
		t.since = first.Since
	}
	t.examples.add(rankChanged, key, fmt.Sprintf("at @%d, %s", first.Position, first.text))
}

// report adds the past to the finding on today's rows if that is harmful, and otherwise to a finding of its own.
func (t *pastTally) report(today Finding, noun string) []Finding {
	if t.skipped > 0 {
		today.Text += fmt.Sprintf("; only some earlier versions of %s were compared", Count(t.skipped, "large "+noun))
	}
	if t.rows == 0 {
		return []Finding{today}
	}
	since := Since{t.since.Position, t.since.Time.UTC()}
	from := fmt.Sprintf("from %s (position %d)", since.Time.Format(time.RFC3339), since.Position)
	if since.Time.Before(t.horizon) {
		from = fmt.Sprintf("as far back as its history goes, to %s", t.horizon.UTC().Format(time.RFC3339))
	}
	if today.Harmful {
		today.Since, today.Text = &since, fmt.Sprintf("%s; the past of %s changes, %s", today.Text, Count(t.rows, noun), from)
		return []Finding{today}
	}
	past := Finding{Kind: Past, Subject: today.Subject, Harmful: true, Total: today.Total, Changed: t.rows, Sampled: today.Sampled, Since: &since}
	past.Text = fmt.Sprintf("the past of %s changes, %s", Count(t.rows, noun), from)
	for _, e := range t.examples.first {
		past.Examples = append(past.Examples, e.key+": "+e.text)
	}
	return []Finding{today, past}
}

// hasPath reports whether a value has a field at the path of a [difference].
func hasPath(value any, path string) bool {
	if path == "" {
		return true
	}
	switch value := value.(type) {
	case []any:
		rest, isItem := strings.CutPrefix(path, "[]")
		return isItem && slices.ContainsFunc(value, func(item any) bool { return hasPath(item, strings.TrimPrefix(rest, ".")) })
	case map[string]any:
		for name, field := range value {
			rest, begins := strings.CutPrefix(path, name)
			if isWhole := rest == "" || rest[0] == '.' || rest[0] == '['; begins && isWhole && hasPath(field, strings.TrimPrefix(rest, ".")) {
				return true
			}
		}
	}
	return false
}
