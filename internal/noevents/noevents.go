// Package noevents recognises the errors with which a read says that its stream has no events.
package noevents

import (
	"errors"

	"github.com/firndb/firn"
)

// Is reports whether an error says that a stream was never written, is deleted, or is tombstoned. A
// caller for which the kinds differ, as for one that appends next, names them itself and says why.
func Is(err error) bool {
	return errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrDeleted) || errors.Is(err, firn.ErrTombstoned)
}
