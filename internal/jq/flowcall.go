package jq

import (
	"slices"
	"strings"
	"sync"

	"github.com/itchyny/gojq"
)

// scope is a variable or a function that [flow] knows, and those that were defined before it.
type scope struct {
	outer *scope
	name  string

	value      parts       // of a variable
	body       *gojq.Query // of a function, or of an argument
	parameters []string
	definedIn  *scope // where body is evaluated
}

func (s *scope) withVariables(values map[string]parts) *scope {
	for name, v := range values {
		s = &scope{outer: s, name: name, value: v}
	}
	return s
}

func (s *scope) withFunctions(definitions []*gojq.FuncDef) *scope {
	for _, d := range definitions {
		s = &scope{outer: s, name: d.Name, body: d.Body, parameters: d.Args}
		s.definedIn = s
	}
	return s
}

func (s *scope) find(call *gojq.Func) *scope {
	for s != nil && (s.name != call.Name || len(s.parameters) != len(call.Args)) {
		s = s.outer
	}
	return s
}

// modelsText says how built-in functions move and read their input. The results need not be the
// real ones: tojson means reading all of a value, and "f | empty" only running f.
const modelsText = `
def select(f): if f then . else empty end;
def not: if . then false else true end;
def map(f): [.[] | f];
def map_values(f): .[] |= f;
def values: select(.); def strings: select(.); def arrays: select(.); def objects: select(.);
def iterables: select(.); def scalars: select(.);
def nulls: type; def numbers: type; def booleans: type;
def keys_unsorted: keys;
def in(object): tojson, (object | keys);
def first: .[0]; def last: .[0]; def nth(n): .[n];
def first(f): f; def last(f): f;
def nth(n; f): (n | tojson), f;
def limit(n; f): (n | tojson), f;
def isempty(f): f | empty;
def reverse: .;
def add: .[]; def add(f): f;
def any(g; f): g | f | type; def any(f): any(.[]; f); def any: any(.);
def all(g; f): any(g; f); def all(f): any(f); def all: any;
def IN(source; s): source == s;
def sort_by(f): [.[] | (f | tojson), .];
def unique_by(f): sort_by(f);
def group_by(f): [sort_by(f)];
def min_by(f): sort_by(f)[]; def max_by(f): min_by(f);
def to_entries: [{value: .[]}];
def from_entries: .[] | {(.key, .k, .name, .Name, .K, .Key): (.value, .v, .Value, .V)};
def with_entries(f): to_entries | map(f) | from_entries;
def recurse: ..;
def del(f): (f | empty), .;
def delpaths(paths): (paths | tojson), .;
def error(message): message | tojson;
def range(n): n | tojson; def range(a; b): range(a, b); def range(a; b; c): range(a, b, c);
def pow(a; b): range(a, b); def fmin(a; b): range(a, b); def fmax(a; b): range(a, b);
.`

var models = sync.OnceValue(func() (s *scope) { return s.withModels(modelsText) })

func (s *scope) withModels(text string) *scope {
	q, err := gojq.Parse(text)
	if err != nil {
		panic("jq: the models of the built-in functions do not parse: " + err.Error())
	}
	return s.withFunctions(q.FuncDefs)
}

// detailRead lists the functions without arguments that read less than all of their input.
var detailRead = map[string]detail{"type": itsType, "keys": itsKeys, "length": itsSize}

func (f *flow) call(call *gojq.Func, in parts, s *scope) parts {
	defined := s.find(call)
	switch {
	case defined == nil:
		return f.builtIn(call, in, s)
	case defined.body == nil:
		return defined.value
	case f.mentions != nil && slices.Contains(f.calls, defined) && mentionModels().find(call) != defined:
		return f.mentions.computed() // how deep a recursion goes depends on the data
	case len(f.calls) == flowCallsMax: // it is recursive
		f.work = flowWorkMax + 1
		return nil
	}
	inner := defined.definedIn
	for i, parameter := range defined.parameters {
		name, isVariable := strings.CutPrefix(parameter, "$")
		inner = &scope{outer: inner, name: name, body: call.Args[i], definedIn: s}
		if isVariable {
			inner = &scope{outer: inner, name: parameter, value: f.query(call.Args[i], in, s)}
		}
	}
	f.calls = append(f.calls, defined)
	defer func() { f.calls = f.calls[:len(f.calls)-1] }()
	return f.query(defined.body, in, inner)
}

func (f *flow) builtIn(call *gojq.Func, in parts, s *scope) parts {
	switch name := call.Name; {
	case strings.HasPrefix(name, "$") || name == "empty" || name == "infinite" || name == "nan":
		return nil
	case detailRead[name] != 0:
		f.read(in, detailRead[name])
		return nil
	case f.mentions != nil:
		f.mentionArguments(call, in, s)
		return nil
	case name == "has":
		key, _ := f.key(call.Args[0], in, s)
		f.read(f.at(in, key), itsType)
		return nil
	case name == "pick":
		return f.pick(call.Args[0], in, s)
	case name == "getpath" || name == "setpath":
		if path, ok := f.writtenPath(call.Args[0], in, s); ok && name == "getpath" {
			return f.at(in, path...)
		} else if ok {
			return f.union(in, f.under(f.query(call.Args[1], in, s), path...))
		}
	}
	// Its arguments get the input or parts of it, all of which is read.
	f.readAll(in)
	for _, argument := range call.Args {
		f.readAll(f.query(argument, in, s))
	}
	return nil
}

func (f *flow) pick(paths *gojq.Query, in parts, s *scope) (picked parts) {
	places, _, lost := f.locate(paths, in, s)
	if lost {
		f.readAll(in)
	}
	for _, p := range places {
		picked = f.union(picked, f.under(f.at(in, p.path()...), p.path()...))
	}
	return picked
}

// writtenPath returns the steps of a path such as ["holds", $event.data.id]. It returns false
// if their number is not certain.
func (f *flow) writtenPath(q *gojq.Query, in parts, s *scope) (path []string, ok bool) {
	if q.Term == nil || q.Term.Array == nil || len(q.Term.SuffixList) > 0 || len(q.FuncDefs) > 0 {
		return nil, false
	}
	for rest := q.Term.Array.Query; rest != nil; {
		step := rest
		if rest = nil; step.Op == gojq.OpComma && len(step.FuncDefs) == 0 {
			rest, step = step.Left, step.Right
		}
		if !isOneStep(step) {
			return nil, false
		}
		key, _ := f.key(step, in, s)
		path = append([]string{key}, path...)
	}
	return path, true
}

// isOneStep reports whether a query is a literal, or a variable or field with plain names after it.
func isOneStep(q *gojq.Query) bool {
	t := q.Term
	if t == nil {
		return false
	}
	for _, suffix := range t.SuffixList {
		if _, named := memberName(suffix.Index); !named {
			return false
		}
	}
	_, isField := memberName(t.Index)
	isVariable := t.Func != nil && strings.HasPrefix(t.Func.Name, "$")
	isText := t.Type == gojq.TermTypeString && t.Str.Queries == nil
	return isField || isVariable || isText || t.Type == gojq.TermTypeNumber
}
