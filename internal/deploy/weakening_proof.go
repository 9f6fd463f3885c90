package deploy

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// proof decides which changes of a fold's rules and events leave its constraints as strong as they were.
// Equal states are not enough: with Debited: ignore, no state changes until the first debit. So a change
// counts as shown only if stored events have gone through it, or if it is about a new type.
type proof struct {
	*dryrun.Evidence // nil: there is none
	was, is          foldRules

	isUsed bool // it has shown something
}

func newProof(old, next *snapshot.Declared, evidence *dryrun.Evidence) *proof {
	if evidence != nil && (!evidence.Same || old.Name() != next.Name()) {
		evidence = nil
	}
	return &proof{Evidence: evidence, was: rulesOf(old), is: rulesOf(next)}
}

// unless adds a text to what is lost, unless the protection is shown to stay.
func (p *proof) unless(stays bool, lost []string, text string) []string {
	switch {
	case stays:
		p.isUsed = true
		return lost
	case p.Evidence != nil && !p.Whole:
		text += "; a sample cannot show that the states stay the same, but firn apply --all may"
	}
	return append(lost, text)
}

// keepsInitial reports whether the initial state only gains fields that the old fold never reads.
func (p *proof) keepsInitial() bool {
	wasValue, _ := jsonvalue.Decode(p.was.Initial) // the canonical form is JSON
	isValue, _ := jsonvalue.Decode(p.is.Initial)
	was, wasAnObject := wasValue.(map[string]any)
	is, isAnObject := isValue.(map[string]any)
	if p.Evidence == nil || !wasAnObject || !isAnObject {
		return false
	}
	for name, value := range was {
		if !jsonvalue.Equal(value, is[name]) {
			return false
		}
	}
	return p.ReadsAlike(was, is)
}

func (p *proof) keepsRule(typ string) bool {
	if p.Evidence == nil {
		return false
	}
	was, is := cmp.Or(p.was.On[typ], p.was.On["*"]), cmp.Or(p.is.On[typ], p.is.On["*"])
	seen := p.Types[typ]
	switch {
	case seen == nil && was == is:
		return true
	case typ == "*" && seen == nil:
		return p.Whole && is == "fail"
	case seen == nil:
		isNewType := was == "ignore" || p.was.On[typ] == "" && (was == "fail" || was == "merge")
		return p.HasNoEvents(typ) && (isNewType || is == "fail")
	}
	for rules := range seen.Rules {
		if wasIgnored := rules[0] == "ignore" && typ != "*"; !wasIgnored && !p.computesAlike(rules[0], rules[1], seen.Upcast) {
			return false
		}
	}
	return p.Whole && len(seen.Rules) > 0
}

func (p *proof) keepsEvents(typ string) bool {
	if p.Evidence == nil || p.Types[typ] == nil {
		return false
	}
	return p.Whole && p.Types[typ].Upcast && !p.Types[typ].Escapes
}

// computesAlike compares two rules by their text. Equal states cannot show that they do the same: stored
// events may miss a branch, and have never reached a call of error. Only what sets unread fields may
// differ, and after an upcaster's step the names and units of the event's fields.
func (p *proof) computesAlike(was, is string, isUpcast bool) bool {
	was, is = p.withoutUnread(was), p.withoutUnread(is)
	if was == is || !isUpcast {
		return was == is
	}
	if dataOperand.ReplaceAllString(was, "_") != dataOperand.ReplaceAllString(is, "_") {
		return false
	}
	old, next := dataOperand.FindAllString(was, -1), dataOperand.FindAllString(is, -1)
	for i := range old {
		isRenamed := !hasDataPath(next, old[i]) && !hasDataPath(old, next[i])
		isAlwaysSo := next[slices.Index(old, old[i])] == next[i] && old[slices.Index(next, next[i])] == old[i]
		if old[i] != next[i] && !isRenamed || !isAlwaysSo {
			return false
		}
	}
	return true
}

// withoutUnread leaves out the assignments to fields that the old fold never reads.
func (p *proof) withoutUnread(rule string) string {
	var kept []string
	for _, stage := range jq.Stages(rule) {
		if stage.Sets == "" || p.MayRead(stage.Sets) || strings.Contains(stage.Text, "error") {
			kept = append(kept, stage.Text)
		}
	}
	return strings.Join(kept, " | ")
}

const dataPathForm, unitForm = `\$event\.data(?:\.\w+)+`, ` [*/] 10+\b`

var (
	dataPath = regexp.MustCompile(dataPathForm)

	// dataOperand matches a field of the event's data, perhaps converted to another unit or to a number.
	dataOperand = regexp.MustCompile(`\(` + dataPathForm + `(?:` + unitForm + `| \| tonumber)\)|` + dataPathForm + `(?:` + unitForm + `)?`)
)

// hasDataPath reports whether one of some operands has the same field as another.
func hasDataPath(operands []string, like string) bool {
	return slices.ContainsFunc(operands, func(operand string) bool { return dataPath.FindString(operand) == dataPath.FindString(like) })
}
