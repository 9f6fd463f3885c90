package namecheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/spelling"
)

// Scope is what is known besides the events that a [Checker] has watched.
type Scope struct {
	Declared
	Categories []string // of the events; only "" for all
	NoValues   bool     // a text must not quote events

	// IsStored reports whether some event has a type, if the checker has watched only a sample.
	IsStored func(typ string) bool

	// Empty has the columns of a view that no row has ever filled. It is nil if there was no row.
	Empty map[string]bool

	// Before has the schemas before a change, or is nil. With OnlyNew, the only slips are the fields and
	// values that the schemas lack because of the change.
	Before  *Schemas
	OnlyNew bool

	// Done ends the search early, with some of the slips. It may be nil.
	Done <-chan struct{}
}

func (s *Scope) isDone() bool {
	select {
	case <-s.Done:
		return true
	default:
		return false
	}
}

// eventFields are those of $event.
var eventFields = strings.Fields(`stream revision position id type schema time occurred actor data data_base64 metadata metadata_base64
	tags content_type correlation_id causation_id erased stored_type fault invalid`)

// search looks for the slips of one expression.
type search struct {
	*Checker
	*Scope
	*expression
	copied     vocabulary
	slips      []Slip
	isDeclared bool // a schema has the mention that is being checked
}

// Slips returns them in the order of the expressions, each word once for an expression.
func (c *Checker) Slips(scope Scope) (all []Slip) {
	copied := c.allOfEvents(func(*firn.Event) bool { return true })
	for _, x := range c.expressions {
		s := &search{Checker: c, Scope: &scope, expression: x, copied: copied}
		mayContinue := func() bool { return len(all)+len(s.slips) < slipsMax && !scope.isDone() }
		if !mayContinue() {
			break
		}
		onlySchemas := scope.OnlyNew || x.isField || x.isWritten
		for i := 0; i < len(x.Types) && !onlySchemas && mayContinue(); i++ {
			s.checkType(x.Types[i], x.Types)
		}
		for i := 0; i < len(x.mentions) && mayContinue(); i++ {
			if s.isDeclared = s.checkSchemas(&x.mentions[i]); !onlySchemas {
				s.check(&x.mentions[i])
			}
		}
		if x.isField && !scope.OnlyNew {
			s.checkDeclared(&x.mentions[0])
		}
		if s.slips != nil {
			s.sparePartsOfLists()
		}
		all = append(all, s.slips...)
	}
	return all
}

// sparePartsOfLists finds the impossible names that resemble no other, and are listed with a possible one.
// The list then still works, and the name may be meant for a later rule.
func (s *search) sparePartsOfLists() {
	lists, slips := map[string][]string{"": s.Types}, map[string]*Slip{} // by field, and by word
	for _, m := range s.mentions {
		if m.Value != "" {
			lists[m.Text] = append(lists[m.Text], m.Value)
		}
	}
	for i := range s.slips {
		slips[s.slips[i].Word] = &s.slips[i]
	}
	for _, list := range lists {
		if !slices.ContainsFunc(list, func(name string) bool { return slips[strconv.Quote(name)] == nil }) {
			continue
		}
		for _, name := range list {
			if slip := slips[strconv.Quote(name)]; slip != nil && (strings.HasSuffix(slip.Text, addRuleHint) || strings.HasSuffix(slip.Text, addValueHint)) {
				slip.Disables = false
			}
		}
	}
}

// add records a slip if the verdict is one. sentence follows the expression's name.
func (s *search) add(word, sentence string, v Verdict) {
	text := v.After(s.Name + " " + sentence)
	if text != "" && !slices.ContainsFunc(s.slips, func(known Slip) bool { return known.Word == word }) {
		s.slips = append(s.slips, Slip{Expression: s.Expression, Word: word, Disables: v.Proof != "", Text: text})
	}
}

