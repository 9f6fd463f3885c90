package dryrun

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/snapshot"
)

// newUnique is a new expression under unique, taken apart to see whether it can hardly ever refuse.
type newUnique struct {
	snapshot.Constraint
	filters    string
	parts      []uniquePart
	isCombined bool
	streams    int  // with a state
	isHeld     bool // some stream holds a value
}

// uniquePart is one of the values that an expression combines, with what the rules and states show of it.
type uniquePart struct {
	text        string
	field, rest string // text is a field of the state, and what follows it; both are "" if it is something else

	shape   jq.Shape // what the rules put into the field
	initial any

	present, nulls, namesStream int // states in which the field has a value, is null, or repeats the stream's name
	hasList, hasOtherLetters    bool
}

var (
	leadingField = regexp.MustCompile(`^((?:\.[A-Za-z_]\w*)+)($|\[\].*| .*)`)
	keepsList    = regexp.MustCompile(`^( // \[\]| \| values)?( \| map\((.*)\))?$`)

	timeField = regexp.MustCompile(`(_at|_on|_to|_until|_date|_time|At|On|Until|Date|Time)$`)
	endField  = regexp.MustCompile(`(?i)\.(removed|deleted|archived|cancell?ed|revoked|retired|deactivated|disabled|returned|released|terminated)[^.]*$`)
)

// newUniques returns those of a fold after the change. Each call for a fold returns the same ones.
func (c *comparison) newUniques(fold *snapshot.Declared) []*newUnique {
	all, isKnown := c.uniques[fold.Name()]
	if isKnown {
		return all
	}
	before, shape := c.before.folds[fold.Name()], namecheck.StateOf(fold)
	initial, _ := jq.Decode(fold.Initial()) // it was parsed
	for _, constraint := range fold.Unique() {
		if before != nil && slices.Contains(before.Unique(), constraint) {
			continue
		}
		u := &newUnique{Constraint: constraint}
		var texts []string
		u.filters, texts, u.isCombined = jq.Combination(constraint.Expression)
		for _, text := range texts {
			u.parts = append(u.parts, newUniquePart(text, shape, initial))
		}
		all = append(all, u)
	}
	c.uniques[fold.Name()] = all
	return all
}

func newUniquePart(text string, shape *jq.Shape, initial any) uniquePart {
	found := leadingField.FindStringSubmatch(text)
	if found == nil {
		return uniquePart{text: text}
	}
	p, isOpen := uniquePart{text: text, field: found[1], rest: found[2]}, false
	for name := range strings.SplitSeq(p.field[1:], ".") {
		if shape != nil {
			isOpen, shape = isOpen || shape.IsOpen(), shape.Fields[name]
		}
	}
	if shape != nil {
		p.shape = *shape
	}
	p.shape.Open = p.shape.Open || isOpen
	p.initial, _ = p.valueIn(initial)
	return p
}

func (p *uniquePart) valueIn(state any) (value any, exists bool) {
	for name := range strings.SplitSeq(strings.TrimPrefix(p.field, "."), ".") {
		object, _ := state.(map[string]any)
		state, exists = object[name]
	}
	return state, exists
}

// add takes the decoded state of a stream, and the values that it holds.
func (u *newUnique) add(stream string, state any, claims snapshot.Claims) {
	u.streams++
	u.isHeld = u.isHeld || slices.ContainsFunc(claims, func(c snapshot.Claim) bool { return c.Constraint == u.Name })
	for i := range u.parts {
		p := &u.parts[i]
		value, exists := p.valueIn(state)
		if value == nil {
			if exists {
				p.nulls++
			}
			continue
		}
		p.present++
		text := fmt.Sprint(value)
		if text == stream || firn.Category(stream)+"-"+text == stream && isIDField(p.field, firn.Category(stream)) {
			p.namesStream++
		}
		_, isList := value.([]any)
		p.hasList = p.hasList || isList
		p.hasOtherLetters = p.hasOtherLetters || strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII && unicode.SimpleFold(r) != r })
	}
}

// isIDField reports whether a field is named like .id, .user or .userId. Others, such as .tenant, may
// have the same small numbers by chance.
func isIDField(field, category string) bool {
	name := strings.ToLower(strings.NewReplacer(".", "", "_", "").Replace(field))
	return slices.Contains([]string{"id", "uuid", category, category + "id"}, name)
}

// noteWeakUniques runs after the states were seen. Without any, it goes by the rules.
func (c *comparison) noteWeakUniques(context.Context) error {
	for _, f := range c.after.followers {
		if f.Class != firn.FoldDefinition {
			continue
		}
		for _, u := range c.newUniques(f.Fold) {
			for i := range u.parts {
				if note := u.note(i); note != "" {
					c.Warnings = append(c.Warnings, fmt.Sprintf("%s: %s %s", f, firn.UniqueConstraint.Describe(u.Name), note))
				}
			}
		}
	}
	return nil
}

