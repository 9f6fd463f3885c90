package definition

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/firndb/firn/internal/jq"
)

// If an erasure takes an event's list, the one before it counts again, and looks plausible. So an
// erased event that may have had a list fails, and so do queries.

var errListErased = errors.New("replace: does not hold for this erased event, so if it had a list, an earlier list would count again; " +
	`let replace name the types that have a whole list, as in replace: $event.type == "Placed" or $event.type == "Amended"`)

// keptByErasure are the fields of $event that no erasure of a subject changes.
var keptByErasure = []string{"stream", "type", "stored_type", "schema", "id", "revision", "position", "time"}

// readsErased reports whether an erasure may have changed what a program gives for an event. One that
// asks for $event.erased expects that.
func readsErased(program *jq.Program, e *Entry) bool {
	if program == nil || !e.Erased {
		return false
	}
	reach := program.Reach("$event")
	switch {
	case reach.Whole:
		return true
	case reach.Member("erased") != nil:
		return false
	}
	return program.Uses("$remembered") || slices.ContainsFunc(reach.Members, func(field jq.Member) bool {
		if field.Name == "data" {
			return e.reshaped || mayBeReplaced(e.Data, &field.Reach)
		}
		return !slices.Contains(keptByErasure, field.Name)
	})
}

// mayBeReplaced reports whether a part of an erased event's data may have had another value. An erasure
// removes all fields of the outermost object or none, so one that is missing beside others never was there.
func mayBeReplaced(data []byte, part *jq.Reach) bool {
	var fields map[string]json.RawMessage
	if part.Whole || json.Unmarshal(data, &fields) != nil || len(fields) == 0 {
		return true
	}
	return slices.ContainsFunc(part.Members, func(field jq.Member) bool { return fields[field.Name] != nil })
}

var errRememberedListErased = errors.New("remember: this erased event has no list of its own, so an earlier list would count again; " +
	"let its rule clear the list, as in $event.data.lines // [], and let replace name the types that have a whole list")

// checkRememberedList fails an erased event that may replace the list, if its items are only those that
// the stream has remembered before it.
func (p *Plan) checkRememberedList(ctx context.Context, e *Entry, items []any, replaces bool) error {
	if !e.Erased || e.memoryBefore == nil || len(items) == 0 {
		return nil
	}
	if mayReplace := replaces || readsErased(p.replace, e); !mayReplace || !p.remembersErased(e) {
		return nil
	}
	trial := *e
	itemsWith := func(m *Memory) ([]any, error) {
		trial.Memory = m
		found, err := p.itemsOf(ctx, &trial)
		if err != nil && !IsTransient(ctx, err) {
			return nil, nil // each finds no list in this memory
		}
		return found, err
	}
	earlier, err := itemsWith(e.memoryBefore)
	if err != nil || !bytes.Equal(jq.Encode(earlier), jq.Encode(items)) {
		return err
	}
	alone, err := p.MemoryAfter(ctx, &Memory{}, &trial)
	if err != nil {
		return err
	}
	if own, err := itemsWith(alone); err != nil || len(own) > 0 {
		return err
	}
	return errRememberedListErased
}

// remembersErased reports whether an erasure may have taken something from an event's remember rule.
func (p *Plan) remembersErased(e *Entry) bool {
	if rule := p.memory.Program(&e.Event); rule != nil {
		return readsErased(rule, e)
	}
	// merge takes a replacement like any other value, unless that is an object without fields.
	return e.reshaped || len(e.Data) == 0 || bytes.Contains(e.Data, []byte("{}"))
}
