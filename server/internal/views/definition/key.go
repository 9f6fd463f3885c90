package definition

import (
	"bytes"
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

// KeyBytesMax limits the text that the key's program gives.
const KeyBytesMax = 1024

func (d *Definition) parseKey(r *strictyaml.Reader, n *strictyaml.Node) {
	if d.key = d.compile(r, n, "key", d.variables()); d.key == nil {
		return
	}
	example := "$event.data.customer"
	if d.hasEach {
		example = "$item.article"
	}
	if d.Tenants == nil && !slices.ContainsFunc(d.variables(), d.key.Uses) {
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
	return program.ForColumns(jq.Columns{}, d.Inherited)
}

// OwnPrograms returns all jq expressions of the view, without those of a fold that it names.
func (d *Definition) OwnPrograms() []*jq.Program {
	if d.rules == nil {
		return d.routingPrograms()
	}
	return append(d.routingPrograms(), d.rules.Programs()...)
}

// routingPrograms returns the programs that decide into which rows an event goes.
func (d *Definition) routingPrograms() (all []*jq.Program) {
	if d.key != nil {
		all = append(all, d.key)
	}
	if d.each != nil {
		all = append(all, d.each)
	}
	if d.replace != nil {
		all = append(all, d.replace)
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
	if d.replace != nil {
		text += "\x00replace " + d.replace.String()
	}
	if d.memory != nil {
		text += "\x00remember " + string(d.memory.JSON())
	}
	if d.Tenants != nil {
		text += "\x00tenant " + d.Tenants.End
	}
	return text
}

// Upcast applies the upcasters to an event, or sets its Fault. An error is not the event's fault.
func (p *Plan) Upcast(ctx context.Context, e *Entry) error {
	stored := e.Data
	err := p.runUpcasters(ctx, e)
	if e.Erased && !bytes.Equal(stored, e.Data) {
		e.reshaped = true
	}
	return err
}

func (p *Plan) runUpcasters(ctx context.Context, e *Entry) error {
	if p.Upcasters == "" {
		return p.Shapes.Upcast(ctx, &e.Event)
	}
	joined := jq.NewJoined(e.Data)
	err := p.Shapes.Upcast(joined.In(ctx), &e.Event)
	if !joined.Empty() {
		e.joined = joined
	}
	return err
}

// RouteOf appends the targets of an event to an empty slice. An error is not the event's fault.
func (p *Plan) RouteOf(ctx context.Context, e *Entry, targets []Target) (Route, error) {
	r := Route{Targets: targets}
	if p.RoutesMayRound {
		ctx = jq.WithRounding(ctx, &e.RouteRounded)
	}
	switch {
	case p.key == nil && p.PassesOver(e):
		return r, nil
	case p.key == nil:
		r.Targets = append(r.Targets, Target{Entry: e, Key: e.Stream})
		return r, nil
	case e.Fault != nil:
		return Route{Failure: e.Fault}, nil
	case e.Memory != nil && e.Memory.Failure != "":
		return Route{Failure: e.Memory.failureAt(&e.Event, p.fold.HasRule(&e.Event))}, nil
	case p.each != nil:
		r.Failure = p.addItems(ctx, e, &r)
	case !p.PassesOver(e):
		r.Failure = p.addEvent(ctx, e, &r)
	}
	if r.Failure == nil && p.Tenants != nil {
		r.Failure = p.Tenants.qualify(e.Stream, r.Targets)
	}
	switch {
	case r.Failure == nil:
		r.Keyless = r.Keyless && !p.mayHaveLostKey(e)
		return r, nil
	case IsTransient(ctx, r.Failure):
		return Route{}, r.Failure
	}
	return Route{Failure: r.Failure}, nil
}

// mayHaveLostKey reports whether an erasure or a hidden event explains why a key is null. That is no
// fault of the view: erasures change results, and views warn of truncated and expired events.
func (p *Plan) mayHaveLostKey(e *Entry) bool {
	if e.Memory != nil && (e.Partial || e.Memory.Erased) {
		return true
	}
	return readsErased(p.key, e) || readsErased(p.each, e)
}

// PassesOver reports whether an upcast event goes into no row, because it has no rule.
func (p *Plan) PassesOver(e *Entry) bool {
	return !p.Lenient && e.Fault == nil && !p.fold.HasRule(&e.Event)
}

// addEvent adds the one target of an event in a view without each.
func (p *Plan) addEvent(ctx context.Context, e *Entry, r *Route) error {
	var value any
	var err error
	if p.memory == nil {
		value, err = snapshot.RunWithEvent(ctx, p.key, &e.Event)
	} else if value, err = snapshot.EventFor(p.key, &e.Event); err == nil {
		value, err = p.key.Run(ctx, nil, p.eventValues(value, e)...)
	}
	key, ok, err := keyText(value, err)
	if ok {
		r.Targets = append(r.Targets, Target{Entry: e, Key: key})
	}
	r.Keyless = errors.Is(err, errNullKey) && p.fold.HasRule(&e.Event)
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
		return "", false, errors.New("the key returned several values; to put one event into several rows, move that expression to each, and use $item in the key")
	case err != nil:
		return "", false, fmt.Errorf("the key: %w", err)
	case value == nil:
		return "", false, errNullKey
	}
	if text = jq.AsText(value); len(text) > KeyBytesMax {
		return "", false, fmt.Errorf("the key is %d bytes; the limit is %d", len(text), KeyBytesMax)
	}
	return text, true, nil
}

// IsTransient reports whether an error of a program is this node's and not the event's. Recording
// it would make the nodes differ.
func IsTransient(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, firn.ErrUnavailable)
}
