package snapshot

import (
	"context"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// Constraint is a named jq condition that must hold after each new event of a stream.
type Constraint struct {
	Name       string
	Expression string
}

type constraint struct {
	Constraint
	program *jq.Program
}

// Permanent reports whether nothing may delete, truncate or expire the events of the fold's category.
func (d *Declared) Permanent() bool { return d.permanent }

// Constrained reports whether the fold has constraints.
func (d *Declared) Constrained() bool { return len(d.constraints) > 0 }

// Constraints returns the fold's constraints, in the order in which they are checked.
func (d *Declared) Constraints() (all []Constraint) {
	for _, c := range d.constraints {
		all = append(all, c.Constraint)
	}
	return all
}

func (d *Declared) parsePermanent(r *strictyaml.Reader, n *strictyaml.Node) {
	value, ok := r.JSON(n, 1)
	if d.permanent = string(value) == "true"; ok && !d.permanent && string(value) != "false" {
		r.Fault(n, "permanent is %s; write true or false", strictyaml.Clip(string(value)))
	}
}

func (d *Declared) parseConstraints(r *strictyaml.Reader, n *strictyaml.Node) {
	for _, e := range r.Entries(n, "constraints") {
		text, ok := r.Text(e.Value, "the constraint "+strictyaml.Clip(e.Key))
		if !ok {
			continue
		}
		c := constraint{Constraint: Constraint{e.Key, strings.TrimSpace(text)}}
		var err error
		if c.program, err = jq.Compile(c.Expression, "$event", "$before"); err != nil {
			r.Fault(e.Value, "the constraint %s: %v", strictyaml.Clip(e.Key), err)
		}
		d.constraints = append(d.constraints, c)
	}
}

// addProtections adds the parts of a definition on which no state depends.
func (d *Declared) addProtections(o *jsonline.Object) {
	if d.permanent {
		o.Bool("permanent", true)
	}
	if d.Constrained() {
		var all jsonline.Object
		for _, c := range d.constraints {
			all.String(c.Name, c.Expression)
		}
		o.JSON("constraints", all.Bytes())
	}
}

// Refusal is the error of [Declared.Check] for a new event that must not be stored.
type Refusal struct {
	Constraint string // "": the fold's rule has failed on the event
	Cause      error  // nil if the constraint gave false. Its text may quote values of the state
}

func (r *Refusal) Error() string {
	switch {
	case r.Constraint == "":
		return r.Cause.Error()
	case r.Cause == nil:
		return fmt.Sprintf("the constraint %s does not hold", r.Constraint)
	}
	return fmt.Sprintf("the constraint %s cannot be evaluated: %v", r.Constraint, r.Cause)
}

// Check applies a new event to a state, and returns the next state if all constraints hold for it.
// A nil state is the initial one. The event must be upcast. The next state has the same bytes as
// [Compute] gives, and state is not changed.
//
// The error is a [*Refusal], unless the event is not at fault: ctx has ended, the machine was too
// slow (ErrUnavailable), or the state cannot be read (ErrDamaged).
func (d *Declared) Check(ctx context.Context, state []byte, e *firn.Event) ([]byte, error) {
	if state == nil {
		state = d.initial
	}
	s, err := d.Start(state)
	if err != nil {
		return nil, err
	}
	if err := s.Apply(ctx, e); ctx.Err() != nil {
		return nil, ctx.Err()
	} else if err != nil {
		return nil, &Refusal{Cause: err}
	}
	next, err := s.JSON()
	if err != nil {
		return nil, &Refusal{Cause: err}
	}
	before, _ := jq.Decode(state)
	after, _ := jq.Decode(next)
	for _, c := range d.constraints {
		event, err := EventFor(c.program, e)
		if err != nil {
			return nil, &Refusal{Constraint: c.Name, Cause: err}
		}
		if holds, err := c.program.Run(ctx, after, event, before); ctx.Err() != nil {
			return nil, ctx.Err()
		} else if holds != true {
			return nil, &Refusal{Constraint: c.Name, Cause: err}
		}
	}
	return next, nil
}
