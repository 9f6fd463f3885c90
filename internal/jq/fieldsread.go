package jq

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/itchyny/gojq"
)

// Reads are the parts of a state on which a fold's decisions may depend. A part is read if a
// condition can see it, if a rule computes with it, or if a rule copies it to a part that is read.
// A part that rules only assign, add to, keep or delete is not. Where the analysis cannot tell, it
// counts a part as read. It does not look at numbers and booleans, which its caller must protect anyway.
type Reads map[spot]detail

// detail is how much of a value is read. Each includes those before it.
type detail uint8

const (
	itsType detail = iota + 1 // and whether it exists
	itsKeys                   // of an object or an array
	itsSize                   // which for a string depends on its text
	itsAll
)

// spotDepthMax bounds the analysis. Whatever is deeper counts as read with all of its parent.
const spotDepthMax = 8

// anyKey is a step to any field or item. No name has this byte, which is not UTF-8.
const anyKey = "\xff"

// spot is a path into a value.
type spot struct {
	steps [spotDepthMax]string
	depth int
}

func (p spot) path() []string { return p.steps[:p.depth] }

// spotOf returns false, and the deepest parent, if a path is too long.
func spotOf(paths ...[]string) (p spot, fits bool) {
	path := slices.Concat(paths...)
	p.depth = copy(p.steps[:], path)
	return p, p.depth == len(path)
}

// FieldsRead returns what the rules of a fold, and the conditions on its state, read of that state. It
// is their input, and the variable $before.
// All of the results of values counts as read.
func FieldsRead(rules, conditions []*Program, values ...*Program) Reads {
	f := &flow{reads: Reads{}, lost: map[int]bool{}}
	state := parts{{}: true}
	run := func(p *Program) parts {
		q, _ := gojq.Parse(p.text) // it was compiled; p.query is rewritten
		return f.query(q, state, &scope{outer: models(), name: "$before", value: state})
	}
	for _, c := range conditions {
		f.read(run(c), itsType)
	}
	for _, v := range values {
		f.read(run(v), itsAll)
	}
	next := parts{}
	for _, rule := range rules {
		maps.Copy(next, run(rule))
	}
	// What is read of the next state is also read where a rule has taken it from.
	for done := (Reads{}); !maps.Equal(done, f.reads) && !f.exhausted(); {
		done = maps.Clone(f.reads)
		for p, d := range done {
			f.read(f.at(next, p.path()...), d)
		}
	}
	if f.exhausted() {
		return Reads{{}: itsAll}
	}
	return f.reads
}

// Names returns the last name in the path of each part, in order.
func (r Reads) Names() (names []string) {
	for p := range r {
		if path := slices.DeleteFunc(p.path(), func(step string) bool { return step == anyKey }); len(path) > 0 {
			names = append(names, path[len(path)-1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Within reports whether anything in a field of the state may be read.
func (r Reads) Within(field string) bool {
	for p := range r {
		if path := p.path(); len(path) == 0 || path[0] == field || path[0] == anyKey {
			return true
		}
	}
	return false
}

// Of describes what is read of a decoded state. Two states that have the same numbers and booleans,
// and the same description, lead to the same decisions.
func (r Reads) Of(state any) map[string]string {
	seen := map[string]string{}
	for p, d := range r {
		eachAt(state, p.path(), "", func(path string, value any) {
			seen[fmt.Sprint(d, path)] = d.describe(value)
		})
	}
	return seen
}

func eachAt(value any, steps []string, path string, visit func(path string, value any)) {
	if len(steps) == 0 {
		visit(path, value)
		return
	}
	switch value := value.(type) {
	case string:
		if len(steps) == 1 && steps[0] == anyKey { // .[0] selects a character
			visit(path+"/", value)
		}
	case []any:
		for i := 0; i < len(value) && steps[0] == anyKey; i++ {
			eachAt(value[i], steps[1:], path+"/"+strconv.Itoa(i), visit)
		}
	case map[string]any:
		for name, field := range value {
			if steps[0] == anyKey || steps[0] == name {
				eachAt(field, steps[1:], path+"/"+strconv.Quote(name), visit)
			}
		}
	}
}

func (d detail) describe(value any) string {
	if d == itsAll {
		return string(Encode(value))
	}
	switch value := value.(type) {
	case string:
		if d < itsSize {
			return "string"
		}
	case []any:
		if d < itsKeys {
			return "array"
		}
		return fmt.Sprint("array of ", len(value))
	case map[string]any:
		if d < itsKeys {
			return "object"
		}
		return fmt.Sprintf("object with %q", slices.Sorted(maps.Keys(value)))
	}
	return string(Encode(value))
}
