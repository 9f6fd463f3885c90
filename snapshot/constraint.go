package snapshot

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// The limits of a fold's constraints.
const (
	ConstraintsMax         = 32
	ConstraintNameBytesMax = 64
)

// constraintName allows only what can stand unquoted in a message and in the label of a metric.
var constraintName = regexp.MustCompile(fmt.Sprintf(`^[A-Za-z0-9._-]{1,%d}$`, ConstraintNameBytesMax))

// Constraint is a named jq condition that must hold after each new event of a stream.
type Constraint struct {
	Name       string
	Expression string
}

type constraint struct {
	Constraint
	types   []string    // sorted; nil: all
	program *jq.Program // strict, except under unique

	collected *jq.Program // only under unique: it gives an array of program's results
}

// appliesTo counts the earlier names of a renamed event, as a rule does.
func (c *constraint) appliesTo(e *firn.Event) bool {
	for typ := range e.Types() {
		if slices.Contains(c.types, typ) {
			return true
		}
	}
	return c.types == nil
}

// Permanent reports whether nothing may delete, truncate or expire the events of the fold's category.
func (d *Declared) Permanent() bool { return d.permanent }

// Constrained reports whether the fold has constraints, conserved quantities or unique values.
func (d *Declared) Constrained() bool { return len(d.constraints)+len(d.conserved)+len(d.unique) > 0 }

// Constraints returns those under the key constraints, in the order in which they are checked.
func (d *Declared) Constraints() []Constraint { return textsOf(d.constraints) }

// ConstraintTypes returns the types to which a constraint is limited, sorted; nil if it applies to all.
func (d *Declared) ConstraintTypes(name string) []string {
	for _, c := range d.constraints {
		if c.Name == name {
			return slices.Clone(c.types)
		}
	}
	return nil
}

func (d *Declared) parsePermanent(r *strictyaml.Reader, n *strictyaml.Node) {
	value, ok := r.JSON(n, 1)
	if d.permanent = string(value) == "true"; ok && !d.permanent && string(value) != "false" {
		r.Fault(n, "permanent is %s; write true or false", strictyaml.Clip(string(value)))
	}
}

func (d *Declared) parseConstraints(r *strictyaml.Reader, n *strictyaml.Node) {
	entries := r.Entries(n, "constraints")
	switch {
	case len(entries) > ConstraintsMax:
		r.Fault(n, "there are %d constraints; at most %d are allowed", len(entries), ConstraintsMax)
		return
	case len(entries) == 0 && n.Kind == yaml.MappingNode:
		r.Fault(n, `constraints is empty; add one, as in "no-overdraft: .balance >= 0", or leave the key out`)
	}
	for _, e := range entries {
		checkConstraintName(r, e)
		what, check := "the constraint "+strictyaml.Clip(e.Key), e.Value
		var types []string
		if check.Kind == yaml.MappingNode {
			if check, types = parseLimited(r, e.Value, what); check == nil {
				continue
			}
		}
		text, ok := r.Text(check, what)
		if !ok {
			continue
		}
		c := constraint{Constraint: Constraint{e.Key, strings.TrimSpace(text)}, types: types}
		program, err := jq.Compile(c.Expression, "$event", "$before")
		if err == nil {
			c.program, err = program.Strict()
		}
		if err == nil {
			err = checkKnownBeforeStoring(program)
		}
		if err != nil {
			r.Fault(check, "%s: %v", what, err)
			continue
		}
		d.constraints = append(d.constraints, c)
	}
}

func checkConstraintName(r *strictyaml.Reader, e strictyaml.Entry) {
	if !constraintName.MatchString(e.Key) {
		r.Fault(e.At, "%q is not a valid name for a constraint; use 1 to %d letters, digits, '.', '_' and '-'", strictyaml.Clip(e.Key), ConstraintNameBytesMax)
	}
}

// parseLimited reads a constraint that is written as {types: […], check: …}. check is nil after a fault.
func parseLimited(r *strictyaml.Reader, n *strictyaml.Node, what string) (check *strictyaml.Node, types []string) {
	faults := r.Count()
	for _, e := range r.Entries(n, what) {
		switch e.Key {
		case "check":
			check = e.Value
		case "types":
			types = parseTypes(r, e.Value, what)
		default:
			r.Fault(e.At, "%s has the unknown key %q; a constraint has types and check", what, strictyaml.Clip(e.Key))
		}
	}
	if r.Count() == faults && (check == nil || types == nil) {
		r.Fault(n, "%s needs both types and check; for all types, give only its condition, as a string", what)
	}
	if r.Count() > faults {
		return nil, nil
	}
	return check, types
}

// parseTypes reads one type, or a list.
func parseTypes(r *strictyaml.Reader, n *strictyaml.Node, what string) (types []string) {
	items := []*strictyaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		items = r.Items(n, "types")
	}
	if len(items) == 0 || len(items) > RulesMax {
		r.Fault(n, "%s has %d types; list 1 to %d", what, len(items), RulesMax)
		return nil
	}
	for _, item := range items {
		typ, ok := r.Text(item, "a type of "+what)
		switch {
		case !ok:
		case typ == otherTypes:
			r.Fault(item, `%s has the type "*", which is no wildcard here; for all types, give only its condition, as a string`, what)
		case typ == "" || len(typ) > firn.TypeBytesMax:
			r.Fault(item, "the event type is %d bytes; it must be 1 to %d", len(typ), firn.TypeBytesMax)
		}
		types = append(types, typ)
	}
	slices.Sort(types)
	return slices.Compact(types)
}