func (s *search) check(m *jq.Mention) {
	switch {
	case m.Variable == "$event":
		s.checkEvent(m)
	case m.Variable == "" && s.OnData:
		s.checkData(m, append([]string{"data"}, m.Path...))
	case m.Variable == "$item" && s.Item != nil && s.Item.Variable == "$event":
		s.checkData(m, slices.Concat(s.Item.Path, m.Path))
	case m.Variable == "" || m.Variable == "$before":
		s.checkState(m, s.State)
	case m.Variable == "$remembered":
		s.checkState(m, s.Remembered)
	}
}

func (s *search) checkEvent(m *jq.Mention) {
	switch field := m.Path[0]; {
	case field == "data" || field == "metadata":
		s.checkData(m, m.Path)
	case field == "type" && m.Value != "" && len(m.Path) == 1:
		s.checkComparedType(m)
	case field != jq.AnyItem && !slices.Contains(eventFields, field):
		hint := "$event.data" + jq.FieldSuffix(field)
		if near := spelling.Nearest(field, eventFields); near != "" && !s.occurs[asJSON(field)] {
			hint = "$event." + near
		}
		word := m.WrittenUpTo(0)
		s.add(word, "reads "+word, Verdict{Proof: "no event has such a field", Hint: "did you mean " + hint + "?"})
	}
}

// comparedWith returns all texts with which the expression compares a field.
func (s *search) comparedWith(m *jq.Mention) (texts []string) {
	for _, other := range s.mentions {
		if other.Text == m.Text && other.Value != "" {
			texts = append(texts, other.Value)
		}
	}
	return texts
}

func (s *search) typeNamed(name string, beside []string) Type {
	return Type{Name: name, Categories: s.Categories, Stored: slices.Sorted(maps.Keys(s.types)), Beside: beside, MayBeNew: true}
}

func (s *search) checkComparedType(m *jq.Mention) {
	word, beside := fmt.Sprintf("%q", m.Value), s.comparedWith(m)
	switch today := s.renamed(s.Categories, m.Value); {
	case s.types[m.Value] != nil:
	case m.IsPartial:
		s.add(word, "looks for "+word+" in the type, which no event has there", s.checkPart(s.typeNamed(m.Value, beside)))
	case today == "":
		s.checkType(m.Value, beside)
	case !slices.Contains(beside, today):
		s.add(word, "compares $event.type with "+word, Verdict{Proof: fmt.Sprintf("an upcaster renames that to %q", today), Hint: "use the new name"})
	}
}

func (s *search) checkType(name string, beside []string) {
	if s.types[name] != nil {
		return
	}
	if v := s.Check(s.typeNamed(name, beside)); v != (Verdict{}) && (s.IsStored == nil || !s.IsStored(name)) {
		word := fmt.Sprintf("%q", name)
		s.add(word, "names the type "+word+", which no event has", v.OrDeclare(DeclareType(name, s.Categories)))
	}
}

// checkData takes a path that begins with data or metadata.
func (s *search) checkData(m *jq.Mention, path []string) {
	shapes := []*jq.Shape{{}}
	if s.readBeside != nil {
		shapes[0] = s.readBeside()
	}
	for _, t := range s.types {
		if hasVersion := s.stored == nil || s.stored.Version == 0 || t.versions[s.stored.Version]; hasVersion && s.runsOn(t) {
			shapes = append(shapes, &t.shape)
		}
	}
	for i, name := range path {
		var within []*jq.Shape
		var names []string
		for _, shape := range shapes {
			names = slices.AppendSeq(names, maps.Keys(shape.Fields))
			if field := shape.Fields[name]; field != nil {
				within = append(within, field)
			}
		}
		if within == nil {
			if step := i - (len(path) - len(m.Path)); step >= 0 {
				s.suspectField(m, step, "no event has", names, shapes...)
			}
			return
		}
		shapes = within
	}
	var texts []string
	for _, shape := range shapes {
		if shape.AnyText {
			return // names or ids, of which many are similar
		}
		texts = append(texts, shape.Texts...)
	}
	s.suspectValue(m, "no event has", texts)
}

