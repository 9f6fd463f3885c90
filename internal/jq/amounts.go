package jq

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unsafe"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// In jq, "10" + "25" is "1025". That is right for an area code and a number, and wrong for two
// amounts. So a run remembers each string that it joins from amounts, and fails if the string
//
//   - is converted to a number, or is the value of a numeric column;
//   - is evidently meant as a sum, and is in the result anywhere but in a text column. That is a
//     guess, so binary and inherited programs allow it.
//
// A checked program fails at once, unless the expression continues a text of its own, as in "0" + .month.
// try cannot catch these failures: `tonumber? // 0` would hide them.

// Columns has the types of a view's columns, by the field of the result that each shows. A program
// with columns checks joined amounts even if its numbers are binary.
type Columns map[string]firn.ColumnType

func (c Columns) has(typ firn.ColumnType) bool {
	return slices.Contains(slices.Collect(maps.Values(c)), typ)
}

const (
	convertAdvice = "convert each amount first, as in (.amount | tonumber)"
	joinAdvice    = convertAdvice + `, or join text on purpose with "\(.a)\(.b)"`
)

// doubt ends the run if fatal is true. Otherwise the text may be meant as text.
func (m *machine) doubt(fatal bool, what fmt.Stringer) error {
	if fatal {
		return m.budget.stop("%s", what)
	}
	return nil
}

// amountBytesMax bounds the work of isAmount, which takes no steps.
const amountBytesMax = 64

// isAmount reports whether a value is a string such as "10", "-5", "9.50", ".50" or "1E+2".
func isAmount(v any) bool {
	text, _ := v.(string)
	return len(text) <= amountBytesMax && isNumeral(text)
}

// isAmount also takes "10.", "1,000.50" and longer amounts in an exact program.
func (m *machine) isAmount(v any) bool {
	if !m.exact {
		return isAmount(v)
	}
	text, _ := v.(string)
	if text == "" || text[0] > '9' || len(text) > 2*amountBytesMax {
		return false
	}
	if isDate := len(text) > 4 && text[4] == '-' && text[3] <= '9'; isDate { // the most common other text that begins with a digit
		return false
	}
	whole, fraction, _ := strings.Cut(unsigned(text), ".")
	endsAtPoint := isDigits(whole) && (fraction == "" || fraction[0]|' ' == 'e' && isNumeral("0"+fraction))
	return isNumeral(text) || endsAtPoint || isGrouped(text)
}

var grouped = regexp.MustCompile(`^[+-]?\d{1,3}(([,']\d{2,3})+(\.\d+)?|(\.\d{3}|\d)*,\d{2})$`)

// isGrouped reports whether a text is an amount for people, such as "1,000.50" or "1.000,50".
func isGrouped(text string) bool { return strings.ContainsAny(text, ",'") && grouped.MatchString(text) }

func isNumeral(text string) bool {
	if text == "" || text[0] > '9' {
		return false
	}
	if e := strings.IndexAny(text, "eE"); e >= 0 && isDigits(unsigned(text[e+1:])) {
		text = text[:e]
	}
	whole, fraction, hasPoint := strings.Cut(unsigned(text), ".")
	if hasPoint && !isDigits(fraction) {
		return false
	}
	return isDigits(cmp.Or(whole, fraction))
}

func unsigned(text string) string { return strings.TrimPrefix(strings.TrimPrefix(text, "+"), "-") }

func isDigits(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(c rune) bool { return c < '0' || c > '9' })
}

// join says how a string was made of amounts.
type join struct {
	left, right any
	operator    string
	isSum       bool // evidently: by +=, add or *, or of an amount with a fraction
}

func (j join) String() string {
	return fmt.Sprintf("%s %s %s joins text, and does not compute; %s", gojq.Preview(j.left), j.operator, gojq.Preview(j.right), joinAdvice)
}

// stringID tells a joined string, which is always newly allocated, from an equal one in the event.
type stringID struct {
	data  *byte
	bytes int
}

func idOf(s string) stringID { return stringID{unsafe.StringData(s), len(s)} }

func (m *machine) checksJoins() bool { return m.checked || m.decimal || m.columns != nil }

func (m *machine) noteJoin(result string, j join) {
	if m.joins == nil {
		m.joins = map[stringID]join{}
	}
	m.joins[idOf(result)] = j
}

func (m *machine) joinsAmounts(l, r string) bool {
	ofAmounts := func(s string) bool { return m.isAmount(s) || m.joins[idOf(s)].operator != "" }
	return ofAmounts(l) && ofAmounts(r) && r[0] != '.' // "10" + ".00" is right as text
}

// concatenate is l + r.
func (m *machine) concatenate(l, r string, accumulates bool) string {
	both := l + r
	if m.joinsAmounts(l, r) {
		j, continued := m.joins[idOf(l)]
		if !continued {
			j = join{left: l, right: r, operator: "+"}
		}
		j.isSum = j.isSum || accumulates || strings.Contains(both, ".")
		m.noteJoin(both, j)
	}
	return both
}

