package history

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// Condition is a jq expression. In it, `.` is the state after an event, and
// $event is that event. The condition holds if the result is neither false nor
// null.
type Condition struct{ program *jq.Program }

// NewCondition compiles a condition. The error is an ErrInvalid.
func NewCondition(expression string) (*Condition, error) {
	program, err := jq.CompileCondition(expression, "$event")
	if err != nil {
		return nil, err
	}
	return &Condition{program}, nil
}

// String returns the expression.
func (c *Condition) String() string { return c.program.String() }

// holds evaluates the condition on the state after an event.
func (c *Condition) holds(ctx context.Context, state any, e *firn.Event) (holds bool, err error) {
	var event any
	if c.program.Uses("$event") {
		if event, err = snapshot.EventFor(c.program, e); err != nil {
			return false, err
		}
	}
	holds, err = c.program.Holds(ctx, state, event)
	if errors.Is(err, firn.ErrProgram) {
		return false, firn.Errorf(firn.ErrProgram, "at revision %d: %v", e.Revision, err)
	}
	return holds, err
}