// readBy returns the fields of $event that some programs read.
func readBy(programs []*jq.Program) *jq.Shape {
	read, mentions := &jq.Shape{}, 0
	for _, p := range programs {
		for _, m := range p.Mentions() {
			if mentions++; m.Variable == "$event" && mentions <= mentionsMax {
				read.AddPath(m.Path)
			}
		}
	}
	return read
}

func (s *search) checkState(m *jq.Mention, shape *jq.Shape) {
	if shape == nil {
		return
	}
	isOpen := shape.IsOpen()
	for i, name := range m.Path {
		field, siblings := shape.Fields[name], slices.Collect(maps.Keys(shape.Fields))
		switch {
		case field != nil:
			shape, isOpen = field, isOpen || field.IsOpen()
		case isOpen || name == jq.AnyItem:
			s.suspectField(m, i, "no state has", append(siblings, s.copied.names...))
			shape, isOpen = &jq.Shape{}, true
		default:
			word := m.WrittenUpTo(i)
			s.add(word, "reads "+word, Verdict{Proof: "no rule sets it", Hint: s.hintAtUnset(m, i, siblings)})
			return
		}
	}
	switch {
	case m.Value == "" || matchesAny(m, shape.Texts):
	case isOpen || shape.AnyText:
		s.suspectValue(m, "no state has", slices.Concat(shape.Texts, s.copied.texts))
	default:
		hint, word := addValueHint, fmt.Sprintf("%q", m.Value)
		if near := spelling.Nearest(m.Value, shape.Texts); near != "" {
			hint = fmt.Sprintf("did you mean %q?", near)
		}
		s.add(word, fmt.Sprintf("compares %s with %s", m.Text, word), Verdict{Proof: "no rule sets that value", Hint: hint})
	}
}

// checkDeclared takes a column, or a field that the schema of a state declares.
func (s *search) checkDeclared(m *jq.Mention) {
	name, word := m.Path[0], m.WrittenUpTo(0)
	var v Verdict
	switch {
	case s.State.Fields[name] != nil, s.slips != nil:
	case !s.State.IsOpen():
		v = Verdict{Proof: "no rule sets it", Hint: "correct the name, or add a rule that sets it"}
		if near := spelling.Nearest(name, s.undeclared); near != "" {
			v.Hint = "the state has " + jq.FieldSuffix(near) + ", so correct one of the two names" // either may be the mistake
		}
	case s.Empty[name]:
		v = s.checkEmpty(name).OrDeclare("give it a value under initial, which may be null")
	}
	if text := v.After(s.Name + " " + cmp.Or(s.verb, "reads") + " " + word); text != "" {
		s.slips = append(s.slips, Slip{Expression: s.Expression, Word: word, Unset: true, Text: text})
	}
}

// checkEmpty takes a column that is always NULL, while rules merge or copy fields into the state.
func (s *search) checkEmpty(column string) Verdict {
	copied := s.allOfEvents(func(e *firn.Event) bool {
		return slices.ContainsFunc(s.rulesOf(s.Fold), func(r rule) bool { return r.result.IsOpen() && r.events.accepts(e) })
	})
	if slices.Contains(copied.names, column) {
		return Verdict{Proof: emptyColumn, Hint: "events have that field in another place, so add a rule that copies it"}
	}
	switch near := spelling.Mistyped(column, slices.Concat(copied.names, s.undeclared)); {
	case near == "", s.isDeclared, slices.Contains(s.beside, near) && spelling.DifferInNumber(column, near):
		return Verdict{}
	case s.NoValues:
		return Verdict{Proof: emptyColumn, Hint: "a similar field exists"}
	default:
		return Verdict{Proof: emptyColumn, Hint: "did you mean " + near + "?"}
	}
}