// note says what is wrong with a part, and what to write instead; "" if nothing is.
func (u *newUnique) note(i int) string {
	p := &u.parts[i]
	switch {
	case strings.HasPrefix(p.rest, " |= "):
		return fmt.Sprintf("gives the whole state, because |= is an assignment; write `%s`", u.with(i, "", strings.Replace(p.text, " |= ", " | ", 1)))
	case u.isCombined && strings.HasPrefix(p.rest, "[]"):
		return u.listNote(i, p.text)
	case p.isList() && keepsList.MatchString(p.rest):
		return u.listNote(i, strings.TrimSuffix(p.field+"[]? | "+keepsList.FindStringSubmatch(p.rest)[3], " | "))
	case p.rest == "" && p.isOwnName(u.isCombined) && len(u.parts) == 1:
		return fmt.Sprintf("can never refuse, because %s differs in every stream; write the field that users choose, as in `.email`", p.field)
	case p.rest == "" && p.isOwnName(u.isCombined):
		return fmt.Sprintf("can never refuse, because %s differs in every stream; write `%s`", p.field, u.with(i, "", ""))
	case p.rest == "" && u.isNullWhileInUse(p):
		return fmt.Sprintf("does not protect a stream while %s is null, because a combination with null is no value; write `%s`",
			p.field, u.with(i, "select("+p.field+" == null) | ", ""))
	case p.hasOtherLetters && asciiCase.MatchString(p.rest):
		return fmt.Sprintf("ignores the case of only A to Z in %s, but stored values have other letters; write `%s`", p.field, asciiCase.ReplaceAllString(u.Expression, "casefold"))
	}
	return ""
}

var asciiCase = regexp.MustCompile(`\bascii_(down|up)case\b`)

func (u *newUnique) listNote(i int, items string) string {
	each, field := u.filters+items, u.parts[i].field
	if len(u.parts) > 1 {
		if strings.Contains(items, " ") {
			items = "(" + items + ")"
		}
		each = u.with(i, items+" as $item | ", "$item")
	}
	return fmt.Sprintf("takes all of %s as one value, so lists that overlap are not refused; write `%s`, or `%[1]s | tojson` for the whole list", field, each)
}

// with returns the expression with a further filter, and another text for a part; "" leaves the part out.
func (u *newUnique) with(part int, filter, text string) string {
	var texts []string
	for i := range u.parts {
		if i != part {
			texts = append(texts, u.parts[i].text)
		} else if text != "" {
			texts = append(texts, text)
		}
	}
	if len(texts) == 1 {
		return u.filters + filter + texts[0]
	}
	for i, text := range texts {
		if strings.Contains(text, " ") {
			texts[i] = "(" + text + ")"
		}
	}
	return u.filters + filter + "[" + strings.Join(texts, ", ") + "]"
}

// isList is false for a list that a rule builds from several fields, which is a combination itself.
func (p *uniquePart) isList() bool {
	_, beginsAsList := p.initial.([]any)
	items := p.shape.Fields[jq.AnyItem]
	isAddedTo := items != nil && p.shape.AnyText
	isCombination := items != nil && len(items.Copies) > 1
	return isAddedTo || !isCombination && (beginsAsList || p.hasList)
}

// isOwnName reports whether the field has the stream's name or an event's id. A single field that only
// happens to repeat the name, such as a user's, may still be changed to that of another.
func (p *uniquePart) isOwnName(isCombined bool) bool {
	isOther := func(from jq.Mention) bool {
		return !slices.Equal(from.Path, []string{"stream"}) && !slices.Equal(from.Path, []string{"id"})
	}
	onlyCopies := !p.shape.Open && !p.shape.AnyText && p.shape.Copies != nil
	return onlyCopies && !slices.ContainsFunc(p.shape.Copies, isOther) || isCombined && p.present > 1 && p.namesStream == p.present
}

// isNullWhileInUse tells a field such as removed_at from an optional one such as email, for which null
// rightly holds nothing. Only its name, or that no event's data sets it, can show that.
func (u *newUnique) isNullWhileInUse(p *uniquePart) bool {
	isAlwaysSet := p.initial != nil || u.streams > 0 && p.present == u.streams
	if len(u.parts) < 2 || isAlwaysSet || strings.Contains(u.filters, p.field) {
		return false
	}
	isTime := timeField.MatchString(p.field)
	if isTime && endField.MatchString(p.field) {
		return true
	}
	isInput := p.shape.Open || slices.ContainsFunc(p.shape.Copies, func(from jq.Mention) bool { return len(from.Path) > 1 })
	hasOtherParts := slices.ContainsFunc(u.parts, func(other uniquePart) bool { return other.present > 0 })
	return !u.isHeld && p.present == 0 && hasOtherParts && (isTime || !isInput && p.nulls > 0)
}