// spellsOut reports whether left + right continues a text that the expression has begun, as in
// .euros + "." + .cents. The "10." in it is no amount.
func spellsOut(left, right *gojq.Query) bool {
	for left.Op == gojq.OpAdd || isBare(left, gojq.TermTypeQuery) {
		if left.Op == gojq.OpAdd {
			return isBare(left.Right, gojq.TermTypeString)
		}
		left = left.Term.Query
	}
	areLiterals := constant(left) && constant(right)
	return isBare(left, gojq.TermTypeString) && !areLiterals
}

// continuesText reports whether a sum adds a value to a text that has a literal in it, as "+" + .country + .number does.
func continuesText(sum *gojq.Query) bool {
	left := withoutParentheses(sum.Left)
	if left.Op == gojq.OpAdd {
		return isBare(left.Right, gojq.TermTypeString) || continuesText(left)
	}
	return isBare(left, gojq.TermTypeString) && !(constant(left) && constant(sum.Right))
}

// spell is l + r where spellsOut or continuesText holds.
func (m *machine) spell(l, r any) any {
	left, _ := l.(string)
	if right, ok := r.(string); ok && strings.HasSuffix(left, ".") {
		return left + right
	}
	return m.sum(l, r, false)
}

// noteTotal looks at the strings that add has joined. It may change items.
func (m *machine) noteTotal(items []any, result string) {
	items = slices.DeleteFunc(items, func(item any) bool { return item == "" })
	if len(items) > 1 && !slices.ContainsFunc(items, func(item any) bool { return !m.isAmount(item) }) {
		j := join{items[0], items[1], "+", true}
		if m.checked {
			_ = m.budget.stop("%s", j)
		}
		m.noteJoin(result, j)
	}
}

// noteRepetition looks at amount * times, and returns that product or an error.
func (m *machine) noteRepetition(amount, times, product any) any {
	j := join{amount, times, "*", true}
	if text, _ := product.(string); text != "" && !m.checked {
		text = strings.Clone(text) // it may be the amount itself
		m.noteJoin(text, j)
		return text
	}
	if err := m.doubt(m.checksJoins(), j); err != nil { // "10" * 0.19 leaves nothing to follow
		return err
	}
	return product
}

// checkConverted looks at a value that is about to become a number.
func (m *machine) checkConverted(v any) error {
	text, _ := v.(string)
	if j, joined := m.joins[idOf(text)]; joined {
		return m.doubt(m.checksJoins(), j)
	}
	if err := m.joinedBefore().Check(v); err != nil && m.columns != nil {
		return m.budget.stop("%s", err)
	}
	return nil
}

// checkJoins looks for joined amounts in a result, whose size has been checked.
func (m *machine) checkJoins(result any) error {
	if len(m.joins) == 0 {
		return nil
	}
	if m.columns == nil {
		return m.findJoins(m.input, result, "", false)
	}
	before, _ := m.input.(map[string]any)
	fields, _ := result.(map[string]any) // otherwise it is a key, which is text
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if err := m.findJoins(before[name], fields[name], m.columns[name], m.isConverted(name)); err != nil {
			return err
		}
	}
	return nil
}

// findJoins gets a part of the result, and what the input had in its place. It goes through fields
// in order, so that all nodes name the same join. converted says that a rule converts the part.
func (m *machine) findJoins(before, after any, column firn.ColumnType, converted bool) error {
	switch after := after.(type) {
	case string:
		j, joined := m.joins[idOf(after)]
		if joined && converted {
			return m.budget.stop("a rule converts this field to a number, but %s", j)
		}
		if !joined || column == firn.TextColumn {
			return nil
		}
		if m.columns == nil {
			m.joinedBefore().add(after, j)
		}
		numeric := isNumeric(column)
		replacesOperand := before == j.left || before == j.right && !isPrefix(j.left)
		wrong := numeric || j.isSum || replacesOperand
		if wrong || !isPrefix(j.left) {
			return m.doubt(numeric || wrong && !m.inherited, j)
		}
	case []any:
		items, _ := before.([]any)
		for i, item := range after {
			var old any
			if i < len(items) {
				old = items[i]
			}
			if err := m.findJoins(old, item, "", converted); err != nil {
				return err
			}
		}
	case map[string]any:
		fields, _ := before.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(after)) {
			if err := m.findJoins(fields[name], after[name], "", converted || m.isConverted(name)); err != nil {
				return err
			}
		}
	}
	return nil
}

func isNumeric(column firn.ColumnType) bool {
	return column == firn.DecimalColumn || column == firn.IntegerColumn || column == firn.RealColumn
}

// isPrefix reports whether digits begin as padding or a dialling code does.
func isPrefix(v any) bool {
	text, _ := v.(string)
	return strings.HasPrefix(text, "0") || strings.HasPrefix(text, "+")
}
