package suggest

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/server/internal/views/definition"
)

// column is the column for a field. Its filters pass on what they do not understand, so
// that a value unlike those of the sample fails its row.
type column struct {
	field   *sampledField
	name    string
	typ     string   // as in a definition
	filters []string // of jq, for a value that is not null
	isClock bool     // the import took the event's time from the field

	// doubt continues a sentence that begins with the field's name. It quotes no value, since
	// erasures do not reach the text of a definition.
	doubt string
}

var (
	numberText = regexp.MustCompile(`^[-+]?(\d+(\.\d*)?|\.\d+|\d*\.\d+[eE][-+]?\d+|\d[eE][-+]\d+)$`)
	codeText   = regexp.MustCompile(`^(0\d|\+\d{7,}$)`) // a postal code, a phone number
	groupsText = regexp.MustCompile(`^-?(0|[1-9]\d{0,2}(\.\d{3})?)$`)

	// dressedNumber matches 12,50 and 1,234.50, $5, 5 EUR, 19% and (5.00).
	dressedNumber = regexp.MustCompile(`^[-+−(]?(\p{Lu}{0,2}\p{Sc}\pZ?|[A-Z]{3}\pZ)?-?\d+([.,'’\pZ]\d{3}|,\d\d)*([.,]\d+)?(\pZ?[\p{Sc}%]|\pZ[A-Z]{3})?[-)]?$`)
)

// The last word of a field's name decides where its values do not.
var (
	amountWords = strings.Fields("amount balance budget charge cost costs discount expense fare fee fees gross net paid payment price revenue salary subtotal tax tip total vat")
	codeWords   = strings.Fields("account barcode code ean fax id isbn key mobile no nr number phone pin plz postal postcode ref reference sku tel zip zipcode")
	timeWords   = strings.Fields("at created date datetime day deadline due end modified on since start time timestamp ts until updated")
)

func (f *sampledField) isNamed(words ...string) bool {
	name := identifier(f.name, "field")
	return slices.Contains(words, name[strings.LastIndex(name, "_")+1:])
}

func (f *sampledField) has(kind sampledKind) bool {
	return slices.ContainsFunc(f.values, func(v sampledValue) bool { return v.kind == kind })
}

// some reports whether a value passes a test, without the spaces around it.
func (f *sampledField) some(test func(string) bool) bool {
	return slices.ContainsFunc(f.values, func(v sampledValue) bool { return test(strings.TrimSpace(v.text)) })
}

func (f *sampledField) every(test func(string) bool) bool {
	return !f.some(func(text string) bool { return !test(text) })
}

// mostly reports whether at least half of the first values pass a test.
func (f *sampledField) mostly(test func(string) bool) bool {
	first, passed := f.values[:min(len(f.values), 200)], 0
	for _, v := range first {
		if test(strings.TrimSpace(v.text)) {
			passed++
		}
	}
	return 2*passed >= len(first)
}

// exception says where the first value is that fails a test, if one does.
func (f *sampledField) exception(test func(string) bool) string {
	for _, v := range f.values {
		if !test(strings.TrimSpace(v.text)) {
			return fmt.Sprintf(" (see position %d)", v.event.position)
		}
	}
	return ""
}

// column returns the narrowest column that holds all values. It has no name yet.
func (f *sampledField) column(clock *importClock, usual *notation) column {
	switch {
	case len(f.values) == 0:
		return f.textColumn("")
	case f.has(sampledNested):
		c := column{field: f, typ: "json"}
		if f.has(sampledNumber) || f.has(sampledString) {
			c.doubt = "has arrays or objects beside plain values. It is json, which compares as text."
		}
		return c
	case f.isBoolean():
		return f.typedColumn("boolean", "truth")
	}
	if c, ok := f.timeColumn(clock); ok {
		return c
	}
	if c, ok := f.amountColumn(usual); ok {
		return c
	}
	switch {
	case f.every(numberText.MatchString):
		return f.numberColumn()
	case f.isNamed(codeWords...):
	case f.every(dressedNumber.MatchString):
		return f.textColumn("has numbers with several units or notations, or codes. It is text, and compares as text.")
	case f.mostly(dressedNumber.MatchString):
		return f.textColumn("has numbers, but also other values" + f.exception(numberText.MatchString) + ". It is text, and compares as text.")
	}
	return f.textColumn("")
}