func (s *search) hintAtUnset(m *jq.Mention, step int, siblings []string) string {
	name := m.Path[step]
	if near := spelling.Nearest(name, siblings); near != "" {
		return "did you mean " + m.WrittenUpTo(step-1) + jq.FieldSuffix(near) + "?"
	}
	if step == 0 && m.Variable == "" && s.occurs[asJSON(name)] {
		return "did you mean $event.data" + jq.FieldSuffix(name) + "?"
	}
	return "correct the name, or give it a value under initial"
}

func matchesAny(m *jq.Mention, texts []string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return text == m.Value || m.IsPartial && strings.Contains(text, m.Value) })
}

// suspectField takes the step of a path at which nothing is known to have the field.
func (s *search) suspectField(m *jq.Mention, step int, nothingHas string, names []string, parents ...*jq.Shape) {
	name := m.Path[step]
	if s.isDeclared || name == jq.AnyItem || s.occurs[asJSON(name)] || slices.Contains(names, name) {
		return
	}
	near := spelling.Mistyped(name, names)
	if near == "" {
		return
	}
	word := s.written(m, step, name)
	meant, isPlural := s.written(m, step, near), spelling.DifferInNumber(name, near)
	isOptional := slices.ContainsFunc(s.mentions, func(other jq.Mention) bool { return other.IsOptional && isWithin(other.Text, word) })
	namesBoth := slices.ContainsFunc(s.mentions, func(other jq.Mention) bool { return isWithin(other.Text, meant) })
	// A list may be new beside one item, or an item beside a list. But cent is no item of the number cents.
	mayBeNew := isPlural && (len(name) > len(near) || !slices.ContainsFunc(parents, func(parent *jq.Shape) bool {
		field := parent.Fields[near]
		return field != nil && field.NotNull && field.Fields == nil
	}))
	isMeant := mayBeNew && isOptional || isPlural && namesBoth || namesBoth && m.HasAlternative || slices.Contains(s.beside, near)
	if isMeant {
		return
	}
	remedy := "list it in the event's schema"
	if mayBeNew && s.Program != nil {
		remedy = "give it a default, as in (" + word + " // null)"
	}
	hint := Verdict{Hint: "did you mean " + meant + "?"}
	s.add(word, cmp.Or(s.verb, "reads")+" "+word+", which "+nothingHas, hint.OrDeclare(remedy))
}

// isWithin reports whether the text of a path is that of a field, or of a part of it.
func isWithin(path, field string) bool {
	rest, ok := strings.CutPrefix(path, field)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// written returns a path up to a step, with a name at that step, as the definition writes it.
func (s *search) written(m *jq.Mention, step int, name string) string {
	if s.stored != nil && s.Program == nil {
		return pointerTo(append(m.Path[:step:step], name))
	}
	return m.WrittenUpTo(step-1) + jq.FieldSuffix(name)
}

func lettersOf(text string) string {
	return strings.NewReplacer("_", "", "-", "", " ", "").Replace(strings.ToLower(text))
}

func (s *search) suspectValue(m *jq.Mention, nothingHas string, texts []string) {
	if m.Value == "" || s.isDeclared || s.occurs[valueAsJSON(m)] || matchesAny(m, texts) {
		return
	}
	if m.IsPartial {
		texts = withEnds(texts, len(m.Value))
	}
	beside := s.comparedWith(m)
	near := spelling.Mistyped(m.Value, slices.DeleteFunc(texts, func(text string) bool { return slices.Contains(beside, text) }))
	replacesTwo := spelling.Edits(1, lettersOf(m.Value), lettersOf(near)) > 1 && len(m.Value) == len(near)
	if near == "" || replacesTwo { // Intranet is no slip for Internet
		return
	}
	word, hint := fmt.Sprintf("%q", m.Value), fmt.Sprintf("did you mean %q?", near)
	if s.NoValues {
		hint = "a similar value exists"
	}
	s.add(word, fmt.Sprintf("compares %s with %s, which %s", m.Text, word, nothingHas), Verdict{Hint: hint}.OrDeclare("list it in an enum of the event's schema"))
}
