package upcaster

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// Parse parses a definition in YAML; see docs/guides/upcasters.md. It is strict, and
// reports every fault with its line: unknown or repeated keys, steps that do
// not lead forward, chains with gaps or circles, overlapping paths, invalid jq
// programs. The error is an ErrInvalid or ErrTooLarge.
//
// numbers apply to a text that states none; "" means binary. For an upcaster that a store has, use
// [ParseStored].
func Parse(text []byte, numbers firn.Numbers) (*Definition, error) {
	return (&reader{numbers: numbers}).definition(text)
}

// ParseOutline is like Parse, but its steps do nothing to the data. So the types,
// versions and tags of a definition are known whatever this release makes of its programs.
func ParseOutline(text []byte) (*Definition, error) { return (&reader{outline: true}).definition(text) }

func (r *reader) definition(text []byte) (*Definition, error) {
	root, err := strictyaml.Document(text, "upcaster")
	if err != nil {
		return nil, err
	}
	entries := r.Entries(root, "the definition")
	r.numbers = cmp.Or(r.Numbers(entries), r.numbers, firn.BinaryNumbers)
	d := &Definition{Numbers: r.numbers}
	var steps, tags, personal *yaml.Node
	for _, e := range entries {
		switch e.Key {
		case "upcaster":
			d.Name, _ = r.Text(e.Value, "the name")
		case "category":
			d.Category, _ = r.Text(e.Value, "the category")
			if err := firn.CheckCategory(d.Category); err != nil {
				r.Fault(e.Value, "%v", err)
			} else if firn.IsSystem(d.Category) {
				r.Fault(e.Value, "%q is a system category; its events cannot be upcast", clip(d.Category))
			}
		case "numbers":
		case "steps":
			steps = e.Value
		case "tags":
			tags = e.Value
		case "personal":
			personal = e.Value
		default:
			r.Fault(e.At, "unknown key %q; a definition has upcaster, category, numbers, steps, tags and personal", clip(e.Key))
		}
	}
	if why := checkName(d.Name); why != "" {
		r.Fault(root, "upcaster: %q: %s", clip(d.Name), why)
	}
	if tags != nil {
		d.Tags = r.tagRules(tags, d.Category)
	}
	if personal != nil {
		d.Personal = r.personalRules(personal, d)
	}
	if steps == nil && (tags != nil || personal != nil) {
		return d, r.Err()
	}
	if steps == nil {
		r.Fault(root, "steps are missing")
		return nil, r.Err()
	}
	items := r.Items(steps, "steps")
	if len(items) > StepsMax {
		r.Fault(steps, "there are %d steps; the limit is %d", len(items), StepsMax)
		return nil, r.Err()
	}
	if len(items) == 0 {
		r.Fault(steps, "at least one step is required")
	}
	for _, n := range items {
		s := r.step(n)
		s.upcaster, s.line = d.Name, n.Line
		d.steps = append(d.steps, s)
	}
	if err := r.Err(); err != nil {
		return nil, err // only valid steps can be joined
	}
	if _, faults := join(d.steps); len(faults) > 0 {
		for _, f := range faults {
			r.Fault(&yaml.Node{Line: f.step.line}, "%s", f.why)
		}
	}
	return d, r.Err()
}

var stepKeys = []string{"type", "from", "to", "renameType", "rename", "move", "drop", "convert", "default", "jq"}

func (r *reader) step(n *yaml.Node) *step {
	s := &step{}
	before := r.Count()
	values := map[string]*yaml.Node{}
	for _, e := range r.Entries(n, "a step") {
		if !slices.Contains(stepKeys, e.Key) {
			r.Fault(e.At, "unknown key %q; a step has %s", clip(e.Key), strings.Join(stepKeys, ", "))
			continue
		}
		values[e.Key] = e.Value
	}
	required := func(key string) *yaml.Node {
		if values[key] == nil && n.Kind == yaml.MappingNode {
			r.Fault(n, "the step has no %s", key)
		}
		return values[key]
	}
	typeName := func(n *yaml.Node, key string) string {
		name, ok := r.Text(n, key)
		if why := checkType(name); ok && why != "" {
			r.Fault(n, "%s: %s", key, why)
		}
		return name
	}
	if v := required("type"); v != nil {
		s.typ = typeName(v, "type")
	}
	if v := required("from"); v != nil {
		s.from = r.number(v, "from")
	}
	if v := required("to"); v != nil {
		s.to = r.number(v, "to")
	}
	if v := values["renameType"]; v != nil {
		s.renameType = typeName(v, "renameType")
	}
	if why := s.goesForward(); why != "" && r.Count() == before {
		r.Fault(n, "%s: %s", s, why)
	}
	if r.outline {
		s.outline = outlineOperations(values)
	} else {
		r.operations(s, values)
		s.outline = s.operations
	}
	if len(s.operations) > OperationsMax {
		r.Fault(n, "%s: it has %d operations; at most %d are allowed", s, len(s.operations), OperationsMax)
	}
	return s
}

