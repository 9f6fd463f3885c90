package mcp

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/lists"
	"github.com/firndb/firn/internal/spelling"
)

// argumentsBytesMax limits the arguments of one call, as JSON.
const argumentsBytesMax = 16 << 20

// A param is one argument that a tool takes.
type param struct {
	name, about string
	kind        kind
	place       place
	required    bool
	values      []string // nil: any
}

type kind int

const (
	text kind = iota
	count
	boolean
	texts     // the flag is repeated
	commaList // like texts, for a flag that splits its value at commas
)

// place is how the command gets an argument.
type place int

const (
	asFlag   place = iota // the flag of the same name
	asWord                // after "--"
	asInput               // on standard input
	asOption              // not at all: the tool uses it
)

func (p *param) flag() string { return "--" + strings.ReplaceAll(p.name, "_", "-") }

// arguments has the values of a call by their names, as a command line writes them.
type arguments map[string][]string

func (a arguments) has(name string) bool { return len(a[name]) > 0 }

func (a arguments) one(name string) string { return strings.Join(a[name], "") }

func (t *tool) allParams() []param { return append(slices.Clip(t.params), cursorParam) }

// schema uses only the keywords that all assistants understand.
func (t *tool) schema() map[string]any {
	properties, required := map[string]any{}, []string{}
	for _, p := range t.allParams() {
		property := map[string]any{"type": "string", "description": p.about}
		switch p.kind {
		case count:
			property["type"] = "integer"
		case boolean:
			property["type"] = "boolean"
		case texts, commaList:
			property["type"], property["items"] = "array", map[string]any{"type": "string"}
		case text:
			if p.values != nil {
				property["enum"] = p.values
			}
		}
		if properties[p.name] = property; p.required {
			required = append(required, p.name)
		}
	}
	return map[string]any{"type": "object", "properties": properties, "required": required}
}

func invalid(format string, args ...any) error { return firn.Errorf(firn.ErrInvalid, format, args...) }

func (t *tool) parse(raw json.RawMessage) (arguments, error) {
	if len(raw) > argumentsBytesMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "the arguments have %d bytes, and the limit is %d MiB; pass less in one call", len(raw), argumentsBytesMax>>20)
	}
	var given map[string]json.RawMessage
	if len(raw) > 0 && json.Unmarshal(raw, &given) != nil {
		return nil, invalid("the arguments are %.64s; pass a JSON object", raw)
	}
	var names []string
	for _, p := range t.allParams() {
		names = append(names, p.name)
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if slices.Contains(names, name) {
			continue
		}
		hint := ""
		if meant := spelling.Nearest(name, names); meant != "" {
			hint = fmt.Sprintf("did you mean %q? ", meant)
		}
		return nil, invalid("the tool %s has no argument %.64q; %sit takes %s", t.name, name, hint, strings.Join(names, ", "))
	}
	a := arguments{}
	for _, p := range t.allParams() {
		values, err := p.parse(given[p.name])
		if err != nil {
			return nil, err
		}
		if a[p.name] = values; p.required && values == nil {
			return nil, invalid("the tool %s needs the argument %s. %s", t.name, p.name, strings.TrimSpace(p.about+" "+strings.Join(p.values, ", ")))
		}
	}
	return a, nil
}

// exactInteger has so few digits that no assistant's JSON library has rounded it.
var exactInteger = regexp.MustCompile(`^\d{1,15}$`)

// parse returns nil for an argument that is left out. Some assistants must fill in every argument,
// and send null, "", false or a limit of 0 then. Others write 5 or 5.0 for "5", or the reverse.
func (p *param) parse(raw json.RawMessage) ([]string, error) {
	if slices.Contains([]string{"", "null", `""`}, string(raw)) {
		return nil, nil
	}
	if p.kind == texts || p.kind == commaList {
		var values []string
		if json.Unmarshal(raw, &values) != nil || slices.Contains(values, "") {
			return nil, invalid(`%s is %.64s; pass an array of names, such as ["a", "b"]`, p.name, raw)
		}
		return values, nil
	}
	value := strings.TrimSuffix(string(raw), ".0")
	isString := json.Unmarshal(raw, &value) == nil
	switch {
	case p.kind == boolean && value == "false", p.kind == count && value == "0":
		return nil, nil
	case p.kind == boolean && value != "true":
		return nil, invalid("%s is %.64s; pass true or false", p.name, raw)
	case p.kind == count && (!exactInteger.MatchString(value) || value[0] == '0'):
		return nil, invalid("%s is %.64s; pass a positive integer, or leave it out", p.name, raw)
	case p.kind == text && !isString && !exactInteger.MatchString(value):
		return nil, invalid("%s is %.64s; pass a string, in quotes", p.name, raw)
	case p.values != nil && !slices.Contains(p.values, value):
		return nil, invalid("%s is %.64s; pass one of %s", p.name, raw, strings.Join(p.values, ", "))
	}
	return []string{value}, nil
}

// A command is a call of a tool. Values are only ever after the = of a flag, after "--", or in
// the input, so none can become a flag or a subcommand.
type command struct {
	tool         *tool
	flags, words []string // flags begin with the command's name
	input        string
	rows         int // that the answer may have
	start        cursor
}

func (t *tool) command(raw json.RawMessage) (*command, error) {
	a, err := t.parse(raw)
	if err != nil {
		return nil, err
	}
	c := &command{tool: t, flags: slices.Clone(t.words), rows: RowsMax}
	if t.choose != nil {
		c.flags = t.choose(a)
	}
	if !t.prose {
		c.flags = append(c.flags, "--output=json")
	}
	for _, p := range t.params {
		for _, value := range a[p.name] {
			c.add(&p, value)
		}
	}
	c.start, err = parseCursor(a.one("cursor"))
	return c, err
}

func (c *command) add(p *param, value string) {
	switch {
	case p.kind == commaList:
		c.flags = append(c.flags, p.flag()+"="+lists.Quote(value))
	case p.place == asFlag:
		c.flags = append(c.flags, p.flag()+"="+value)
	case p.place == asWord:
		c.words = append(c.words, value)
	case p.place == asInput:
		c.input = value
	case p.name == limitParam.name:
		limit, _ := strconv.ParseInt(value, 10, 64) // parse has checked it
		c.rows = int(min(limit, RowsMax))
	}
}

func (c *command) line() []string {
	flags := slices.Clone(c.flags)
	resume := c.tool.resume
	if resume != nil && c.start.key != "" {
		flags = slices.DeleteFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, resume.flag) })
		flags = append(flags, resume.flag+c.start.key)
	}
	if resume != nil && c.start.offset <= BytesMax { // such an offset skips at most one row
		flags = append(flags, fmt.Sprint("--limit=", c.rows+2)) // and one more shows that the answer is cut
	}
	return slices.Concat(flags, []string{"--"}, c.words)
}

// explainFlags returns a line for a message that names an argument as the command's flag.
func (t *tool) explainFlags(message string) string {
	for _, p := range t.params {
		if p.place == asFlag && strings.Contains(message, p.flag()) {
			return fmt.Sprintf("firn: a flag such as %s means the tool's argument %s\n", p.flag(), p.name)
		}
	}
	return ""
}
