package typegen

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/deploy/namedquery"
	"github.com/firndb/firn/internal/schematype"
)

const pythonMargin = 88

// pythonReserved has the keywords, and the names that the module's own code uses.
const pythonReserved = `False None True and as assert async await break class continue def del elif else except finally for from global
	if import in is lambda nonlocal not or pass raise return try while with yield
	Annotated AnyEvent Constraints Decimal Final Folds Groups Literal UUID
	bool bytes dataclass dict dt firn float int list object str tuple`

// pythonImports has the statement that each name needs, in the order in which they are written.
var pythonImports = [][2]string{
	{"dt", "import datetime as "}, {"dataclass", "from dataclasses import "}, {"Decimal", "from decimal import "},
	{"Annotated Final Literal", "from typing import "}, {"UUID", "from uuid import "},
}

type python struct {
	*shaper
	strings.Builder
	imports map[string]bool
}

// Python returns the module for the package firndb.
func (m *Module) Python() []byte {
	w := &python{shaper: newShaper(pythonReserved), imports: map[string]bool{}}
	names := m.names.claimedIn(w.names)
	w.writeEvents(m, names.events)
	w.writeFolds(m.folds, names.states)
	w.writeNames("Groups", m.groups)
	w.writeNames("Constraints", m.constraints)
	for i, v := range m.views {
		w.writeClass(rowOf(names.views[i], v), "")
	}
	for i, q := range m.queries {
		w.writeClass(rowOf(names.queries[i], q), "")
		w.writeQuery(q, names.queries[i])
	}
	var imports strings.Builder
	for _, entry := range pythonImports {
		if used := slices.DeleteFunc(strings.Fields(entry[0]), func(name string) bool { return !w.imports[name] }); len(used) > 0 {
			imports.WriteString(entry[1] + strings.Join(used, ", ") + "\n")
		}
	}
	if w.imports["firn"] {
		imports.WriteString("\nimport firn\n")
	}
	return fmt.Appendf(nil, "# %s\n# fmt: off\n\n%s%s", Marker, strings.TrimLeft(imports.String(), "\n"), w.String())
}

func (w *python) use(name string) string {
	w.imports[name] = true
	return name
}

func (*python) quote(text string) string { return `"` + escaped(text, `"`, pythonEscape) + `"` }

func (w *python) writeDocstring(text string) {
	lines := commentLines(text)
	for i, line := range lines {
		if lines[i] = escaped(line, `"`, pythonEscape); i > 0 && line != "" {
			lines[i] = "    " + lines[i]
		}
	}
	if len(lines) > 1 {
		lines = append(lines, "    ")
	}
	if len(lines) > 0 {
		fmt.Fprintf(w, "    \"\"\"%s\"\"\"\n", strings.Join(lines, "\n"))
	}
}

var pythonTypes = map[kind]string{
	unknownKind: "object", booleanKind: "bool", integerKind: "int", longKind: "int", floatKind: "float", textKind: "str", bytesKind: "bytes",
}

func (w *python) annotation(sh shape) string {
	var parts []string
	for _, value := range sh.values {
		parts = append(parts, w.quote(value))
	}
	for _, part := range sh.parts {
		parts = append(parts, w.annotation(part))
	}
	text := pythonTypes[sh.kind]
	switch sh.kind {
	case decimalKind:
		text = w.use("Decimal")
	case timeKind:
		text = w.use("dt") + ".datetime"
	case dateKind:
		text = w.use("dt") + ".date"
	case uuidKind:
		text = w.use("UUID")
	case choiceKind:
		text = w.use("Literal") + "[" + strings.Join(parts, ", ") + "]"
	case listKind:
		text = "list[" + parts[0] + "]"
	case mapKind:
		text = "dict[str, " + parts[0] + "]"
	case recordKind:
		text = sh.record.name
	case unionKind:
		text = strings.Join(parts, " | ")
	default:
	}
	if sh.nullable && sh.kind != unknownKind {
		return text + " | None"
	}
	return text
}

