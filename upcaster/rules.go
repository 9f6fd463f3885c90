package upcaster

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/jq"
)

// dataBytesMax is the largest size of an event's data after upcasting.
const dataBytesMax = firn.EventBytesMax

// Shape is the part of an event that upcasting uses and changes.
type Shape struct {
	Type        string
	Schema      uint32
	ContentType string // never changes
	Data        []byte
	Rounded     bool // see LostDigits in [firn.Event]
}

// Rules are the steps for one category. They are immutable and safe for
// concurrent use.
type Rules struct {
	chains map[string]*chain
	hash   [32]byte
	before map[string][]string  // by type: the types that a step renames to it
	leadTo map[typeVersion]bool // the results of the steps
	taken  map[string]bool      // see storedName

	snapshotHash             [32]byte // see FoldVersion
	exact, binary, mayRefuse bool     // of some step
}

// Empty reports whether there are no steps.
func (r *Rules) Empty() bool { return len(r.chains) == 0 }

// Hash identifies the effect of the rules: rules with the same hash have the
// same result for every event. It does not depend on the names of definitions,
// or on how they are written.
func (r *Rules) Hash() [32]byte { return r.hash }

// Applies reports whether an event of a type and schema version needs
// upcasting. It does not allocate.
func (r *Rules) Applies(typ string, schema uint32) bool {
	c := r.chains[typ]
	return c != nil && version(schema) < c.end()
}

// Apply converts an event to today's shape. If no step applies, it returns in.
// Changed data is in new memory. After an error it returns in, and an *Error, an
// ErrUnavailable if the machine was too slow, or the error of the context.
//
// Steps that use the data need JSON, and fail for other data. Steps that change
// only the type and the version accept any data. Steps that use $event need
// [Registry.Upcast].
func (r *Rules) Apply(ctx context.Context, in Shape) (Shape, error) { return r.apply(ctx, in, nil) }

func (r *Rules) apply(ctx context.Context, in Shape, stored *firn.Event) (Shape, error) {
	c := r.chains[in.Type]
	if c == nil || version(in.Schema) >= c.end() {
		return in, nil
	}
	out := in
	out.Schema = version(in.Schema)
	if out.Schema < c.first {
		return in, &Error{Type: in.Type, Schema: in.Schema,
			Reason: fmt.Sprintf("no step begins at this version; the first one begins at version %d", c.first)}
	}
	var doc rawjson.Value
	var rounded *bool
	if r.Exact() {
		rounded = new(bool)
		ctx = jq.WithRounding(ctx, rounded)
	}
	for l := c.at(out.Schema); l != nil; l = l.target.at(l.to) {
		if len(l.operations) > 0 && doc.Kind() == rawjson.None {
			var err error
			if doc, err = parseData(&in); err != nil {
				return in, l.failed(&in, nil, err)
			}
		}
		for i := range l.operations {
			if err := l.operations[i].apply(ctx, &doc, stored); err != nil {
				if ctx.Err() != nil {
					return in, ctx.Err()
				}
				if errors.Is(err, firn.ErrUnavailable) {
					return in, err
				}
				return in, l.failed(&in, &l.operations[i], err)
			}
		}
		out.Type, out.Schema = l.becomes(), l.to
	}
	out.Rounded = in.Rounded || rounded != nil && *rounded
	if doc.Kind() != rawjson.None {
		out.Data = doc.Append(make([]byte, 0, len(in.Data)+len(in.Data)/4+32))
		if len(out.Data) > dataBytesMax {
			return in, &Error{Type: in.Type, Schema: in.Schema,
				Reason: fmt.Sprintf("its data would be %d bytes; the limit is %d", len(out.Data), dataBytesMax)}
		}
	}
	return out, nil
}

func parseData(in *Shape) (rawjson.Value, error) {
	if !cloudevents.IsJSON(in.ContentType) {
		return rawjson.Value{}, fmt.Errorf("its data is %s, but the step requires JSON", clip(in.ContentType))
	}
	doc, err := rawjson.Parse(in.Data, dataBytesMax)
	if err != nil {
		return doc, fmt.Errorf("its data: %w", err)
	}
	return doc, nil
}

func (s *step) failed(in *Shape, o *operation, why error) *Error {
	e := &Error{Upcaster: s.upcaster, Type: in.Type, Schema: in.Schema, Step: s.String(), Reason: why.Error()}
	if o != nil {
		e.Action, e.Path = o.kind.String(), o.path.String()
	}
	return e
}
