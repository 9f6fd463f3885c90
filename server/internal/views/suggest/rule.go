package suggest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// functions has the functions that a suggested rule defines if it calls them. A rule that
// calls none is faster, because it runs without gojq.
var functions = map[string]string{
	"trimmed": `def trimmed: if type == "string" then trim end;`,
	"number":  `def number: (tonumber? | finites) // .;`,
	"no_code": `def no_code: if type == "string" and test("^0[0-9]") then error("\(.) is a code; make its column text") end;`,
	"truth":   `def truth: (tostring | ascii_downcase) as $t | if $t == "true" or $t == "t" then true elif $t == "false" or $t == "f" then false end;`,
	"merged":  `def merged(old; new): ({v: old} * {v: new}).v;`,
	"pruned":  `def pruned: if type == "object" then map_values(values | pruned) end;`,
	"without": `def without($unit): (strings | sub("\\pZ*\\Q\($unit)\\E\\pZ*"; "")) // .;`,
	"signed":  `def signed: (strings | select(test(` + jqString(negativeText.String()) + `)) | sub("^[(−]?"; "-") | sub("[)-]$"; "")) // .;`,

	decimalPoint.function: decimalPoint.definition(),
	decimalComma.function: decimalComma.definition(),
}

// rule collects how the columns follow from an event.
type rule struct {
	sample    *sample
	entries   []string        // of the object that the rule builds
	functions map[string]bool // that it calls
	missing   map[string]bool // the texts that stand for no value
	nested    bool
}

func (r *rule) data() string {
	if r.sample.odd {
		return "$data"
	}
	return "$event.data"
}

func (r *rule) add(c *column) {
	f, filters, isTable := c.field, c.filters, r.sample.isTable()
	if f.hasInnerNulls {
		filters = append(filters, "pruned")
	}
	if isTable && c.typ == "text" && r.sample.emptyText {
		filters = append(filters, `select(. != "")`)
	}
	r.nested = r.nested || f.hasObjects
	if isCopy := len(filters) == 0 && c.name == f.name && !c.isClock; isCopy && !isTable {
		return // the merge does it
	}
	for _, filter := range filters {
		name, _, _ := strings.Cut(filter, "(")
		r.functions[name] = true
	}
	if slices.Contains(filters, "filled") {
		for _, mark := range f.missing {
			r.missing[". != "+jqString(mark)] = true
		}
	}

	field, old := r.data()+"."+jqKey(f.name), "."+jqKey(c.name)
	value, ifEmpty := field, "null"
	if isTable {
		ifEmpty = old
	}
	if f.hasObjects {
		value, r.functions["merged"] = fmt.Sprintf("merged(%s; %s)", old, field), true
	}
	if len(filters) > 0 {
		value = fmt.Sprintf("(%s | values | %s)", value, strings.Join(filters, " | "))
	}
	switch mayBeFalse := c.typ == "boolean" || c.typ == "json"; {
	case c.isClock && len(filters) == 0:
		value = fmt.Sprintf("if %s then $event.occurred // %[1]s else %s end", value, ifEmpty)
	case c.isClock:
		value = fmt.Sprintf("(%s | $event.occurred // .) // %s", value, ifEmpty)
	case !isTable && len(filters) == 0:
	case !mayBeFalse:
		value += " // " + ifEmpty
	case len(filters) == 0:
		value = fmt.Sprintf("if %s == null then %s else %s end", field, ifEmpty, value)
	default:
		value = fmt.Sprintf("first(%s, %s)", value, ifEmpty)
	}
	if !isTable {
		value = fmt.Sprintf("if %s | has(%s) then %s else %s end", r.data(), jqString(f.name), value, old)
	}
	r.entries = append(r.entries, fmt.Sprintf("%s: (%s)", jqKey(c.name), value))
}

// typeTime is the column with the time of a type's last event.
type typeTime struct{ typ, column string }

// yaml returns what follows "on:".
func (r *rule) yaml(lastType string, times []typeTime) string {
	when, bind, merge := "$event.time", "", ". + "+r.data()
	if r.sample.occurred {
		when = "($event.occurred // $event.time)"
	}
	if r.sample.odd {
		bind = "(($event.data | objects) // {}) as $data | "
	}
	if r.nested {
		merge = ". * (" + r.data() + " // {})"
	}
	var b strings.Builder
	if len(r.entries) == 0 { // it is short enough to repeat, and a rule for each type is easier to extend
		merge = fmt.Sprintf("%s%s | .%s = $event.type", bind, merge, lastType)
		for _, t := range times {
			fmt.Fprintf(&b, "  %s: >-\n    %s | .%s = %s\n", yamlText(t.typ), merge, t.column, when)
		}
		return fmt.Sprintf("%s  \"*\": >-\n    %s\n", &b, merge)
	}

	for _, name := range slices.Sorted(maps.Keys(r.functions)) {
		if name == "filled" {
			fmt.Fprintf(&b, "    def filled: select(%s);\n", strings.Join(slices.Sorted(maps.Keys(r.missing)), " and "))
		} else if definition, ok := functions[name]; ok {
			fmt.Fprintf(&b, "    %s\n", definition)
		}
	}
	entries := append(slices.Clone(r.entries), lastType+": $event.type")
	if r.sample.isTable() {
		merge = "."
	}
	fmt.Fprintf(&b, "    %s%s + {\n      %s\n    }\n", bind, merge, strings.Join(entries, ",\n      "))
	return "  \"*\": |-\n" + b.String() + setTime(times, when)
}

// setTime returns the step that sets the column of the event's type. Like a rule for one type, it
// still applies after an upcaster has renamed the type.
func setTime(times []typeTime, when string) string {
	if len(times) == 0 {
		return ""
	}
	var entries []string
	for _, t := range times {
		entries = append(entries, jqKey(t.typ)+": "+jqString(t.column))
	}
	return fmt.Sprintf(`    # The time goes into the column for the event's type, or for its name before an upcaster.
    | .[{
      %s
    } | .[$event.type] // .[$event.stored_type // ""] // "_other"] = %s
`, strings.Join(entries, ",\n      "), when)
}
