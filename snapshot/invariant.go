package snapshot

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// The keys conserved and unique are written alike: each maps names to expressions on the state.

var invariantExamples = map[firn.ConstraintType]string{firn.ConservedConstraint: "money: .balance", firn.UniqueConstraint: "email: .email"}

// SpansStreams reports whether the fold has conserved or unique.
func (d *Declared) SpansStreams() bool { return len(d.conserved)+len(d.unique) > 0 }

// HasOnlyUnique reports whether all of the fold's constraints are unique ones, which an erasure may override.
func (d *Declared) HasOnlyUnique() bool {
	return len(d.unique) > 0 && len(d.constraints)+len(d.conserved) == 0
}

func (d *Declared) parseInvariants(r *strictyaml.Reader, n *strictyaml.Node, key firn.ConstraintType) (all []constraint) {
	entries := r.Entries(n, string(key))
	switch {
	case len(entries) > ConstraintsMax:
		r.Fault(n, "%s has %d names; at most %d are allowed", key, len(entries), ConstraintsMax)
		return nil
	case len(entries) == 0 && n.Kind == yaml.MappingNode:
		r.Fault(n, "%s is empty; add a name and an expression, as in %q, or leave the key out", key, invariantExamples[key])
	}
	for _, e := range entries {
		checkConstraintName(r, e)
		what := key.Describe(strictyaml.Clip(e.Key))
		if e.Value.Kind != yaml.ScalarNode {
			r.Fault(e.Value, "%s must be one jq expression; put it in quotes if it begins with [ or {", what)
			continue
		}
		text, ok := r.Text(e.Value, what)
		if !ok {
			continue
		}
		c := constraint{Constraint: Constraint{e.Key, strings.TrimSpace(text)}}
		if err := c.compileInvariant(key, d.lenient); err != nil {
			r.Fault(e.Value, "%s: %v", what, err)
			continue
		}
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b constraint) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

// compileInvariant does not make a unique constraint strict, because a missing field claims nothing.
func (c *constraint) compileInvariant(key firn.ConstraintType, lenient bool) (err error) {
	if c.program, err = jq.Compile(c.Expression); err != nil {
		return err
	}
	if key == firn.ConservedConstraint {
		c.program, err = c.program.Strict()
		return err
	}
	if c.collected, err = jq.Compile("[" + c.Expression + "\n]"); err != nil { // it may end in a comment
		return err
	}
	c.program, c.collected = c.program.ForDefinition(lenient), c.collected.ForDefinition(lenient)
	return nil
}

// checkNamesDiffer lets a name identify a constraint in metrics and tests.
func (d *Declared) checkNamesDiffer(r *strictyaml.Reader, root *strictyaml.Node) {
	seen := map[string]bool{}
	for _, c := range slices.Concat(d.constraints, d.conserved, d.unique) {
		if seen[c.Name] {
			r.Fault(root, "the name %s occurs twice among constraints, conserved and unique; rename one", c.Name)
		}
		seen[c.Name] = true
	}
}

func addInvariants(o *jsonline.Object, key firn.ConstraintType, all []constraint) {
	if len(all) == 0 {
		return
	}
	var byName jsonline.Object
	for _, c := range all {
		byName.String(c.Name, c.Expression)
	}
	o.JSON(string(key), byName.Bytes())
}

func textsOf(constraints []constraint) (all []Constraint) {
	for _, c := range constraints {
		all = append(all, c.Constraint)
	}
	return all
}
