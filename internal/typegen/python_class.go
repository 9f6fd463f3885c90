package typegen

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/schematype"
)

// writeClass takes the decorator of an event, or "".
func (w *python) writeClass(r *record, decorators string) {
	if r.isTypeless {
		decorators += "@" + w.use("firn") + ".typeless\n"
	}
	var stored []string
	for _, f := range r.fields {
		stored = append(stored, f.name)
	}
	if w.isPydantic {
		extra := map[otherFields]string{refusesOthers: "forbid", ignoresOthers: "ignore", keepsOthers: "allow"}[r.others]
		fmt.Fprintf(w, "\n\n%sclass %s(%s.Model, extra=%q):\n", decorators, r.name, w.use("firn.pydantic"), extra)
	} else {
		fmt.Fprintf(w, "\n\n%s@%s(frozen=True, kw_only=True)\nclass %s:\n", decorators, w.use("dataclass"), r.name)
	}
	w.writeDocstring(r.description)
	switch isDescribed := len(commentLines(r.description)) > 0; {
	case isDescribed && len(r.fields) > 0:
		w.WriteString("\n")
	case !isDescribed && len(r.fields) == 0:
		w.WriteString("    pass\n")
	}
	names := w.localNames(append(stored, "others"), w.isPydantic)
	for i, f := range r.fields {
		w.writeField(names[i], f)
	}
	if r.others == keepsOthers && !w.isPydantic {
		fmt.Fprintf(w, "    %s: %s.Others = %s.field(default_factory=dict, hash=False)\n", names[len(stored)], w.use("firn"), w.use("dataclasses"))
	}
}

func (w *python) writeField(name string, f field) {
	annotation, initial := w.annotation(f.shape), ""
	switch mayBeNull := f.shape.nullable || f.shape.kind == unknownKind; {
	case !f.optional:
	case !mayBeNull && w.isPydantic:
		annotation, initial = "firn.pydantic.Omittable["+annotation+"]", " = None"
	case !mayBeNull:
		annotation, initial = w.use("firn")+".Omittable["+annotation+"]", " = None"
	case w.isPydantic:
		annotation, initial = "firn.pydantic.MayBeAbsent["+annotation+"]", " = firn.ABSENT"
	default:
		value := strings.TrimSuffix(annotation, " | None")
		annotation, initial = value+" | "+w.use("firn")+".Absent"+annotation[len(value):], " = firn.ABSENT"
	}
	switch {
	case name == f.name:
	case strings.HasPrefix(annotation, "Annotated[") && f.shape.kind != unionKind && !f.shape.nullable: // it has bounds
		annotation = strings.TrimSuffix(annotation, ")]") + ", alias=" + w.quote(f.name) + ")]"
	case w.isPydantic:
		annotation = w.annotated(annotation, w.use("pydantic")+".Field(alias="+w.quote(f.name)+")")
	default:
		annotation = w.annotated(annotation, w.use("firn")+".StoredAs("+w.quote(f.name)+")")
	}
	fmt.Fprintf(w, "    %s: %s%s\n", name, annotation, initial)
	w.writeDocstring(f.description)
}

// writeParts declares the records of an event's data or a state, except the one that is the whole.
func (w *python) writeParts(name string, t *schematype.Type) shape {
	sh := w.root(name, t)
	for _, r := range w.takePending() {
		if r.name != name {
			w.writeClass(r, "")
		}
	}
	return sh
}

func (w *python) writeState(name string, t *schematype.Type) {
	if sh := w.writeParts(name, t); sh.isRecordNamed(name) {
		w.writeClass(sh.record, "")
	} else {
		w.imports["firn.pydantic"] = w.isPydantic
		fmt.Fprintf(w, "\n\ntype %s = %s\n", name, w.annotation(sh))
	}
}

// writeEvent gives data that is not one object a class with the one field root.
func (w *python) writeEvent(name string, e *event) {
	data := e.data
	options := slices.DeleteFunc(slices.Clone(data.Alternatives()), func(t *schematype.Type) bool { return t.Kind == schematype.Null })
	if len(options) == 1 && isRecord(options[0]) && len(options[0].Fields) == 0 {
		data = options[0] // a class without fields reads null too
	}
	sh := w.writeParts(name, data)
	decorator, annotation, initial := w.eventDecorator(e, sh), w.annotation(sh), ""
	if sh.nullable || sh.kind == unknownKind {
		initial = " = None"
	}
	switch {
	case sh.isRecordNamed(name):
		w.writeClass(sh.record, decorator)
	case w.isPydantic:
		fmt.Fprintf(w, "\n\n%sclass %s(%s.RootModel[%s]):\n    root: %[4]s%s\n", decorator, name, w.use("firn.pydantic"), annotation, initial)
	default:
		fmt.Fprintf(w, "\n\n%s@%s(frozen=True)\nclass %s:\n    root: firn.Root[%s]%s\n", decorator, w.use("dataclass"), name, annotation, initial)
	}
}
