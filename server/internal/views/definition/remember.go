package definition

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// The rules under remember are a second fold, of each stream by itself. Its state after an event is
// that event's $remembered. So hiding or erasing one event can change the rows of all later ones.

const rememberedBytesMax = 256 << 10

func (d *Definition) parseRemember(r *strictyaml.Reader, n *strictyaml.Node) {
	if n.Tag != "!!map" {
		r.Fault(n, "remember must map types to rules, as in {Lent: $event.data.member}, but is %s", strictyaml.Words(n))
		n = nil
	}
	d.memory = snapshot.ParseRules(r, d.Name, strictyaml.Null(), n, d.Numbers, d.Lenient).ForColumns(jq.Columns{}, d.Inherited)
}

// Memory is what a stream has remembered. The zero value is that of a stream without events.
type Memory struct {
	Revision firn.Revision // of the event that has left it
	State    []byte        // nil: null
	Value    any           // the state, decoded
	Failure  string        // why it is lost, for this and all later events
	Erased   bool          // an erased event has gone into it
}

// failureAt returns why an event of a stream whose memory is lost has no key. After the event that is
// at fault, only those with a rule count.
func (m *Memory) failureAt(e *firn.Event, hasRule bool) error {
	switch {
	case e.Revision == m.Revision:
		return errors.New("remember: " + m.Failure)
	case hasRule:
		return fmt.Errorf("remember failed at revision %d of the stream", m.Revision)
	}
	return nil
}

// MemoryAfter applies an upcast event. An error is not the event's fault.
func (p *Plan) MemoryAfter(ctx context.Context, before *Memory, e *Entry) (*Memory, error) {
	if before.Failure != "" || e.Fault == nil && !p.memory.HasRule(&e.Event) {
		return before, nil
	}
	e.memoryBefore = before
	after := &Memory{Revision: e.Revision, Erased: before.Erased || e.Erased}
	var err error
	if after.State, err = p.stateAfter(ctx, before.State, e); err == nil {
		if bytes.Equal(after.State, before.State) && after.Erased == before.Erased {
			return before, nil
		}
		after.Value, err = jq.Decode(after.State)
	}
	switch {
	case err == nil:
		return after, nil
	case IsTransient(ctx, err):
		return nil, err
	}
	return &Memory{Revision: e.Revision, Failure: fmt.Sprintf("%.1000s", err)}, nil
}

func (p *Plan) stateAfter(ctx context.Context, before []byte, e *Entry) ([]byte, error) {
	if e.Fault != nil {
		return nil, e.Fault
	}
	state, err := p.memory.StartRow(before)
	if err != nil {
		return nil, err
	}
	if err := state.Step(e.joined.In(ctx), &e.Event); err != nil {
		return nil, err
	}
	e.RouteRounded = snapshot.Rounded(state)
	after := state.Text()
	if len(after) > rememberedBytesMax {
		return nil, fmt.Errorf("it is %d bytes; the limit is %d, so keep only what later events need", len(after), rememberedBytesMax)
	}
	return after, nil
}

// RuleRemembers reports whether the view's rule for an event uses $remembered.
func (p *Plan) RuleRemembers(e *firn.Event) bool {
	rule := p.fold.Program(e)
	return rule != nil && rule.Uses("$remembered")
}
