package upcaster

import (
	"slices"
	"strings"

	"github.com/firndb/firn/internal/jq"
)

// Step describes a step, for checks that do not run it. A path has the names in a JSON Pointer.
type Step struct {
	Type, NewType string // they are the same unless the step renames the type
	From, To      uint32

	Reads    [][]string  // by rename, move, drop and convert, unless the step has filled them
	Removes  [][]string  // by rename, move and drop
	Targets  [][]string  // where each of Removes goes; none for drop
	Converts [][]string  // also those that the step has filled
	Writes   [][]string  // by rename, move and default, unless drop names them
	Program  *jq.Program // it runs last; nil without jq
}

// DescribeSteps returns the steps in the order of the definition.
func (d *Definition) DescribeSteps() (all []Step) {
	for _, s := range d.steps {
		all = append(all, s.describe())
	}
	return all
}

// DescribeSteps returns the steps that an event of a type and schema version passes, in their order.
func (r *Rules) DescribeSteps(typ string, schema uint32) (all []Step) {
	for l := r.chains[typ].at(version(schema)); l != nil; l = l.target.at(l.to) {
		all = append(all, l.describe())
	}
	return all
}

// Versions returns the schema versions of a type that steps read or produce, by type.
func (r *Rules) Versions() map[string][]uint32 {
	versions := map[string][]uint32{}
	for _, c := range r.chains {
		for _, l := range c.steps {
			versions[l.typ] = append(versions[l.typ], l.from)
			versions[l.becomes()] = append(versions[l.becomes()], l.to)
		}
	}
	for typ, all := range versions {
		versions[typ] = slices.Compact(slices.Sorted(slices.Values(all)))
	}
	return versions
}

func (s *step) describe() Step {
	d := Step{Type: s.typ, NewType: s.becomes(), From: s.from, To: s.to}
	for i, o := range s.operations {
		names, target := path(o.path.String()).names(), o.to
		if s.readsInput(i) {
			d.Reads = append(d.Reads, names)
		}
		switch o.kind {
		case renameOp, moveOp, dropOp:
			d.Removes, d.Targets = append(d.Removes, names), append(d.Targets, path(target.String()).names())
		case convertOp:
			d.Converts = append(d.Converts, names)
		case defaultOp:
			target = o.path
		case jqOp:
			d.Program = o.program
		}
		drops := func(other operation) bool {
			return other.kind == dropOp && (other.path.Contains(target) || target.Contains(other.path))
		}
		if !target.IsRoot() && !slices.ContainsFunc(s.operations[i:], drops) {
			d.Writes = append(d.Writes, path(target.String()).names())
		}
	}
	return d
}

// Reads returns the schema version that the rule is for, or 0 for all, and the names in its path.
// A rule that takes its value from the stream's name has none.
func (t *TagRule) Reads() (version uint32, names []string) {
	return t.version, path(t.path.String()).names()
}

// Reads returns the schema version that the rule is for, or 0 for all, and the names in each of its
// paths into the data. The name * matches any other.
func (p *PersonalRule) Reads() (version uint32, paths [][]string) {
	for _, f := range p.data {
		paths = append(paths, path(f.text).names())
	}
	if p.item != "" {
		paths = append(paths, path(p.item).names())
	}
	return p.version, paths
}

var unescapeToken = strings.NewReplacer("~1", "/", "~0", "~")

// names returns the tokens without their escapes.
func (p path) names() []string {
	names := p.tokens()
	for i := range names {
		names[i] = unescapeToken.Replace(names[i])
	}
	return names
}
