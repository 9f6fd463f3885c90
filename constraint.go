package firn

import "fmt"

// ConstraintType is the key of a fold under which a constraint that spans streams is declared.
type ConstraintType string

// The constraints that span streams.
const (
	ConservedConstraint ConstraintType = "conserved" // the changes of a quantity in one append sum to zero
	UniqueConstraint    ConstraintType = "unique"    // no two streams hold the same value
)

// Describe names a constraint of this type, as in "the unique constraint email".
func (t ConstraintType) Describe(name string) string {
	switch t {
	case ConservedConstraint:
		return "the conserved quantity " + name
	case UniqueConstraint:
		return "the unique constraint " + name
	}
	return "the constraint " + name
}

// ConstraintError describes an append that a fold with constraints has refused. Its kind is ErrInvalid.
//
// The constraint of a fold that has refused an append. The error's kind is `invalid`.
type ConstraintError struct {
	Name   string `json:"name"` // The constraint's name. Empty if the fold's rule has failed on the event, as for a missing field
	Fold   string `json:"fold"`
	Stream string `json:"stream"`

	// The index of the refused event among all events of the append, from 0. Conserved and unique constraints look at
	// whole appends, so for them it is the stream's last event
	Index int `json:"index"`

	// Set if a unique value is taken, or the changes to a conserved quantity do not sum to zero. It is not set if the
	// expression of such a constraint has failed
	Type ConstraintType `json:"type,omitempty" openapi:"type: string, enum: [conserved, unique]" wire:"optional"`

	Holder string `json:"holder,omitempty"` // The stream that has the unique value, if the caller may read it

	// The sum of the append's changes to a conserved quantity, as a decimal such as -12.5, if the caller may read all of
	// their streams
	Difference string `json:"difference,omitempty"`
	Currency   string `json:"currency,omitempty"` // The currency of the difference, if the quantity has several
}

func (c *ConstraintError) Error() string {
	if c.Type == "" {
		return fmt.Sprintf("%s refuses event %d of the append, for stream %q; nothing was stored", c.Refuser(), c.Index+1, c.Stream)
	}
	return fmt.Sprintf("%s refuses the append, for stream %q%s; nothing was stored", c.Refuser(), c.Stream, c.detail())
}

func (c *ConstraintError) detail() string {
	switch {
	case c.Holder != "":
		return fmt.Sprintf(": the stream %q holds the same value", c.Holder)
	case c.Currency != "":
		return fmt.Sprintf(": the changes in %.64q sum to %s, not to 0", c.Currency, c.Difference)
	case c.Difference != "":
		return fmt.Sprintf(": the changes sum to %s, not to 0", c.Difference)
	case c.Type == UniqueConstraint:
		return ": another stream holds the same value"
	}
	return ": the changes to its streams do not sum to 0"
}

// Refuser names what has refused the event, as in "the constraint no-overdraft of the fold account".
func (c *ConstraintError) Refuser() string {
	if c.Name == "" {
		return "the fold " + c.Fold
	}
	return c.Type.Describe(c.Name) + " of the fold " + c.Fold
}

// Err returns the refusal as an *Error.
func (c *ConstraintError) Err() *Error {
	return &Error{Kind: ErrInvalid, Message: c.Error(), Stream: c.Stream, Constraint: c}
}
