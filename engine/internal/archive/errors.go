package archive

import (
	"errors"

	"github.com/firndb/firn"
)

func errorf(kind firn.Kind, format string, args ...any) *firn.Error {
	err := firn.Errorf(kind, "the archive: "+format, args...)
	err.Archive = true
	return err
}

func unavailable(format string, args ...any) error {
	return errorf(firn.ErrUnavailable, format, args...)
}

func damaged(format string, args ...any) error { return errorf(firn.ErrDamaged, format, args...) }

// missingError marks the error of an object that the bucket does not have.
type missingError struct{ error }

func (e missingError) Unwrap() error { return e.error }

func missing(object string) error {
	return missingError{unavailable("the object %s is missing, or this is the wrong bucket", object)}
}

// IsOwn reports whether an error comes from the bucket or an object, and not from the node's store.
func IsOwn(err error) bool {
	e, ok := errors.AsType[*firn.Error](err)
	return ok && e.Archive
}

// IsLoss reports whether an error is that of an object that is damaged or missing.
func IsLoss(err error) bool {
	if _, ok := errors.AsType[missingError](err); ok {
		return true
	}
	return IsOwn(err) && errors.Is(err, firn.ErrDamaged)
}
