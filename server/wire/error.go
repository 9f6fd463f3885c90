package wire

import (
	"context"
	"errors"
	"math"

	"github.com/firndb/firn"
)

// Error ends a call, or with call 0 the connection. All fields of an
// *firn.Error are sent, so the other side gets the same value.
//
//	[kind uint, message str, stream str, conflict or nil, leader str, positions array of uint, ids array of id,
//	 failed condition or nil, final bool, archive bool, failed constraint or nil, history id]
//	conflict = [stream str, expected expectation, actual expectation, deleted bool]
//	failed condition = [index uint, head uint, position uint, stream str, revision uint, type str, id]
//	failed constraint = [name str, fold str, stream str, index uint, type str, holder str, difference str, currency str]
type Error struct {
	Err *firn.Error

	// History is the node's, if it refuses the credentials of a Hello that has named its cluster.
	History firn.ID
}

func (*Error) Kind() Kind { return KindError }

func (m *Error) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Error) fields(c *codec) {
	if c.reading {
		m.Err = new(firn.Error)
	}
	e := m.Err
	later := c.beginWith(7, max(oneIf(e.Condition != nil), 2*oneIf(e.Final), 3*oneIf(e.Archive), 4*oneIf(e.Constraint != nil), 5*oneIf(!m.History.IsZero())))
	oneOf(c, &e.Kind, 1, math.MaxUint8, "error's kind")
	c.string(&e.Message)
	c.string(&e.Stream)
	orNil(c, &e.Conflict, func(f *firn.ConflictError) {
		later := c.begin(4)
		c.string(&f.Stream)
		c.expectation(&f.Expected)
		c.expectation(&f.Actual)
		c.bool(&f.Deleted)
		c.end(later)
	})
	c.string(&e.Leader)
	list(c, &e.Positions, writesMax, c.position)
	list(c, &e.IDs, writesMax, c.id)
	if later > 0 {
		orNil(c, &e.Condition, c.failedCondition)
		later--
	}
	if later > 0 {
		c.bool(&e.Final)
		later--
	}
	if later > 0 {
		c.bool(&e.Archive)
		later--
	}
	if later > 0 {
		orNil(c, &e.Constraint, c.failedConstraint)
		later--
	}
	if later > 0 {
		c.id(&m.History)
		later--
	}
	c.end(later)
}

func (c *codec) failedConstraint(f *firn.ConstraintError) {
	later := c.beginWith(4, 4*oneIf(f.Type != ""))
	c.string(&f.Name)
	c.string(&f.Fold)
	c.string(&f.Stream)
	c.int(&f.Index)
	for _, field := range []*string{(*string)(&f.Type), &f.Holder, &f.Difference, &f.Currency} {
		if later > 0 {
			c.string(field)
			later--
		}
	}
	c.end(later)
}

func (c *codec) failedCondition(f *firn.ConditionError) {
	later := c.begin(7)
	c.int(&f.Index)
	c.position(&f.Head)
	c.position(&f.Position)
	c.string(&f.Stream)
	c.revision(&f.Revision)
	c.string(&f.Type)
	c.id(&f.ID)
	c.end(later)
}

// ErrorOf returns the message for an error. An *firn.Error is sent as it is,
// also if it is wrapped. The error of a context becomes one of kind otherwise,
// which depends on whether something may have been done. Any other error
// becomes an ErrInternal.
func ErrorOf(err error, otherwise firn.Kind) *Error {
	var e *firn.Error
	switch {
	case errors.As(err, &e):
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		e = firn.Errorf(otherwise, "the node stopped working on the call: %v", err)
	default:
		e = firn.Errorf(firn.ErrInternal, "%v", err)
	}
	return &Error{Err: e}
}

func malformed(k Kind, where string) error {
	return firn.Errorf(firn.ErrInvalid, "the body of a %v frame is malformed at its %s", k, where)
}