// localNames returns an identifier for each name. None hides a name of the module, which an annotation may need.
func (w *python) localNames(names []string) []string {
	local, identifiers := scope{}, make([]string, len(names))
	for i, name := range names {
		if isIdentifier(name) && !w.names[name] {
			identifiers[i] = local.claim(name)
		}
	}
	for i, name := range names {
		if !isIdentifier(name) {
			name = snakeCase(name)
		}
		for identifiers[i] == "" || w.names[identifiers[i]] {
			identifiers[i] = local.claim(name)
		}
	}
	return identifiers
}

// writeClass takes the decorator of an event, or "".
func (w *python) writeClass(r *record, decorator string) {
	fmt.Fprintf(w, "\n\n%s@%s(frozen=True, kw_only=True)\nclass %s:\n", decorator, w.use("dataclass"), r.name)
	w.writeDocstring(r.description)
	switch isDescribed := len(commentLines(r.description)) > 0; {
	case isDescribed && len(r.fields) > 0:
		w.WriteString("\n")
	case !isDescribed && len(r.fields) == 0:
		w.WriteString("    pass\n")
	}
	var stored []string
	for _, f := range r.fields {
		stored = append(stored, f.name)
	}
	for i, name := range w.localNames(stored) {
		f, initial := r.fields[i], ""
		annotation := w.annotation(f.shape)
		if mayBeNull := f.shape.nullable || f.shape.kind == unknownKind; f.optional && mayBeNull {
			value := strings.TrimSuffix(annotation, " | None")
			annotation, initial = value+" | "+w.use("firn")+".Absent"+annotation[len(value):], " = firn.ABSENT"
		} else if f.optional {
			annotation, initial = w.use("firn")+".Omittable["+annotation+"]", " = None"
		}
		if name != f.name {
			annotation = fmt.Sprintf("%s[%s, %s.StoredAs(%s)]", w.use("Annotated"), annotation, w.use("firn"), w.quote(f.name))
		}
		fmt.Fprintf(w, "    %s: %s%s\n", name, annotation, initial)
		w.writeDocstring(f.description)
	}
}

// writeRoot declares an event's data or a state, after its parts.
func (w *python) writeRoot(name string, t *schematype.Type, decorate func(shape) string) {
	sh := w.root(name, t)
	for _, r := range w.takePending() {
		if r.name == name {
			w.writeClass(r, decorate(sh))
		} else {
			w.writeClass(r, "")
		}
	}
	if !isRecord(t) {
		fmt.Fprintf(w, "\n\ntype %s = %s\n", name, w.annotation(sh))
	}
}

// classOf returns the object of an event's data, or nil if a class cannot hold all that the schema allows.
// A class without fields reads null too.
func classOf(data *schematype.Type) *schematype.Type {
	options := slices.DeleteFunc(slices.Clone(data.Alternatives()), func(t *schematype.Type) bool { return t.Kind == schematype.Null })
	if len(options) != 1 || !isRecord(options[0]) || options[0] != data && len(options[0].Fields) > 0 {
		return nil
	}
	return options[0]
}

func (w *python) writeEvents(m *Module, names [][]string) {
	unions := map[string][]string{} // by category; "" has the events of all
	for _, e := range m.events {
		unions[e.Category] = nil
	}
	var all []string
	isAmbiguous := false
	for i, versions := range m.versions() {
		for j, e := range versions {
			name := w.use("firn") + ".UnknownType"
			if class := classOf(e.data); class != nil {
				name = names[i][j]
				w.writeRoot(name, class, func(sh shape) string { return w.eventDecorator(&e, sh) })
			} else {
				fmt.Fprintf(w, "\n\n# The data of %s is not one object, so it is read as %s.\n", w.quote(e.Type), name)
			}
			isAmbiguous = isAmbiguous || j > 0 && versions[j-1].Version == e.Version
			all = append(all, name)
			for category := range unions {
				hasOwn := slices.ContainsFunc(versions, func(own event) bool { return own.Category == category && own.Version == e.Version })
				if e.Category == category || e.Category == "" && !hasOwn {
					unions[category] = append(unions[category], name)
				}
			}
		}
	}
	if len(all) > 0 {
		w.WriteString("\n\n")
	}
	for _, category := range slices.Sorted(maps.Keys(unions)) {
		if category != "" {
			w.writeUnion(w.names.claim(pascalCase(category)+"Event"), unions[category])
		}
	}
	if isAmbiguous { // a reader takes only one class for a type and version
		all = unions[""]
	}
	w.writeUnion("AnyEvent", all)
}

