package jq

import (
	"fmt"
	"maps"
	"slices"
)

const (
	typesAdvice      = "convert one, as in (… | tonumber)"
	roundAdvice      = "round on purpose, as in (… | round(2))"
	realColumnAdvice = ", or use a real column"
)

// Checked returns the program as it computes from cluster version 8 on. It gives the results of
// [Program.Exact], but fails where jq would give a plausible value for a mistake:
//
//   - it computes with null, puts null in order, counts it or writes it into a text (checkedguards.go);
//   - it puts values of different types in order;
//   - it adds strings of digits;
//   - it loses digits, other than in a measurement.
//
// The expression cannot catch these failures, or it would give another result than p.
func (p *Program) Checked() *Program {
	if !p.computes && !p.exact && !needsGuards(p.text) { // compiling is costly
		same := p.ForColumns(p.columns, p.inherited)
		same.checked = true
		return same
	}
	return p.recompile(compiled{exact: p.exact || p.decimal && p.computes, checked: true})
}

// ForDefinition returns [Program.Checked], or [Program.Exact] for a definition that is lenient.
func (p *Program) ForDefinition(lenient bool) *Program {
	if lenient {
		return p.Exact()
	}
	return p.Checked()
}

// IsExact reports whether the program's results may differ from those in cluster version 5.
func (p *Program) IsExact() bool { return p.exact }

// MayRefuse reports whether the program is checked, and has anything to check.
func (p *Program) MayRefuse() bool { return p.mayRefuse }

// Unchecked undoes [Program.Checked].
func (p *Program) Unchecked() *Program {
	if !p.mayRefuse {
		return p
	}
	p.uncheckedOnce.Do(func() { p.uncheckedForm = p.recompile(compiled{exact: p.exact}).Among(p.others) })
	return p.uncheckedForm
}

// guardFor returns a guard that passes what has no fault. Its input has been paid for, or is about to be.
func guardFor(fault func(name string, v any) string) *guard {
	return &guard{fault: fault, shortcut: func(_ *machine, v any, _ []any) (any, bool) { return v, fault("", forced(v)) == "" }}
}

func missingValue(name string) string {
	return fmt.Sprintf("%s is missing or null; if it is optional, give it a default, as in (… // 0), or test it with == null", name)
}

// orderFault also looks into an array, which is how jq orders by several values.
func orderFault(name string, v any) string {
	if v == nil {
		return missingValue(name)
	}
	if parts, _ := v.([]any); slices.Contains(parts, nil) {
		return missingValue("an item of " + name)
	}
	return ""
}

func summandsFault(name string, v any) string {
	if fields, isObject := v.(map[string]any); isObject {
		v = slices.Collect(maps.Values(fields))
	}
	return orderFault(name, v)
}

func sortFault(name string, v any) string {
	items, _ := v.([]any)
	for _, item := range items {
		if fault := orderFault("", item); fault != "" {
			return missingValue("an item of " + name)
		}
		if typeOf(item) != typeOf(items[0]) {
			return mixedTypes(items[0], item)
		}
	}
	return orderFault(name, v)
}

// mixesTypes reports whether a checked program must not put two values in order.
func (m *machine) mixesTypes(l, r any) bool { return m.checked && typeOf(l) != typeOf(r) }

func mixedTypes(l, r any) string {
	return fmt.Sprintf("cannot compare %s with %s, because their types differ; %s", kindOf(l), kindOf(r), typesAdvice)
}

// checkDigits fails a checked run that has lost digits. It gets the result before it was settled.
func (m *machine) checkDigits(result any) error {
	if !m.checked || !m.rounded {
		return nil
	}
	fields, _ := result.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if m.storesInexact(map[string]any{name: fields[name]}) {
			advice := roundAdvice
			if len(m.columns) > 0 {
				advice += realColumnAdvice
			}
			return fmt.Errorf("the field %.64q would lose digits, as 10 / 3 does; %s", name, advice)
		}
	}
	return errLostDigits
}
