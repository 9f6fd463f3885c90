package firn

import "fmt"

// ConstraintError describes an append that a fold with constraints has refused. Its kind is ErrInvalid.
type ConstraintError struct {
	Name   string // of the constraint; "": the fold's rule has failed on the event, as for a missing field
	Fold   string
	Stream string
	Index  int // of the refused event among all events of the append, from 0
}

func (c *ConstraintError) Error() string {
	return fmt.Sprintf("%s refuses event %d of the append, for stream %q; nothing was stored", c.Refuser(), c.Index+1, c.Stream)
}

// Refuser names what has refused the event, as in "the constraint no-overdraft of the fold account".
func (c *ConstraintError) Refuser() string {
	if c.Name == "" {
		return "the fold " + c.Fold
	}
	return fmt.Sprintf("the constraint %s of the fold %s", c.Name, c.Fold)
}

// Err returns the refusal as an *Error.
func (c *ConstraintError) Err() *Error {
	return &Error{Kind: ErrInvalid, Message: c.Error(), Stream: c.Stream, Constraint: c}
}