// outlineOperations reads a step's operations without compiling its program, and never fails.
// What this release cannot read counts as a program: nothing is known of its effect.
func outlineOperations(values map[string]*yaml.Node) []operation {
	var r reader
	var s step
	hasProgram := values["jq"] != nil
	delete(values, "jq")
	r.operations(&s, values)
	if hasProgram || r.Count() > 0 {
		return append(s.operations, operation{kind: jqOp})
	}
	return s.operations
}

// operations reads what a step does to the data. The order in the text does not
// matter, because a YAML mapping has none.
func (r *reader) operations(s *step, values map[string]*yaml.Node) {
	r.moves(s, values["rename"], renameOp)
	r.moves(s, values["move"], moveOp)
	r.apart(s, values)
	if n := values["drop"]; n != nil {
		for _, item := range r.Items(n, "drop") {
			if p, ok := r.path(item, "a path of drop"); ok {
				s.operations = append(s.operations, operation{kind: dropOp, path: p})
			}
		}
	}
	if n := values["convert"]; n != nil {
		for _, e := range r.Entries(n, "convert") {
			p, ok := r.pointer(e.At, e.Key, true)
			if list := r.conversions(e.Value, true); ok && len(list) > 0 {
				s.operations = append(s.operations, operation{kind: convertOp, path: p, conversions: list})
			}
		}
	}
	if n := values["default"]; n != nil {
		for _, e := range r.Entries(n, "default") {
			p, ok := r.pointer(e.At, e.Key, false)
			if v, fine := r.json(e.Value); ok && fine {
				s.operations = append(s.operations, operation{kind: defaultOp, path: p, value: v})
			}
		}
	}
	if n := values["jq"]; n != nil {
		if text, ok := r.Text(n, "jq"); ok {
			o, err := compileStep(r.numbers, text)
			if err != nil {
				r.Fault(n, "%v", err)
			} else {
				o.inSnapshots = o.String()
				o.program = o.program.ForDefinition(r.lenient)
			}
			s.operations = append(s.operations, o)
		}
	}
}

func (r *reader) moves(s *step, n *yaml.Node, kind opKind) {
	if n == nil {
		return
	}
	for _, e := range r.Entries(n, kind.String()) {
		from, ok := r.pointer(e.At, e.Key, false)
		to, fine := r.path(e.Value, "where "+e.Key+" goes")
		if !ok || !fine {
			continue
		}
		if kind == renameOp && !from.Sibling(to) {
			r.Fault(e.At, "cannot rename %s to %s, which has a different parent; use move instead", from, to)
		}
		s.operations = append(s.operations, operation{kind: kind, path: from, to: to})
	}
}

// apart refuses overlapping paths in rename and move, because the result would
// depend on their order.
func (r *reader) apart(s *step, values map[string]*yaml.Node) {
	n := values["move"]
	if n == nil {
		n = values["rename"]
	}
	var paths []rawjson.Pointer
	for _, o := range s.operations {
		paths = append(paths, o.path, o.to)
	}
	if len(paths) > 2*OperationsMax {
		return // refused elsewhere, because there are too many
	}
	for i, p := range paths {
		for j, o := range paths[:i] {
			bothToEnd := i%2 == 1 && j%2 == 1 && p.AtEnd() && o.AtEnd() // several may move to the end of one array
			if (p.Contains(o) || o.Contains(p)) && !bothToEnd {
				r.Fault(n, "%s: the paths %s and %s of rename and move overlap; split the step in two", s, o, p)
				return
			}
		}
	}
}

func (r *reader) path(n *yaml.Node, what string) (rawjson.Pointer, bool) {
	text, ok := r.Text(n, what)
	if !ok {
		return rawjson.Pointer{}, false
	}
	return r.pointer(n, text, false)
}

func (r *reader) pointer(n *yaml.Node, text string, whole bool) (rawjson.Pointer, bool) {
	p, err := rawjson.ParsePointer(text)
	if err == nil && p.IsRoot() && !whole {
		r.Fault(n, `the path "" refers to all of the data; use the path of a field, such as /customer`)
		return p, false
	}
	if err != nil {
		r.Fault(n, "%v", err)
	}
	return p, err == nil
}
