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
	program, err := jq.CompileNew(expression, "$event")
	if err != nil {
		return nil, err
	}
	return &Condition{program}, nil
}

// String returns the expression.
func (c *Condition) String() string { return c.program.String() }

// holds evaluates the condition. It calls event only if the expression uses
// $event.
func (c *Condition) holds(ctx context.Context, revision uint64, state any, event func() (firn.Event, error)) (bool, error) {
	var value any
	if c.program.Uses("$event") {
		e, err := event()
		if err != nil {
			return false, err
		}
		if value, err = snapshot.EventFor(c.program, &e); err != nil {
			return false, err
		}
	}
	holds, err := c.program.Holds(ctx, state, value)
	if err != nil {
		if errors.Is(err, firn.ErrProgram) {
			return false, firn.Errorf(firn.ErrProgram, "at revision %d: %v", revision, err)
		}
		return false, err
	}
	return holds, nil
}
