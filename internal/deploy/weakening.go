package deploy

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Weakenings says which protections the folds in force lose by some new texts. An empty text deletes
// its definition. A fold that cannot be read has no protections.
func Weakenings(inForce, next []firn.Definition) []dryrun.Finding {
	return weakenings(inForce, next, nil)
}

// weakenings is like [Weakenings], but a change is not harmful if the stored events show that it keeps the protection.
func weakenings(inForce, next []firn.Definition, evidence map[string]*dryrun.Evidence) (all []dryrun.Finding) {
	if !slices.ContainsFunc(next, func(d firn.Definition) bool {
		return d.Class == firn.FoldDefinition || d.Class == firn.UpcasterDefinition
	}) {
		return nil
	}
	after := slices.DeleteFunc(slices.Clone(inForce), func(d firn.Definition) bool {
		return slices.ContainsFunc(next, func(n firn.Definition) bool { return n.Class == d.Class && n.Name == d.Name })
	})
	after = append(after, next...)
	foldsAfter := ProtectingFolds(after)
	for _, old := range ProtectingFolds(inForce) {
		permanent, constrained := protectorsOf(old.Category(), foldsAfter)
		var lost []string
		if old.Permanent() && permanent == nil {
			lost = append(lost, fmt.Sprintf("it no longer makes the category %s permanent", old.Category()))
		}
		lost = append(lost, lostConstraints(old, constrained)...)
		if old.Constrained() && constrained != nil {
			p := newProof(old, constrained, evidence[constrained.Name()])
			lost = slices.Concat(lost, changedRules(old, constrained, inForce, p), changedUpcasting(old, inForce, after))
			if p.isUsed && lost == nil {
				all = append(all, dryrun.Finding{Kind: dryrun.Protection, Subject: "fold " + old.Name(), Text: "its constraints check the same states as before"})
			}
		}
		for _, text := range lost {
			all = append(all, dryrun.Finding{Kind: dryrun.Protection, Subject: "fold " + old.Name(), Harmful: true, Text: text})
		}
	}
	return all
}

// Weakens reports whether a change with these findings needs [firn.DefineOptions].Weaken. A node reads no
// events for that, so it asks for it also where the findings show that the protection stays.
func Weakens(findings []dryrun.Finding) bool {
	return slices.ContainsFunc(findings, func(f dryrun.Finding) bool { return f.Kind == dryrun.Protection })
}

// lostConstraints accepts nil for next.
func lostConstraints(old, next *snapshot.Declared) (lost []string) {
	kept := next.AllConstraints()
	for _, c := range old.AllConstraints() {
		switch {
		case slices.Contains(kept, c) && includesTypes(next.ConstraintTypes(c.Name), old.ConstraintTypes(c.Name)):
		case slices.ContainsFunc(kept, func(k snapshot.TypedConstraint) bool { return k.Name == c.Name && k.Type == c.Type }):
			lost = append(lost, "it changes "+c.Describe())
		default:
			lost = append(lost, fmt.Sprintf("it removes %s from the category %s", c.Describe(), old.Category()))
		}
	}
	return lost
}

// includesTypes compares those of two constraints; nil is for all.
func includesTypes(wider, types []string) bool {
	return wider == nil || types != nil && !slices.ContainsFunc(types, func(typ string) bool { return !slices.Contains(wider, typ) })
}

// foldRules is the part of a fold that its states depend on.
type foldRules struct {
	Initial []byte
	On      map[string]string
}

func rulesOf(fold *snapshot.Declared) foldRules { return foldRules{fold.Initial(), fold.RuleTexts()} }

// changedRules lists what gives the constraints other states to check: with Debited: ignore, no
// account is ever overdrawn.
func changedRules(old, next *snapshot.Declared, inForce []firn.Definition, p *proof) (changed []string) {
	was, is := rulesOf(old), rulesOf(next)
	if !bytes.Equal(was.Initial, is.Initial) {
		changed = p.unless(p.keepsInitial(), changed, "it changes the initial state, on which the constraints depend")
	}
	both := maps.Clone(was.On)
	maps.Copy(both, is.On)
	for _, typ := range slices.Sorted(maps.Keys(both)) {
		switch {
		case was.On[typ] == is.On[typ]:
		case was.On[typ] != "":
			changed = p.unless(p.keepsRule(typ), changed, fmt.Sprintf("it changes the rule for %q, on which the constraints depend", typ))
		case was.On["*"] != "fail" || mayBeRenamed(typ, upcasterTexts(inForce, old.Category())):
			changed = p.unless(p.keepsRule(typ), changed, fmt.Sprintf("it adds a rule for %q, which also applies to stored events that the constraints have checked without it", typ))
		}
	}
	return changed
}

// mayBeRenamed reports whether events of a type may have been stored under the rule for another name.
func mayBeRenamed(typ string, upcasters []string) bool {
	return slices.ContainsFunc(upcasters, func(text string) bool {
		u, err := upcaster.ParseOutline([]byte(text))
		return err != nil || slices.Contains(u.RenamesTo(), typ)
	})
}

// changedUpcasting lists what gives a fold's rules other events: a step can multiply every stored amount.
func changedUpcasting(fold *snapshot.Declared, before, after []firn.Definition) (changed []string) {
	old, next := upcasterTexts(before, fold.Category()), upcasterTexts(after, fold.Category())
	if slices.Equal(old, next) {
		return nil
	}
	was, errOld := parseUpcasters(old)
	is, errNext := parseUpcasters(next)
	if errOld != nil || errNext != nil {
		return []string{"the upcasters of its events change, and cannot be compared"}
	}
	rules := rulesOf(fold)
	checksEvents := slices.ContainsFunc(fold.Constraints(), func(c snapshot.Constraint) bool {
		return strings.Contains(c.Expression, "$event") || fold.ConstraintTypes(c.Name) != nil
	})
	ignoresOthers := rules.On["*"] == "ignore" && !checksEvents
	seesOthers := rules.On["*"] != "fail" && !ignoresOthers
	for _, typ := range was.For(fold.Category()).ChangedTypes(is.For(fold.Category())) {
		if rules.On[typ] != "" || seesOthers {
			changed = append(changed, fmt.Sprintf("events of the type %q are upcast differently, and the constraints depend on them", typ))
		}
	}
	return changed
}

// upcasterTexts returns those that apply to a category, sorted.
func upcasterTexts(all []firn.Definition, category string) (texts []string) {
	for _, d := range all {
		if d.Class != firn.UpcasterDefinition || len(d.Source) == 0 {
			continue
		}
		if own := strictyaml.Category(d.Source); own == "" || own == category {
			texts = append(texts, string(d.Source))
		}
	}
	slices.Sort(texts)
	return texts
}

// parseUpcasters need not know their numbers: under constraints, no step computes with binary ones.
func parseUpcasters(texts []string) (_ *upcaster.Registry, err error) {
	all := make([]*upcaster.Definition, len(texts))
	for i, text := range texts {
		if all[i], err = upcaster.Parse([]byte(text), firn.DecimalNumbers); err != nil {
			return nil, err
		}
	}
	return upcaster.NewRegistry(all...)
}
