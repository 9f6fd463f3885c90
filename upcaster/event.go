package upcaster

import (
	"errors"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// eventVariable is the event as it is stored. It has no tags: whether derived ones are among them
// depends on the reader, and all readers must get the same data.
const eventVariable = "$event"

// compileStep gives a program $event only if it needs it, because it may bind that name itself.
func compileStep(numbers firn.Numbers, text string) (o operation, err error) {
	o.kind = jqOp
	if o.program, err = jq.CompileWith(numbers, text); err == nil || !strings.Contains(text, eventVariable) {
		return o, err
	}
	if o.program, err = jq.CompileWith(numbers, text, eventVariable); err != nil {
		return o, err
	}
	if reach := o.program.Reach(eventVariable); reach != nil && !reach.Whole && reach.Member("tags") != nil {
		return o, errors.New("a step cannot read $event.tags; identify the event by $event.id, or by $event.stream and $event.revision")
	}
	o.usesEvent = true
	return o, nil
}

// variables returns the values of the program's variables. stored may be nil.
func (o *operation) variables(stored *firn.Event) ([]any, error) {
	if !o.usesEvent {
		return nil, nil
	}
	if stored == nil {
		return nil, errors.New("it uses $event, and only the event's type and data were given")
	}
	untagged := *stored
	untagged.Tags = nil
	event, err := snapshot.EventFor(o.program, &untagged)
	return []any{event}, err
}
