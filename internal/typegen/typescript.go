package typegen

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/deploy/namedquery"
	"github.com/firndb/firn/internal/schematype"
)

const typeScriptMargin = 100

const typeScriptReserved = `AnyEvent Date Decimal EventOf EventShape Firn Infer Object Statement Store constraints defineEvents events field folds groups
	arguments await break case catch class const continue debugger default delete do else enum eval export exports extends false finally for
	function if implements import in instanceof interface let new null package private protected public require return static super switch
	this throw true try typeof undefined var void while with yield`

type typeScript struct {
	*shaper
	strings.Builder
	imports map[string]bool
}

// TypeScript returns the module for @firndb/client.
func (m *Module) TypeScript() []byte {
	w := &typeScript{shaper: newShaper(typeScriptReserved), imports: map[string]bool{}}
	names := m.names.claimedIn(w.names)
	w.writeEvents(m, names.events)
	w.writeFolds(m.folds, names.states)
	w.writeNames("groups", m.groups)
	w.writeNames("constraints", m.constraints)
	w.writeStore(m)
	for i, v := range m.views {
		w.writeRecord(rowOf(names.views[i], v))
	}
	for i, q := range m.queries {
		w.writeRecord(rowOf(names.queries[i], q))
		w.writeQuery(q, names.queries[i])
	}
	// This is the order in which formatters want them.
	order := strings.Split("type Decimal,defineEvents,type EventOf,type EventShape,type Firn,field,type Infer,type Statement", ",")
	imports := slices.DeleteFunc(order, func(name string) bool { return !w.imports[name] })
	return fmt.Appendf(nil, "// %s\n\n%s\n%s", Marker, w.list("import { ", imports, ` } from "@firndb/client";`, ""), w.String())
}

// use imports a name, which may begin with "type ".
func (w *typeScript) use(name string) string {
	w.imports[name] = true
	return strings.TrimPrefix(name, "type ")
}

func (*typeScript) list(open string, items []string, end, indent string) string {
	return list(open, items, end, typeScriptMargin, indent, "  ")
}

func (*typeScript) quote(text string) string { return `"` + escaped(text, `"`, typeScriptEscape) + `"` }

func (w *typeScript) key(name string) string {
	switch {
	case isIdentifier(name):
		return name
	case name == "__proto__": // as any other key, it would set the prototype
		return "[" + w.quote(name) + "]"
	}
	return w.quote(name)
}

func (w *typeScript) writeComment(text, indent string) {
	lines := commentLines(strings.ReplaceAll(text, "*/", "* /"))
	if len(lines) == 1 {
		fmt.Fprintf(w, "%s/** %s */\n", indent, lines[0])
	} else if len(lines) > 1 {
		fmt.Fprintf(w, "%s/**\n", indent)
		for _, line := range lines {
			fmt.Fprintf(w, "%s%s\n", indent, strings.TrimRight(" * "+line, " "))
		}
		fmt.Fprintf(w, "%s */\n", indent)
	}
}

var typeScriptFields = map[kind]string{
	unknownKind: "unknown", booleanKind: "boolean", integerKind: "integer", anyIntegerKind: "anyInteger", longKind: "bigint",
	floatKind: "number", doubleKind: "double", decimalKind: "decimal",
	textKind: "string", timeKind: "time", dateKind: "string", uuidKind: "string", bytesKind: "bytes",
	choiceKind: "oneOf", listKind: "array", mapKind: "record", unionKind: "union",
}

// call returns the function and the arguments that make a shape. Without arguments it is a name.
func (w *typeScript) call(sh shape) (function string, args []string) {
	switch {
	case sh.nullable && sh.kind != unknownKind:
		sh.nullable = false
		return w.use("field") + ".nullable", []string{w.expression(sh)}
	case sh.kind == recordKind:
		return sh.record.name, nil
	}
	for _, value := range sh.values {
		args = append(args, w.quote(value))
	}
	for _, part := range sh.parts {
		args = append(args, w.expression(part))
	}
	return w.use("field") + "." + typeScriptFields[sh.kind], args
}

