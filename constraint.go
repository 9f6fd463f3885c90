package firn

import "fmt"

// ConstraintError describes an append that a constraint of a fold has refused. Its kind is ErrInvalid.
type ConstraintError struct {
	Name   string // of the constraint
	Fold   string
	Stream string
	Index  int // of the refused event among all events of the append, from 0
}

func (c *ConstraintError) Error() string {
	return fmt.Sprintf("the constraint %s of the fold %s refuses event %d of the append, for stream %q; nothing was stored", c.Name, c.Fold, c.Index+1, c.Stream)
}

// Err returns the refusal as an *Error.
func (c *ConstraintError) Err() *Error {
	return &Error{Kind: ErrInvalid, Message: c.Error(), Stream: c.Stream, Constraint: c}
}
