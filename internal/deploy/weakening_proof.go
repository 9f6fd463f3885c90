package deploy

import (
	"cmp"
	"strings"

	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// proof decides which changes of a fold's rules leave its constraints as strong as they were.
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
		text += "; a sample cannot show that the states stay the same"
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
		if p.withoutUnread(rules[0]) != p.withoutUnread(rules[1]) {
			return false
		}
	}
	return p.Whole && len(seen.Rules) > 0
}

// withoutUnread returns the text of a rule without the assignments to fields that the old fold never reads.
// Rules are compared by it. Equal states cannot show that they do the same: stored events may miss a
// branch, and have never reached a call of error.
func (p *proof) withoutUnread(rule string) string {
	if rule == "ignore" {
		return ""
	}
	var kept []string
	for _, stage := range jq.Stages(rule) {
		if stage.Sets == "" || p.MayRead(stage.Sets) || strings.Contains(stage.Text, "error") {
			kept = append(kept, stage.Text)
		}
	}
	return strings.Join(kept, " | ")
}
