package suggest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/currency"
)

// Spreadsheets save amounts as they show them: $1,250.50, 1.250,50 € or (5.00). The suggested rule
// turns these into plain numbers, with the same patterns that are tried on the sample here.

// notation is a way to write the decimal mark and the groups of thousands.
type notation struct {
	function string // of the rule
	example  string
	mark     string
	pattern  *regexp.Regexp
}

var (
	decimalPoint = &notation{"decimal_point", "1,234.50", ".", regexp.MustCompile(`^[-+]?(0|[1-9]\d*|[1-9]\d?\d?(,\d\d)*([,'’\pZ]\d{3})+)(\.\d+)?$`)}
	decimalComma = &notation{"decimal_comma", "1.234,50", ",", regexp.MustCompile(`^[-+]?(0|[1-9]\d*|[1-9]\d?\d?([.'’\pZ]\d{3})+)(,\d+)?$`)}

	unitText     = regexp.MustCompile(`\pZ*(\p{Lu}{0,2}\p{Sc}|%|[A-Z]{3}|kr\.?|Kč|zł|Ft)\pZ*`)
	negativeText = regexp.MustCompile(`^\(.+\)$|^−|-$`)
)

// definition returns the rule's function for the notation.
func (n *notation) definition() string {
	convert := fmt.Sprintf(`gsub("[^-0-9%s]"; "")`, n.mark)
	if n.mark != "." {
		convert += fmt.Sprintf(` | sub(%q; ".")`, n.mark)
	}
	return fmt.Sprintf("def %s: (strings | select(test(%s))\n      | %s) // .;", n.function, jqString(n.pattern.String()), convert)
}

// amounts is how all values of a field are written.
type amounts struct {
	numbers   []string // without unit and sign
	notations []*notation
	unit      string
	oddSign   bool // one is negative, but does not begin with '-'
}

// readAmounts returns nil unless all values are numbers in one notation, with at most one unit.
func (f *sampledField) readAmounts() *amounts {
	if !f.has(sampledString) || f.isNamed(codeWords...) || f.isNamed("ids", "ip", "version") {
		return nil
	}
	a := &amounts{notations: []*notation{decimalPoint, decimalComma}}
	for _, v := range f.values {
		if v.kind != sampledNumber && !a.add(strings.TrimSpace(v.text)) {
			return nil
		}
	}
	return a
}

func (a *amounts) add(text string) bool {
	if m := unitText.FindStringSubmatch(text); m != nil {
		if a.unit == "" && isUnit(m[1]) {
			a.unit = m[1]
		}
		if m[1] != a.unit {
			return false
		}
		text = strings.Replace(text, m[0], "", 1)
	}
	if negativeText.MatchString(text) {
		a.oddSign, text = true, strings.Trim(text, "()−-")
	}
	a.numbers = append(a.numbers, text)
	a.notations = slices.DeleteFunc(a.notations, func(n *notation) bool { return !n.pattern.MatchString(text) })
	return len(a.notations) > 0
}

// isUnit tells EUR 1001 from INV 1001.
func isUnit(unit string) bool {
	_, err := currency.ParseISO(unit)
	return err == nil || strings.ContainsFunc(unit, func(c rune) bool { return c < 'A' || c > 'Z' })
}

// findNotation returns the notation of all fields that can be read in only one; nil if there is none.
func findNotation(fields []*sampledField) *notation {
	var found []*notation
	for _, f := range fields {
		if f.amounts = f.readAmounts(); f.amounts != nil && len(f.amounts.notations) == 1 {
			found = append(found, f.amounts.notations[0])
		}
	}
	if len(slices.Compact(found)) != 1 {
		return nil
	}
	return found[0]
}

func (a *amounts) hasMarks() bool {
	return slices.ContainsFunc(a.numbers, func(text string) bool { return strings.ContainsAny(text, ".,") })
}

// likelyNotation returns nil if nothing decides whether 1,250 has a fraction.
func (a *amounts) likelyNotation(usual *notation) *notation {
	switch {
	case len(a.notations) == 1:
		return a.notations[0]
	case usual != nil:
		return usual
	case !a.hasMarks() || a.unit == "$" || a.unit == "£":
		return decimalPoint
	}
	return nil
}

// amountColumn reports false if the values are no numbers, or need no conversion.
func (f *sampledField) amountColumn(usual *notation) (column, bool) {
	a := f.amounts
	if a == nil {
		return column{}, false
	}
	n := a.likelyNotation(usual)
	pointsMarkGroups := n == decimalComma && a.hasMarks()
	switch {
	case f.every(numberText.MatchString) && !pointsMarkGroups:
		return column{}, false
	case a.unit == "" && !a.hasMarks() && !f.isNamed(amountWords...): // 732 829 320 may be a code
		return column{}, false
	case n == nil:
		return f.textColumn(`has numbers like "1,250", which may have three places or none. It is text, and compares as text. ` +
			`For a decimal, convert it in the rule, as with (FIELD | values | gsub(","; "")).`), true
	}
	var filters []string
	doubt := "has numbers that are read like " + n.example
	if a.unit != "" {
		filters, doubt = append(filters, "without("+jqString(a.unit)+")"), doubt+", without the "+a.unit
	}
	if a.oddSign {
		filters = append(filters, "signed")
	}
	places := 0
	for _, text := range a.numbers {
		_, fraction, _ := strings.Cut(text, n.mark)
		places = max(places, len(fraction))
	}
	c := f.typedColumn(decimalType(places), append(filters, n.function)...)
	c.doubt = doubt + "."
	return c, true
}

// decimalType returns the type for numbers with up to so many places. 9.5 is shown as 9.50.
func decimalType(places int) string {
	const placesMax = 9
	if places == 1 || places == 2 {
		return "decimal"
	}
	return fmt.Sprintf("decimal(%d)", min(places, placesMax))
}