func (f *sampledField) isBoolean() bool {
	isWord := func(text string) bool { return strings.EqualFold(text, "true") || strings.EqualFold(text, "false") }
	isLetter := func(text string) bool { return text == "t" || text == "f" } // as PostgreSQL writes them
	return f.every(isWord) || f.every(isLetter) && f.some(func(text string) bool { return text == "t" })
}

// typedColumn returns a column that is not text. Its filters are needed only for strings.
func (f *sampledField) typedColumn(typ string, filters ...string) column {
	c := column{field: f, typ: typ}
	if len(f.missing) > 0 {
		c.filters = append(c.filters, "filled")
	}
	if slices.ContainsFunc(f.values, func(v sampledValue) bool { return v.text != strings.TrimSpace(v.text) }) {
		c.filters = append(c.filters, "trimmed")
	}
	if f.has(sampledString) {
		c.filters = append(c.filters, filters...)
	}
	return c
}

func (f *sampledField) textColumn(doubt string) column {
	c := column{field: f, typ: "text", doubt: doubt}
	if f.has(sampledNumber) || f.has(sampledBoolean) {
		c.filters = []string{"tostring"}
	}
	if i := slices.IndexFunc(f.missing, func(mark string) bool { return strings.TrimSpace(mark) != "" }); i >= 0 && doubt == "" {
		c.doubt = fmt.Sprintf("has %q, which may mean a missing value. It is kept as text.", f.missing[i])
	}
	return c
}

// codeColumn also takes numbers, which the import makes of a file in which no code begins with 0.
func (f *sampledField) codeColumn(doubt string) column {
	c := f.textColumn(doubt)
	c.filters = []string{"tostring"}
	return c
}

func (f *sampledField) numberColumn() column {
	const measuredPlaces = 5
	places := 0
	for _, v := range f.values {
		text := strings.TrimSpace(v.text)
		if n, ok := decimal.Parse(text); ok && strings.ContainsAny(text, "eE") {
			text = decimal.Text(n)
		}
		_, fraction, _ := strings.Cut(text, ".")
		places = max(places, len(fraction))
	}
	isWhole := f.every(func(text string) bool { return !strings.ContainsAny(text, ".eE") })
	fitsInteger := func(text string) bool { _, err := strconv.ParseInt(text, 10, 64); return err == nil }
	fitsDecimal := func(text string) bool { _, ok := definition.ParseDecimal(text); return ok }
	isShort := func(text string) bool { _, ok := decimal.Parse(text); return ok }
	fitsReal := func(text string) bool { _, err := strconv.ParseFloat(text, 64); return err == nil }
	isAmount, inStrings := f.isNamed(amountWords...), f.has(sampledString)
	isExact := f.every(isShort) || isAmount && f.every(fitsDecimal) // other long fractions are seldom amounts
	isCodeName := isWhole && f.isNamed(codeWords...) || !isWhole && f.isNamed("version")
	isMeasured := places >= measuredPlaces && !isAmount && !inStrings

	switch hasZeros := f.some(codeText.MatchString); {
	case hasZeros && isCodeName:
		return f.codeColumn("")
	case hasZeros:
		return f.codeColumn("has numbers that begin with 0 or +, so it is taken for a code. It is text, and compares as text.")
	case inStrings && isCodeName:
		return f.codeColumn("has numbers in strings, and the name of a code. It is text, and compares as text.")
	case isWhole && !f.every(fitsInteger) && !(isAmount && isExact), !f.every(fitsReal):
		return f.codeColumn("has numbers that are too long for SQL. It is text, and compares as text.")
	case isWhole && isExact && isAmount:
		return f.typedColumn("decimal")
	case isWhole && isExact && inStrings:
		return f.typedColumn("decimal(0)", "no_code")
	case isWhole:
		return f.typedColumn("integer", "no_code", "number")
	case !isExact || isMeasured:
		c := f.typedColumn("real", "number")
		if !isExact && (isAmount || inStrings) {
			c.doubt = fmt.Sprintf("has numbers of more than %d digits%s. It is real, so its sums are not exact; make it decimal if it has amounts.", decimal.Digits, f.exception(isShort))
		}
		return c
	case places <= 2:
		return f.typedColumn("decimal")
	}
	c := f.typedColumn(decimalType(places))
	if inStrings && f.every(groupsText.MatchString) {
		c.doubt = `has numbers written like "1.250". The point is taken as a decimal point, not as a thousands separator.`
	}
	return c
}
