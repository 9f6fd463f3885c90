package namecheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Declared is what the definitions say of the types of events. The zero value declares none.
type Declared struct {
	Folds     []*snapshot.Declared
	Schemas   *Schemas // may be nil
	Upcasters *upcaster.Registry
}

// With returns the same, with a fold in place of the one that has its name.
func (d *Declared) With(fold *snapshot.Declared) Declared {
	with := *d
	with.Folds = append(slices.DeleteFunc(slices.Clone(d.Folds), func(f *snapshot.Declared) bool { return f.Name() == fold.Name() }), fold)
	return with
}

// Type is a type that something names, and that no event has.
type Type struct {
	Name       string
	Categories []string // in which it is looked for; only "" for all
	Stored     []string // types that events have, as far as they are known
	Beside     []string // that are named together with it, and so are not meant by it

	RuleOf   *snapshot.Declared // if it is the type of one of this fold's rules
	OfSchema bool
	MayBeNew bool // a definition names it, and these are deployed before their events
}

// Verdict says why a name looks like a slip. It is zero if it does not.
type Verdict struct {
	Proof string // why the name cannot occur, as a clause
	Hint  string // what may have been meant, or what to do
}

// After continues a sentence which says that nothing has the name. It returns "" for no slip.
func (v Verdict) After(sentence string) string {
	switch {
	case v.Proof != "":
		return fmt.Sprintf("%s, and %s; %s", sentence, v.Proof, v.Hint)
	case v.Hint != "":
		return sentence + "; " + v.Hint
	}
	return ""
}

// OrDeclare adds to a hint at a similar name how to say that the name is meant.
func (v Verdict) OrDeclare(how string) Verdict {
	if isGuess := v.Proof == "" || v.Proof == emptyColumn; isGuess && v.Hint != "" {
		v.Hint += " (if the name is right, " + how + ")"
	}
	return v
}

// DeclareType says how to declare a type before its first event.
func DeclareType(typ string, categories []string) string {
	if categories[0] == "" {
		return fmt.Sprintf("declare it: {type: %q, schema: true}", typ)
	}
	return fmt.Sprintf("declare it: {type: %q, category: %s, schema: true}", typ, categories[0])
}

const emptyColumn = "it is NULL in every row"

// The hints for an impossible name that resembles no other.
const (
	addRuleHint  = "correct the name, or give the fold a rule for it"
	addValueHint = "correct the value, or add a rule that sets it"
)

// Declares reports whether a type has a schema, or a rule of its own, in one of some categories.
func (d *Declared) Declares(categories []string, typ string) bool {
	hasRule := func(fold *snapshot.Declared) bool { return slices.Contains(fold.Types(), typ) }
	return d.Schemas.hasType(categories, typ) || slices.ContainsFunc(d.foldsOf(categories), hasRule)
}

// Check evaluates a type.
func (d *Declared) Check(t Type) Verdict {
	if firn.IsSystem(t.Name) {
		return Verdict{}
	}
	isRefusedOnPurpose := t.RuleOf != nil && t.RuleOf.Refuses(t.Name)
	if fold := d.refusing(t.Categories, t.Name); fold != nil && !isRefusedOnPurpose {
		return Verdict{Proof: "the fold " + fold.Name() + " fails on it", Hint: cmp.Or(Hint(t.Name, d.candidatesFor(&t)), addRuleHint)}
	}
	if !t.OfSchema && d.Schemas.hasType(t.Categories, t.Name) {
		return Verdict{}
	}
	distinct, hasRule := map[string]bool{}, false
	for _, typ := range t.Beside {
		distinct[typ] = true
	}
	for _, fold := range d.foldsOf(t.Categories) {
		if types := fold.Types(); slices.Contains(types, t.Name) {
			hasRule = true
			for _, typ := range types {
				distinct[typ] = true
			}
		}
	}
	candidates := slices.Clone(t.Stored)
	if !t.OfSchema || !hasRule { // if a schema and a rule agree, only events can show a mistake
		candidates = d.candidatesFor(&t)
	}
	return Verdict{Hint: Hint(t.Name, slices.DeleteFunc(candidates, func(other string) bool { return distinct[other] || t.differsInMeaning(other) }))}
}

