package jq

import (
	"maps"

	"github.com/itchyny/gojq"
)

// flow runs an expression without data. Instead of a value, each step gets the parts of the state
// that the value may contain. Selecting, copying and building only move them. Anything else reads
// them, and its result then contains none, because it cannot tell more than was read.
//
// It answers two questions. [FieldsRead] must miss no part that may be read. [Program.Mentions] follows
// variables and strings too, and takes only the fields of which it is sure.
type flow struct {
	reads    Reads
	mentions *mentions // nil unless they are asked for
	work     int       // see exhausted
	calls    []*scope  // that have not returned

	probes int          // how many there have been; see locate
	lost   map[int]bool // the probes that a function without a model has got
}

// part says that what a value has in one place may be what the state has in another.
type part struct {
	in, from spot
	root     string // "": from is in the input; else a variable, textRoot or computedRoot
	probe    int    // 0: from is in the state; else in the input of an assignment
}

// parts stand for a value. They are not changed once they are returned.
type parts map[part]bool

// The limits of the analysis. Beyond them, the whole state counts as read.
const (
	flowWorkMax  = 1_000_000
	flowCallsMax = 200
)

func (f *flow) exhausted() bool { return f.work > flowWorkMax }

func (f *flow) union(values ...parts) parts {
	all := parts{}
	for _, v := range values {
		f.work += len(v)
		maps.Copy(all, v)
	}
	return all
}

func (f *flow) read(v parts, d detail) {
	f.work += len(v)
	for p := range v {
		if p.probe == 0 && (p.in.depth == 0 || d == itsAll) {
			f.reads[p.from] = max(f.reads[p.from], d)
		}
	}
}

// readAll is for a value whose parts cannot be followed further.
func (f *flow) readAll(v parts) {
	f.read(v, itsAll)
	for p := range v {
		f.lost[p.probe] = true
	}
}

// at selects from a value.
func (f *flow) at(v parts, path ...string) parts {
	for _, key := range path {
		f.work += len(v)
		selected := parts{}
		for p := range v {
			fits := true
			if p.in.depth == 0 {
				p.from, fits = spotOf(p.from.path(), []string{key})
			} else if first := p.in.steps[0]; first == key || first == anyKey || key == anyKey {
				p.in, _ = spotOf(p.in.path()[1:])
			} else {
				continue
			}
			f.keep(selected, p, fits)
		}
		v = selected
	}
	return v
}

// under returns a value that has another at a path.
func (f *flow) under(v parts, path ...string) parts {
	f.work += len(v)
	built := parts{}
	for p := range v {
		var fits bool
		p.in, fits = spotOf(path, p.in.path())
		f.keep(built, p, fits)
	}
	return built
}

func (f *flow) keep(v parts, p part, fits bool) {
	if fits {
		v[p] = true
	} else {
		f.readAll(parts{p: true})
	}
}

// items selects as .[] does. How many there are tells the keys.
func (f *flow) items(v parts) parts {
	f.read(v, itsKeys)
	return f.at(v, anyKey)
}

func (f *flow) query(q *gojq.Query, in parts, s *scope) parts {
	if f.work++; q == nil || f.exhausted() {
		return nil
	}
	s = s.withFunctions(q.FuncDefs)
	switch {
	case q.Term != nil:
		return f.term(q.Term, in, s)
	case len(q.Patterns) > 0:
		return f.query(q.Right, in, f.bind(q.Patterns, f.query(q.Left, in, s), s))
	case q.Op == gojq.OpPipe:
		return f.guarded(selectCondition(q.Left), true, q.Right, f.query(q.Left, in, s), s)
	case q.Op == gojq.OpModify:
		return f.update(q.Left, in, s, func(old parts) parts {
			f.mentions.read(old)
			return f.query(q.Right, old, s)
		})
	case q.Op == gojq.OpAssign:
		return f.update(q.Left, in, s, func(parts) parts { return f.query(q.Right, in, s) })
	case q.Op == gojq.OpAnd || q.Op == gojq.OpOr:
		return f.operate(q.Op, f.query(q.Left, in, s), f.guarded(q.Left, q.Op == gojq.OpAnd, q.Right, in, s), false)
	}
	if op, ok := updateOperators[q.Op]; ok {
		return f.update(q.Left, in, s, func(old parts) parts {
			f.mentions.read(old)
			return f.operate(op, old, f.query(q.Right, in, s), false)
		})
	}
	return f.operate(q.Op, f.query(q.Left, in, s), f.query(q.Right, in, s), isBare(q.Left, gojq.TermTypeNull) || isBare(q.Right, gojq.TermTypeNull))
}

var updateOperators = map[gojq.Operator]gojq.Operator{
	gojq.OpUpdateAdd: gojq.OpAdd, gojq.OpUpdateSub: gojq.OpSub, gojq.OpUpdateMul: gojq.OpMul,
	gojq.OpUpdateDiv: gojq.OpDiv, gojq.OpUpdateMod: gojq.OpMod, gojq.OpUpdateAlt: gojq.OpAlt,
}

func (f *flow) operate(op gojq.Operator, left, right parts, withNull bool) parts {
	both := f.union(left, right)
	switch {
	case op == gojq.OpAlt:
		f.read(left, itsType)
		f.mentions.alternatives(left, right)
		return both
	case f.mentions != nil && (op == gojq.OpAdd || op == gojq.OpMul): // a sum has fields and texts that neither operand has
		return f.mentions.computed()
	case op == gojq.OpComma || op == gojq.OpAdd || op == gojq.OpMul: // they join and merge
		return both
	case op == gojq.OpAnd || op == gojq.OpOr || withNull:
		f.read(both, itsType)
		f.mentions.optional(both)
	default:
		f.read(both, itsAll)
	}
	if op == gojq.OpEq || op == gojq.OpNe {
		f.mentions.compare(left, right)
	}
	return nil
}

// locate returns the places of the input that target selects, and the value that is there. It finds
// them by a probe, which is an input whose parts say where they are from. If lost, there may be others.
func (f *flow) locate(target *gojq.Query, in parts, s *scope) (places []spot, selected parts, lost bool) {
	f.probes++
	probe, selected := f.probes, parts{}
	for p := range f.query(target, f.union(in, parts{{probe: probe}: true}), s) {
		if p.probe == probe {
			places = append(places, p.from)
		} else {
			selected[p] = true
		}
	}
	return places, selected, f.lost[probe]
}

// update assigns to the places that target selects. The result keeps the old parts too.
func (f *flow) update(target *gojq.Query, in parts, s *scope, value func(old parts) parts) parts {
	places, old, lost := f.locate(target, in, s)
	assigned, results := f.union(value(old), f.mentions.computed()), []parts{in}
	if lost || places == nil {
		results = append(results, f.mentions.computed())
	}
	if lost {
		f.readAll(assigned)
	}
	for _, p := range places {
		results = append(results, f.under(assigned, p.path()...))
	}
	return f.union(results...)
}

// loop runs a reduce or a foreach until its state gets no further parts, and returns that state.
func (f *flow) loop(start parts, update *gojq.Query, s *scope) parts {
	for {
		next := f.union(start, f.query(update, start, s))
		if len(next) == len(start) {
			return next
		}
		start = next
	}
}