func (w *typeScript) expression(sh shape) string {
	function, args := w.call(sh)
	if args == nil {
		return function
	}
	return function + "(" + strings.Join(args, ", ") + ")"
}

func (w *typeScript) writeRecord(r *record) {
	w.WriteString("\n")
	w.writeComment(r.description, "")
	start, end := w.use("field")+".object({", "})"
	if r.others == keepsOthers {
		start = "field.openObject({"
	}
	if r.isTypeless {
		start, end = "field.typeless("+start, "}))"
	}
	fmt.Fprintf(w, "export const %s = %s", r.name, start)
	for i, f := range r.fields {
		if i == 0 {
			w.WriteString("\n")
		}
		w.writeComment(f.description, "  ")
		function, args := w.call(f.shape)
		switch {
		case !f.optional || f.shape.kind == unknownKind:
		case f.shape.nullable:
			function = "field.nullish"
		default:
			function, args = "field.optional", []string{w.expression(f.shape)}
		}
		line := w.key(f.name) + ": " + function + ","
		if args != nil {
			line = w.list(w.key(f.name)+": "+function+"(", args, "),", "  ")
		}
		fmt.Fprintf(w, "  %s\n", line)
	}
	fmt.Fprintf(w, "%s;\nexport type %s = %s<typeof %[2]s>;\n", end, r.name, w.use("type Infer"))
}

// writeRoot declares an event's data or a state, after its parts.
func (w *typeScript) writeRoot(name string, t *schematype.Type) shape {
	sh := w.root(name, t)
	for _, r := range w.takePending() {
		w.writeRecord(r)
	}
	if !sh.isRecordNamed(name) {
		fmt.Fprintf(w, "\nexport const %s = %s;\nexport type %[1]s = %[3]s<typeof %[1]s>;\n", name, w.expression(sh), w.use("type Infer"))
	}
	return sh
}

func (w *typeScript) writeEvents(m *Module, names [][]string) {
	if len(m.events) == 0 {
		return
	}
	var entries strings.Builder
	for i, versions := range m.versions() {
		declarations := map[uint32]string{}
		for first := 0; first < len(versions); {
			end := first + 1
			for end < len(versions) && versions[end].Version == versions[first].Version {
				end++
			}
			declarations[versions[first].Version] = w.declareVersion(versions[first:end], names[i][first:end])
			first = end
		}
		key, first := w.key(versions[0].Type), versions[0].Version
		switch {
		case len(declarations) > 1:
			fmt.Fprintf(&entries, "  %s: {\n    versions: {\n", key)
			for _, version := range slices.Sorted(maps.Keys(declarations)) {
				fmt.Fprintf(&entries, "      %d: { %s },\n", version, declarations[version])
			}
			entries.WriteString("    },\n  },\n")
		case first > 1:
			fmt.Fprintf(&entries, "  %s: { schema: %d, %s },\n", key, first, declarations[first])
		default:
			fmt.Fprintf(&entries, "  %s: { %s },\n", key, declarations[first])
		}
	}
	fmt.Fprintf(w, "\nexport const events = %s({\n%s});\nexport type AnyEvent = %s<typeof events>;\n", w.use("defineEvents"), entries.String(), w.use("type EventOf"))
}

// declareVersion takes the schemas that categories have for one type and version. A client knows only
// the type, so the data is any of them.
func (w *typeScript) declareVersion(events []event, names []string) string {
	var options []*schematype.Type
	nameOf, isOpen, seen := map[*schematype.Type]string{}, false, map[string]bool{}
	for i, e := range events {
		isOpen = w.writeRoot(names[i], e.data).isOpen || isOpen
		if !seen[string(e.Schema)] {
			options, nameOf[e.data], seen[string(e.Schema)] = append(options, e.data), names[i], true
		}
	}
	data := names[0]
	if len(options) > 1 {
		if slices.ContainsFunc(options, func(t *schematype.Type) bool { return !isRecord(t) }) || !orderObjects(options) {
			return "data: field.unknown"
		}
		ordered := make([]string, len(options))
		for i, t := range options {
			ordered[i] = nameOf[t]
		}
		data = "field.union(" + strings.Join(ordered, ", ") + ")"
	}
	if isOpen {
		return "data: " + data + `, extra: "ignore"`
	}
	return "data: " + data
}

