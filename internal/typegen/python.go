package typegen

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/deploy/namedquery"
)

const pythonMargin = 88

// pythonReserved has the keywords, and the names that the module's own code uses.
const pythonReserved = `False None True and as assert async await break class continue def del elif else except finally for from global
	if import in is lambda nonlocal not or pass raise return try while with yield
	Annotated AnyEvent Constraints Decimal Final Folds Groups Literal UUID
	bool bytes dataclass dataclasses dict dt firn float int list object pydantic str tuple`

// pythonImports has the statement that each name needs, in the order in which they are written.
var pythonImports = [][2]string{
	{"dataclasses", "import "}, {"dt", "import datetime as "}, {"dataclass", "from dataclasses import "}, {"Decimal", "from decimal import "},
	{"Annotated Final Literal", "from typing import "}, {"UUID", "from uuid import "},
}

type python struct {
	*shaper
	strings.Builder
	imports    map[string]bool
	isPydantic bool
}

// Python returns the module for the package firndb, with dataclasses.
func (m *Module) Python() []byte { return m.python(false) }

// Pydantic returns the module for the package firndb, with Pydantic models.
func (m *Module) Pydantic() []byte { return m.python(true) }

func (m *Module) python(isPydantic bool) []byte {
	w := &python{shaper: newShaper(pythonReserved), imports: map[string]bool{}, isPydantic: isPydantic}
	w.keepsBounds = isPydantic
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
	for _, name := range []string{"pydantic", "firn", "firn.pydantic"} {
		if w.imports[name] && !w.imports[name+".pydantic"] {
			imports.WriteString("\nimport " + name + "\n")
		}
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
	unknownKind: "object", booleanKind: "bool", integerKind: "int", anyIntegerKind: "int", longKind: "int", floatKind: "float",
	textKind: "str", bytesKind: "bytes",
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
	case unknownKind:
		if w.isPydantic {
			text = "firn.pydantic.Json"
		}
	case doubleKind:
		text = w.use("firn") + ".Double"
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
	if bounds := w.boundsOf(sh); bounds != nil {
		text = w.annotated(text, w.use("pydantic")+".Field("+strings.Join(bounds, ", ")+")")
	}
	if sh.nullable && sh.kind != unknownKind {
		return text + " | None"
	}
	return text
}

func (w *python) annotated(annotation, mark string) string {
	return w.use("Annotated") + "[" + annotation + ", " + mark + "]"
}

// localNames returns an identifier for each name. None hides a name of the module, which an annotation may need.
func (w *python) localNames(names []string, ofModel bool) []string {
	isReserved := func(name string) bool { return w.names[name] || ofModel && modelAttributes[name] }
	isValid := func(name string) bool { return isIdentifier(name) && (!ofModel || name[0] != '_') }
	local, identifiers := scope{}, make([]string, len(names))
	for i, name := range names {
		if isValid(name) && !isReserved(name) {
			identifiers[i] = local.claim(name)
		}
	}
	for i, name := range names {
		if !isValid(name) {
			name = snakeCase(name)
		}
		for identifiers[i] == "" || isReserved(identifiers[i]) {
			identifiers[i] = local.claim(name)
		}
	}
	return identifiers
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
			name := names[i][j]
			w.writeEvent(name, &e)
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
	return list("@"+w.use("firn")+".event(", args, ")", pythonMargin, "", "    ") + "\n"
}

func (w *python) writeUnion(name string, classes []string) {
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
			w.writeState(into, f.state)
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
	for i, name := range w.localNames(names, false) {
		fmt.Fprintf(w, "    %s: %s = %s\n", name, w.use("Final"), values[i])
	}
}

func (w *python) writeQuery(q *namedquery.Query, row string) {
	function := w.names.claim(snakeCase(q.Name))
	var stored, params, args []string
	for _, p := range q.Params {
		stored = append(stored, p.Name)
	}
	for i, name := range w.localNames(stored, false) {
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