func (w *python) eventDecorator(e *event, data shape) string {
	args := []string{w.quote(e.Type)}
	if e.Version > 1 {
		args = append(args, fmt.Sprint("schema=", e.Version))
	}
	if data.isOpen {
		args = append(args, `extra="ignore"`)
	}
	return list("@firn.event(", args, ")", pythonMargin, "", "    ") + "\n"
}

func (w *python) writeUnion(name string, members []string) {
	const unknown = "firn.UnknownType"
	classes := slices.DeleteFunc(slices.Clone(members), func(member string) bool { return member == unknown })
	if len(classes) < len(members) {
		classes = append(classes, unknown)
	}
	switch line := name + " = " + strings.Join(classes, " | "); {
	case len(classes) == 0:
	case len(line) <= pythonMargin:
		w.WriteString(line + "\n")
	default:
		fmt.Fprintf(w, "%s = (\n    %s\n)\n", name, strings.Join(classes, "\n    | "))
	}
}

func (w *python) writeFolds(folds []fold, states []string) {
	var names, values []string
	for i, f := range folds {
		into := "object"
		if f.state != nil {
			into = states[i]
			w.writeRoot(into, f.state, func(shape) string { return "" })
		}
		names, values = append(names, f.name), append(values, fmt.Sprintf("%s.Fold(%s, into=%s)", w.use("firn"), w.quote(f.name), into))
	}
	w.writeConstants("Folds", names, values)
}

func (w *python) writeNames(class string, names []string) {
	values := make([]string, len(names))
	for i, name := range names {
		values[i] = w.quote(name)
	}
	w.writeConstants(class, names, values)
}

func (w *python) writeConstants(class string, names, values []string) {
	if len(names) > 0 {
		fmt.Fprintf(w, "\n\nclass %s:\n", class)
	}
	for i, name := range w.localNames(names) {
		fmt.Fprintf(w, "    %s: %s = %s\n", name, w.use("Final"), values[i])
	}
}

func (w *python) writeQuery(q *namedquery.Query, row string) {
	function := w.names.claim(snakeCase(q.Name))
	var stored, params, args []string
	for _, p := range q.Params {
		stored = append(stored, p.Name)
	}
	for i, name := range w.localNames(stored) {
		annotation := w.annotation(shapeOf(q.Params[i]))
		if q.Params[i].IsList { // not a Sequence, which a str would pass for
			annotation += " | tuple[" + w.annotation(shapeOf(q.Params[i]).parts[0]) + ", ...]"
		}
		params, args = append(params, name+": "+annotation), append(args, w.quote(stored[i])+": "+name)
	}
	if params != nil {
		params = append([]string{"*"}, params...)
	}
	fmt.Fprintf(w, "\n\n%s\n", list("def "+function+"(", params, ") -> "+w.use("firn")+".Statement["+row+"]:", pythonMargin, "", "    "))
	w.writeDocstring(q.Comment)
	w.WriteString("    return firn.Statement(\n        \"\"\"")
	for _, line := range q.Lines() {
		line = strings.ReplaceAll(escaped(line, "", pythonEscape), `""`, `"\"`)
		w.WriteString(strings.TrimRight("\n        "+line, " "))
	}
	w.WriteString("\n        \"\"\",\n")
	if args != nil {
		fmt.Fprintf(w, "        %s\n", list("{", args, "},", pythonMargin, "        ", "    "))
	}
	fmt.Fprintf(w, "        into=%s,\n    )\n", row)
}
