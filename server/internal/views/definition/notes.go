package definition

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/jq"
)

// Notes says what in the view's rules may give wrong results.
func (d *Definition) Notes(shapes Shapes) ([]string, error) {
	p, err := NewPlan(d, shapes, "")
	if err != nil {
		return nil, err
	}
	return p.notes(), nil
}

func (p *Plan) notes() (notes []string) {
	for _, program := range p.routingPrograms() {
		notes = append(notes, program.Notes()...)
	}
	class := firn.ViewDefinition
	if p.Fold != "" {
		class = firn.FoldDefinition
	}
	return append(notes, dryrun.ProgramNotes(class, p.fold.Name(), p.fold.Numbers(), p.fold.Programs())...)
}

// untouched is [dryrun.Follower.Untouched].
func (p *Plan) untouched() (dryrun.Untouched, error) {
	hasEventKey := p.HasKey() && (p.key.Embeds("$event.position", "$event.id") || p.key.Embeds("$event.stream") && p.key.Embeds("$event.revision"))
	if hasEventKey {
		return dryrun.UntouchedOfEvent, nil
	}
	initial, err := p.fold.StartRow(nil)
	if err != nil {
		return 0, err
	}
	values := make([]any, len(p.members))
	initial.Members(p.members, values)
	if isStateOfFold := p.Fold != "" && !p.HasKey(); isStateOfFold || slices.ContainsFunc(values, func(v any) bool { return v != nil }) {
		return dryrun.UntouchedMeant, nil
	}
	return dryrun.UntouchedEmpty, nil
}

// observedRules is [dryrun.Follower.Rules].
func (p *Plan) observedRules() []dryrun.Rule {
	rules := slices.Concat(dryrun.RulesOf(dryrun.OnRule, p.fold.Programs()...), dryrun.RulesOf(dryrun.KeyRule, p.key), dryrun.RulesOf(dryrun.ListRule, p.each, p.replace))
	if p.memory != nil {
		rules = append(rules, dryrun.RulesOf(dryrun.RememberRule, p.memory.Programs()...)...)
	}
	return rules
}

// sharedKey is [dryrun.Target.Shared].
func (p *Plan) sharedKey(t *Target) *dryrun.SharedKey {
	items, _ := decodeItems(t.Items) // the row reports the error
	width := 1
	if p.hasIndex {
		width = 2
	}
	if len(items) <= width {
		return nil
	}
	first, last := *t, *t
	first.Items, last.Items = jq.Encode(items[:width]), jq.Encode(items[len(items)-width:])
	return &dryrun.SharedKey{First: &first, Last: &last, Merged: p.fold.Program(&t.Event) == nil}
}
