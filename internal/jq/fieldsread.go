package jq

import (
	"reflect"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// FieldsRead returns the names of the fields whose values an expression may read, at any depth: limit
// for .owner.limit, and holds for .holds[]. It leaves out the fields of one variable, and those that
// are only assigned, added to or deleted. Any constant string counts, as in has("limit"). A field that
// is reached without its name, as by .[], is missed.
func (p *Program) FieldsRead(exceptOf string) []string {
	q, _ := gojq.Parse(p.text) // it was compiled; p.query is rewritten
	f := fieldFinder{except: exceptOf, written: map[*gojq.Term]bool{}}
	f.walk(reflect.ValueOf(q))
	slices.Sort(f.names)
	return slices.DeleteFunc(slices.Compact(f.names), func(name string) bool { return name == "" })
}

type fieldFinder struct {
	except  string
	written map[*gojq.Term]bool
	names   []string
}

// walk uses reflection, because gojq has no visitor, and a forgotten kind of node would hide a read.
func (f *fieldFinder) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			f.visit(v.Interface())
			f.walk(v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			f.walk(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			f.walk(v.Field(i))
		}
	}
}

func (f *fieldFinder) visit(node any) {
	switch n := node.(type) {
	case *gojq.Query:
		if n.Op == gojq.OpAssign || n.Op == gojq.OpUpdateAdd {
			f.written[n.Left.Term] = true
		}
	case *gojq.Func:
		if n.Name == "del" && len(n.Args) == 1 {
			f.written[n.Args[0].Term] = true
		}
	case *gojq.Term:
		if isExcepted := n.Func != nil && n.Func.Name == f.except; !isExcepted && !f.written[n] {
			f.names = append(f.names, lastFieldName(n))
		}
	case *gojq.String:
		f.names = append(f.names, n.Str)
	case *gojq.ObjectKeyVal:
		if n.Val == nil { // {name}
			f.names = append(f.names, n.Key)
		}
	case *gojq.PatternObject: // . as {name: $x, $other}
		f.names = append(f.names, strings.TrimPrefix(n.Key, "$"))
	}
}

func lastFieldName(t *gojq.Term) string {
	for _, s := range slices.Backward(t.SuffixList) {
		if name, ok := memberName(s.Index); ok {
			return name
		}
	}
	name, _ := memberName(t.Index)
	return name
}
