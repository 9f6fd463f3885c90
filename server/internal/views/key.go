package views

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

const keyBytesMax = 1024

func (d *Definition) parseKey(r *strictyaml.Reader, n *strictyaml.Node) {
	if d.key = d.compile(r, n, "key", d.variables()); d.key == nil {
		return
	}
	example := "$event.data.customer"
	if d.hasEach {
		example = "$item.article"
	}
	if d.tenants == nil && !slices.ContainsFunc(d.variables(), d.key.Uses) {
		r.Fault(n, "the key %q does not use the event; write it like %s", strictyaml.Clip(n.Value), example)
	}
}

// compile returns nil after a fault.
func (d *Definition) compile(r *strictyaml.Reader, n *strictyaml.Node, field string, variables []string) *jq.Program {
	text, ok := r.Text(n, field)
	if !ok {
		return nil
	}
	program, err := jq.CompileWith(d.Numbers, strings.TrimSpace(text), variables...)
	if err != nil {
		r.Fault(n, "%s: %v", field, err)
		return nil
	}
	if d.checksJoins {
		return program.ForColumns(jq.Columns{}, d.Inherited)
	}
	return program
}

// routingPrograms returns the programs that decide into which rows an event goes.
func (d *Definition) routingPrograms() (all []*jq.Program) {
	if d.key != nil {
		all = append(all, d.key)
	}
	if d.each != nil {
		all = append(all, d.each)
	}
	if d.memory != nil {
		all = append(all, d.memory.Programs()...)
	}
	return all
}

// routing returns all that decides this, for the id of a build.
func (d *Definition) routing() string {
	if d.key == nil {
		return ""
	}
	text := jq.Version + d.key.Variant() + " " + d.key.String()
	if d.each != nil {
		text += "\x00each " + d.each.String()
	}
	if d.memory != nil {
		text += "\x00remember " + string(d.memory.JSON())
	}
	if d.tenants != nil {
		text += "\x00tenant " + d.tenants.end
	}
	return text
}

// route says into which rows an event goes.
type route struct {
	targets []target // each has another key
	keyless bool     // a key is null, although the event has a rule
	failure error    // computing the keys has failed, so there are no targets
}

// target is an event on its way into one row.
type target struct {
	*entry
	key     string
	ordinal int    // among the targets of the event
	items   []byte // those of each that have the key, as a JSON array; nil without each

	forRule *ruleEvent // may be nil until a rule needs it
}

// routesOf upcasts events and returns their routes. It records the events that fail or have no key.
func (b *build) routesOf(ctx context.Context, entries []*entry) ([]route, error) {
	if b.memory != nil {
		if err := b.remember(ctx, entries); err != nil {
			return nil, err
		}
	}
	routes, targets := make([]route, len(entries)), make([]target, len(entries))
	err := b.inParallel(len(entries), func(i int) (err error) {
		if b.memory == nil { // else remember has done it
			err = b.upcast(ctx, entries[i])
		}
		if err == nil {
			routes[i], err = b.routeOf(ctx, entries[i], targets[i:i:i+1])
		}
		return err
	})
	for i := 0; i < len(entries) && err == nil && b.key != nil; i++ {
		if e := &entries[i].Event; routes[i].failure != nil {
			err = b.recordFailure(nil, e, routes[i].failure)
		} else if routes[i].keyless {
			err = b.recordKeyless(e)
		}
	}
	return routes, err
}

func (p *plan) upcast(ctx context.Context, e *entry) error {
	if p.upcasters == "" || !p.checksJoins {
		return p.shapes.Upcast(ctx, &e.Event)
	}
	joined := jq.NewJoined(e.Data)
	err := p.shapes.Upcast(joined.In(ctx), &e.Event)
	if !joined.Empty() {
		e.joined = joined
	}
	return err
}

// routeOf appends the targets of an event to an empty slice. An error is not the event's fault.
func (p *plan) routeOf(ctx context.Context, e *entry, targets []target) (route, error) {
	r := route{targets: targets}
	switch {
	case p.key == nil:
		r.targets = append(r.targets, target{entry: e, key: e.Stream})
		return r, nil
	case e.Fault != nil:
		return route{failure: e.Fault}, nil
	case e.memory != nil && e.memory.failure != "":
		return route{failure: e.memory.failureAt(&e.Event, p.fold.HasRule(&e.Event))}, nil
	case p.each != nil:
		r.failure = p.addItems(ctx, e, &r)
	default:
		r.failure = p.addEvent(ctx, e, &r)
	}
	if r.failure == nil && p.tenants != nil {
		r.failure = p.tenants.qualify(e.Stream, r.targets)
	}
	switch {
	case r.failure == nil:
		return r, nil
	case isPassing(ctx, r.failure):
		return route{}, r.failure
	}
	return route{failure: r.failure}, nil
}

// addEvent adds the one target of an event in a view without each.
func (p *plan) addEvent(ctx context.Context, e *entry, r *route) error {
	var value any
	var err error
	if p.memory == nil {
		value, err = snapshot.RunWithEvent(ctx, p.key, &e.Event)
	} else if value, err = snapshot.EventFor(p.key, &e.Event); err == nil {
		value, err = p.key.Run(ctx, nil, p.values(value, e, nil)...)
	}
	key, ok, err := keyText(value, err)
	if ok {
		r.targets = append(r.targets, target{entry: e, key: key})
	}
	r.keyless = errors.Is(err, errNullKey) && p.fold.HasRule(&e.Event)
	if errors.Is(err, errNullKey) {
		return nil
	}
	return err
}

var errNullKey = errors.New("the key is null")

// keyText takes the result of the key's program. Without ok and an error, that has skipped on purpose.
func keyText(value any, err error) (text string, ok bool, _ error) {
	switch {
	case jq.GaveNoValue(err):
		return "", false, nil
	case jq.GaveSeveralValues(err):
		return "", false, errors.New("the key gives several values; to put one event into several rows, let each yield them, and use $item in the key")
	case err != nil:
		return "", false, fmt.Errorf("the key: %w", err)
	case value == nil:
		return "", false, errNullKey
	}
	if text = jq.AsText(value); len(text) > keyBytesMax {
		return "", false, fmt.Errorf("the key: it has %d bytes; at most %d are allowed", len(text), keyBytesMax)
	}
	return text, true, nil
}

// isPassing reports whether an error of a program is this node's and not the event's. Recording
// it would make the nodes differ.
func isPassing(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, firn.ErrUnavailable)
}
