package wire

import (
	"context"
	"errors"

	"github.com/firndb/firn"
)

// Error ends a call, or with call 0 the connection. All fields of an
// *firn.Error are sent, so the other side gets the same value.
type Error struct {
	Err *firn.Error `wire:"inline"`

	// History is the node's, if it refuses the credentials of a Hello that has named its cluster.
	History firn.ID `wire:"optional"`
}

func (*Error) Kind() Kind { return KindError }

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