// CheckUnderConstraints returns an error unless a rule or an upcaster's step sees an event the same
// when its constraints are checked, and ever after.
func CheckUnderConstraints(p *jq.Program) error {
	if err := checkKnownBeforeStoring(p); err != nil {
		return err
	}
	if event := p.Named("$event"); event != nil && event.Member("tags") != nil {
		return errors.New("it reads $event.tags, but a new tag rule changes the tags of stored events, and no constraint would check that; use $event.data")
	}
	return nil
}

// checkKnownBeforeStoring returns an error if a program can see a field of $event that a new event
// does not have yet when its constraints are checked.
func checkKnownBeforeStoring(p *jq.Program) error {
	switch event := p.Named("$event"); {
	case event == nil:
	case event.Whole:
		return errors.New("it uses all of $event, but constraints are checked before an event has its time and position; name the fields, as in $event.data")
	case event.Member("time") != nil:
		return errors.New("it reads $event.time, but constraints are checked before an event has its time; use $event.occurred, or keep times in another fold")
	case event.Member("position") != nil:
		return errors.New("it reads $event.position, but constraints are checked before an event has its position; use $event.revision or $event.id")
	}
	return nil
}

// prepareCheck gives the rules of a fold with constraints what [Declared.Check] needs. on is the
// node from which they were parsed.
func (d *Declared) prepareCheck(r *strictyaml.Reader, on *strictyaml.Node) {
	d.rest.event = d.reachWith(nil)
	for _, e := range r.Entries(on, "on") {
		rule := d.rules[e.Key]
		if e.Key == otherTypes {
			rule = d.rest
		}
		rule.event = d.reachWith(rule.program)
		if err := rule.makeStrict(d.numbers); err != nil {
			r.Fault(e.Value, "the rule for %s: %v", strictyaml.Clip(e.Key), err)
		}
		if e.Key == otherTypes {
			d.rest = rule
		} else {
			d.rules[e.Key] = rule
		}
	}
}

// makeStrict accepts binary numbers, because a text that states none gets its numbers only from a
// store. See [Declared.CheckNumbers].
func (r *rule) makeStrict(numbers firn.Numbers) (err error) {
	if r.program == nil {
		return nil
	}
	if err := CheckUnderConstraints(r.program); err != nil {
		return err
	}
	if numbers == firn.DecimalNumbers {
		r.strict, err = r.program.Strict()
	}
	return err
}

// reachWith returns what the constraints and a rule, which may be nil, see of $event; nil if nothing.
func (d *Declared) reachWith(rule *jq.Program) *jq.Reach {
	var all jq.Reach
	if rule != nil {
		all.Include(rule.Reach("$event"))
	}
	for _, c := range d.constraints {
		all.Include(c.program.Reach("$event"))
	}
	if len(all.Members) == 0 && !all.Whole {
		return nil
	}
	return &all
}

// CheckNumbers returns an ErrInvalid if the fold has constraints, and jq rules with binary numbers.
func (d *Declared) CheckNumbers() error {
	if d.Constrained() && d.jq && d.numbers != firn.DecimalNumbers {
		return firn.Errorf(firn.ErrInvalid, `the fold %s has constraints and binary numbers, with which 0.1 + 0.2 is not 0.3; write "numbers: decimal" in it`, d.name)
	}
	return nil
}

// CheckBeside returns an ErrInvalid if another fold has constraints for the same category too.
func (d *Declared) CheckBeside(other *Declared) error {
	if d.name != other.name && d.category == other.category && d.Constrained() && other.Constrained() {
		return firn.Errorf(firn.ErrInvalid, "the folds %s and %s both have constraints for the category %s, and only one may; move all constraints, and conserved and unique, into one of them", d.name, other.name, d.category)
	}
	return nil
}

// Default returns which of a category's folds computes a state if the caller names none: the only
// one, the one with constraints, or [Merge] if there is none. Otherwise it returns nil.
func Default(folds []*Declared) *Declared {
	switch i := slices.IndexFunc(folds, (*Declared).Constrained); {
	case i >= 0:
		return folds[i]
	case len(folds) == 0:
		return Merge
	case len(folds) == 1:
		return folds[0]
	}
	return nil
}

// addProtections adds the parts of a definition on which no state depends.
func (d *Declared) addProtections(o *jsonline.Object) {
	if d.permanent {
		o.Bool("permanent", true)
	}
	if len(d.constraints) > 0 {
		var all jsonline.Object
		for _, c := range d.constraints {
			if c.types == nil {
				all.String(c.Name, c.Expression)
				continue
			}
			var limited jsonline.Object
			limited.Strings("types", c.types)
			limited.String("check", c.Expression)
			all.JSON(c.Name, limited.Bytes())
		}
		o.JSON("constraints", all.Bytes())
	}
	addInvariants(o, firn.ConservedConstraint, d.conserved)
	addInvariants(o, firn.UniqueConstraint, d.unique)
}