func (w *typeScript) writeFolds(folds []fold, states []string) {
	var entries strings.Builder
	for i, f := range folds {
		shape := states[i]
		if f.state == nil {
			shape = w.use("field") + ".unknown"
		} else {
			w.writeRoot(shape, f.state)
		}
		fmt.Fprintf(&entries, "  %s: { fold: %s, shape: %s },\n", camelCase(f.name), w.quote(f.name), shape)
	}
	if len(folds) > 0 {
		fmt.Fprintf(w, "\nexport const folds = {\n%s} as const;\n", entries.String())
	}
}

func (w *typeScript) writeNames(constant string, names []string) {
	if len(names) == 0 {
		return
	}
	fmt.Fprintf(w, "\nexport const %s = {\n", constant)
	for _, name := range names {
		fmt.Fprintf(w, "  %s: %s,\n", camelCase(name), w.quote(name))
	}
	w.WriteString("} as const;\n")
}

func (w *typeScript) writeStore(m *Module) {
	events, folds, groups := "AnyEvent", `"merge"`, "string"
	if len(m.events) == 0 {
		events = w.use("type EventShape")
	}
	if len(m.folds) > 0 {
		folds = `(typeof folds)[keyof typeof folds]["fold"] | "merge"`
	}
	if len(m.groups) > 0 {
		groups = "(typeof groups)[keyof typeof groups]"
	}
	fmt.Fprintf(w, "\n/** A client that takes only these events, folds and groups. */\nexport type Store = %s<\n  %s,\n  {\n    fold: %s;\n    group: %s;\n  }\n>;\n",
		w.use("type Firn"), events, folds, groups)
}

func (w *typeScript) parameterType(sh shape) string {
	text := map[kind]string{booleanKind: "boolean", integerKind: "number | bigint", textKind: "string", timeKind: "Date"}[sh.kind]
	switch {
	case sh.kind == decimalKind:
		text = w.use("type Decimal")
	case sh.kind == listKind && sh.parts[0].kind == integerKind:
		text = "readonly (" + w.parameterType(sh.parts[0]) + ")[]"
	case sh.kind == listKind:
		text = "readonly " + w.parameterType(sh.parts[0]) + "[]"
	}
	if sh.nullable {
		return text + " | null"
	}
	return text
}

func (w *typeScript) writeQuery(q *namedquery.Query, row string) {
	w.WriteString("\n")
	w.writeComment(q.Comment, "")
	var params []string
	for _, p := range q.Params {
		params = append(params, p.Name+": "+w.parameterType(shapeOf(p)))
	}
	start, end := "export function "+w.names.claim(camelCase(q.Name))+"(", "): "+w.use("type Statement")+"<"+row+"> {"
	signature, args := start+end, ""
	if params != nil {
		signature, args = start+"args: { "+strings.Join(params, "; ")+" }"+end, " args,"
	}
	if params != nil && len(signature) > typeScriptMargin {
		signature = start + "args: {\n  " + strings.Join(params, ";\n  ") + ";\n}" + end
	}
	w.WriteString(signature + "\n  const sql = `")
	for _, line := range q.Lines() {
		line = strings.ReplaceAll(escaped(line, "`", typeScriptEscape), "${", `\${`)
		w.WriteString(strings.TrimRight("\n    "+line, " "))
	}
	fmt.Fprintf(w, "`;\n  return { sql,%s shape: %s };\n}\n", args, row)
}