// differsInMeaning reports whether a new type is a likelier explanation than a slip for another. PartlyPaid is
// new beside Paid, while OrderPaid in the category order is not. A schema for ItemsAdded is new beside ItemAdded.
func (t *Type) differsInMeaning(other string) bool {
	if !t.MayBeNew || slices.Contains(ListedIn(t.Name), other) || strings.ContainsAny(t.Name, Wildcards) {
		return false
	}
	name, other, isPlural := strings.ToLower(t.Name), strings.ToLower(other), spelling.DifferInNumber(t.Name, other)
	extra, isLonger := strings.CutSuffix(name, other)
	if !isLonger {
		extra, isLonger = strings.CutSuffix(other, name)
		isLonger = isLonger && t.Categories[0] != "" // else the extra word may be any category
	}
	const typingErrorsMax = 2
	isCategory := func(category string) bool {
		return strings.Contains(strings.ToLower(category), strings.Trim(extra, "_- "))
	}
	hasOwnWord := isLonger && len(extra) > typingErrorsMax && !strings.ContainsAny(extra, ".:/") && !slices.ContainsFunc(t.Categories, isCategory)
	return hasOwnWord || isPlural && t.OfSchema
}

// DeclaresCategory reports whether a category has a schema or a fold, other than the definition that asks.
func (d *Declared) DeclaresCategory(category string, asking *snapshot.Declared, ofSchema bool) bool {
	isOther := func(fold *snapshot.Declared) bool {
		return asking == nil || fold.Name() != asking.Name() || asking.Category() == ""
	}
	hasSchema := !d.Schemas.isEmpty() && d.Schemas.data[category] != nil
	return hasSchema && !ofSchema || slices.ContainsFunc(d.foldsOf([]string{category}), isOther)
}

// candidatesFor returns the types that may be meant by one.
func (d *Declared) candidatesFor(t *Type) []string {
	all := slices.Concat(t.Stored, d.ruleTypes(t.Categories))
	if !t.OfSchema {
		all = append(all, d.Schemas.types(t.Categories)...)
	}
	return all
}

// checkPart is like Check, for a part of a type's name.
func (d *Declared) checkPart(t Type) Verdict {
	types := d.candidatesFor(&t)
	if slices.ContainsFunc(types, func(typ string) bool { return strings.Contains(typ, t.Name) }) {
		return Verdict{}
	}
	v := Verdict{Hint: Hint(t.Name, withEnds(types, len(t.Name)))}
	isRenamed := d.Upcasters != nil && len(d.Upcasters.StoredTypes(nil, []string{""})) > 0
	if fold := d.refusing(t.Categories, t.Name); fold != nil && fold.Refuses("") && !isRenamed {
		v = Verdict{Proof: "the fold " + fold.Name() + " fails on all such types", Hint: cmp.Or(v.Hint, addRuleHint)}
	}
	return v
}

// withEnds returns some names, and their beginnings and ends of about some length.
func withEnds(names []string, bytes int) []string {
	all := slices.Clone(names)
	for _, name := range names {
		for n := max(bytes-1, 1); n <= bytes && n < len(name); n++ {
			all = append(all, strings.ToValidUTF8(name[:n], ""), strings.ToValidUTF8(name[len(name)-n:], ""))
		}
	}
	return all
}

func (d *Declared) foldsOf(categories []string) []*snapshot.Declared {
	return slices.DeleteFunc(slices.Clone(d.Folds), func(fold *snapshot.Declared) bool {
		return !slices.Contains(categories, "") && !slices.Contains(categories, fold.Category())
	})
}

func (d *Declared) ruleTypes(categories []string) (all []string) {
	for _, fold := range d.foldsOf(categories) {
		all = append(all, slices.DeleteFunc(fold.Types(), fold.Refuses)...)
	}
	return all
}

// refusing returns a fold that fails on a type, if each of the categories has one.
func (d *Declared) refusing(categories []string, typ string) (fold *snapshot.Declared) {
	for _, category := range categories {
		i := slices.IndexFunc(d.Folds, func(f *snapshot.Declared) bool { return f.Category() == category && d.refuses(f, typ) })
		if i < 0 {
			return nil
		}
		fold = d.Folds[i]
	}
	return fold
}

// refuses reports whether a fold fails on a type, whatever an upcaster renames.
func (d *Declared) refuses(fold *snapshot.Declared, typ string) bool {
	if !fold.Refuses(typ) || d.Upcasters == nil {
		return fold.Refuses(typ)
	}
	accepted := slices.DeleteFunc(fold.Types(), fold.Refuses)
	becomesAccepted := slices.Contains(d.Upcasters.StoredTypes(accepted, nil), typ)
	wasAccepted := slices.ContainsFunc(d.Upcasters.StoredTypes([]string{typ}, nil), func(old string) bool { return !fold.Refuses(old) })
	return !becomesAccepted && !wasAccepted
}

// renamed returns the name that readers get for a type, or "" if it keeps its own.
func (d *Declared) renamed(categories []string, typ string) string {
	if d.Upcasters == nil || len(categories) != 1 {
		return ""
	}
	if today := d.Upcasters.Names(categories[0]+"-1", typ, 1)[0]; today != typ {
		return today
	}
	return ""
}
