package reference

import (
	"cmp"
	"fmt"
	"go/ast"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// These find the layouts in the comments of what is coded by hand.
var (
	bodyLayout  = regexp.MustCompile(`(?m)^\t\[.*(?:\n\t .*)*`)
	namedLayout = regexp.MustCompile(`(?m)^\t([a-z ]+) = (.*(?:\n\t .*)*)`)
)

// valueNames has the page's names of the types that are neither plain values nor tagged structs.
var valueNames = map[string]string{
	"firn.ID": "id", "[16]uint8": "id", "time.Time": "time", "time.Duration": "duration", "float64": "rate",
	"firn.Expectation": "expectation", "firn.Point": "point", "firn.Life": "life", "firn.Query": "query", "firn.Match": "match",
	"firn.Recurrence": "recurrence", "firn.ViewUsed": "view used", "wire.SnapshotInfo": "snapshot info",
	"interface {}": "value", "[][]interface {}": "array of array of value", "map[string]interface {}": "array of [name str, value]",
}

// protocol builds the tables of the protocol's page.
type protocol struct {
	t     *testing.T
	files []*ast.File
	parts map[string]string // layouts by name
}

func TestProtocolPage(t *testing.T) {
	const name = "docs/internals/formats/protocol.md"
	p := &protocol{t, parsePackage(t, "server/wire"), map[string]string{}}
	for _, comment := range nodes[*ast.CommentGroup](p.files...) {
		for _, match := range namedLayout.FindAllStringSubmatch(comment.Text(), -1) {
			p.addPart(match[1], oneLine(match[2]))
		}
	}
	for _, t := range []reflect.Type{reflect.TypeFor[firn.ScheduleResult](), reflect.TypeFor[wire.Prefetch]()} { // of hand-written messages
		p.value(wire.LayoutOf(t))
	}
	page := fill(t, read(t, name), "messages", p.messageTable())
	table := "| Name | Layout |\n|---|---|\n"
	for _, part := range slices.Sorted(maps.Keys(p.parts)) {
		table += row("`"+part+"`", "`"+p.parts[part]+"`")
	}
	keepCurrent(t, name, fill(t, page, "parts", table))
}

func (p *protocol) addPart(name, layout string) {
	if other, found := p.parts[name]; found && other != layout {
		p.t.Errorf("package wire has two layouts with the name %q", name)
	}
	p.parts[name] = layout
}

func (p *protocol) messageTable() string {
	comments := map[string]string{}
	for _, spec := range nodes[*ast.ValueSpec](p.files...) {
		comments[spec.Names[0].Name] = oneLine(spec.Comment.Text())
	}
	declared := typesOf(p.files)
	table := "| Kind | Name | Sent by | Body | Call ends with |\n|---|---|---|---|---|\n"
	for _, k := range wire.Kinds() {
		comment := comments["Kind"+k.String()]
		sender, _, _ := strings.Cut(comment, " ")
		sentBy := map[string]string{"C": "C", "N": "N", "CN": "both"}[sender]
		if sentBy == "" {
			p.t.Errorf("%v needs its sender in the comment of its kind", k)
		}
		message := reflect.TypeOf(wire.New(k)).Elem()
		body := oneLine(bodyLayout.FindString(declared[message.Name()].doc))
		if body == "" {
			body = p.array(wire.LayoutOf(message).Fields)
		}
		_, frames, _ := strings.Cut(comment, "→ ")
		table += row(strconv.Itoa(int(k)), k.String(), sentBy, "`"+body+"`", answers(p.t, k, sender, frames))
	}
	return table
}

// array draws fields, with a semicolon where a writer may stop.
func (p *protocol) array(fields []wire.Layout) string {
	text := "["
	for i := range fields {
		f := &fields[i]
		if f.Optional {
			text += "; "
		} else if i > 0 {
			text += ", "
		}
		name, value := words(strings.Replace(f.Name, "_", "unused", 1)), p.value(f)
		switch { // a word is not repeated
		case strings.HasSuffix(name, " "+value):
			text += name
		case name == "", strings.HasPrefix(value+" ", name+" "), strings.HasSuffix(value, " "+name) && f.Type.Kind() != reflect.Slice:
			text += value
		default:
			text += name + " " + value
		}
		if f.Required {
			text += " (required)"
		}
		if f.Since > 0 {
			text += fmt.Sprintf(" (since version %d)", f.Since)
		}
	}
	return text + "]"
}

func (p *protocol) value(l *wire.Layout) string {
	if l.Type == nil {
		return p.array(l.Fields)
	}
	if name := valueNames[l.Type.String()]; name != "" {
		return name
	}
	orNil := map[bool]string{true: " or nil"}[l.Nilable]
	switch kind := l.Type.Kind(); {
	case kind == reflect.Struct && len(l.Fields) != len(wire.LayoutOf(l.Type).Fields): // only some of them
		return p.array(l.Fields)
	case kind == reflect.Struct:
		name := words(l.Type.Name())
		p.addPart(name, p.array(l.Fields))
		return name
	case kind == reflect.Pointer:
		return p.value(l.Elem) + map[bool]string{false: " or nil"}[l.Required]
	case kind == reflect.Array:
		return fmt.Sprintf("bin of %d bytes", l.Type.Len())
	case kind == reflect.Slice && l.Elem == nil:
		return "bin" + orNil
	case kind == reflect.Slice && l.Max > 0:
		return fmt.Sprintf("array of up to %d %s%s", l.Max, p.value(l.Elem), orNil)
	case kind == reflect.Slice:
		return "array of " + p.value(l.Elem) + orNil
	case kind == reflect.Bool:
		return "bool"
	case kind == reflect.String:
		return "str"
	}
	return "uint"
}

var wordStart = regexp.MustCompile(`([a-z])([A-Z])|([A-Z])([A-Z][a-z]{2})`)

// words turns a Go name into words: SQLQuery is "sql query".
func words(name string) string { return strings.ToLower(wordStart.ReplaceAllString(name, "$1$3 $2$4")) }

// answers returns the frames that answer a message. A kind's comment has them if its operation does not.
func answers(t *testing.T, k wire.Kind, sender, frames string) string {
	op := k.Operation()
	startsCall := sender == "C" && !slices.Contains([]wire.Kind{wire.KindHello, wire.KindCancel, wire.KindCredit}, k)
	switch {
	case startsCall != (op.Answer != 0):
		t.Errorf("%v must have a row among the operations if it starts a call, and only then", k)
	case !startsCall:
	case frames != "" && !strings.HasSuffix(strings.Split(frames, ", or ")[0], op.Answer.String()):
		t.Errorf("the comment of %v has the answer %q, but its operation ends with %v", k, frames, op.Answer)
	case op.List != 0:
		return fmt.Sprintf("%v …, %v", op.List, op.Answer)
	default:
		return cmp.Or(frames, op.Answer.String())
	}
	return frames
}
