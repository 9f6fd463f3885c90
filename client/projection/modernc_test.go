//go:build integration && modernc

package projection_test

import (
	"errors"

	"modernc.org/sqlite"
)

// driverName is that of a second SQLite, which takes long to compile. ".ci/run sqlite" tests it.
const driverName = "sqlite"

func resultCode(err error) (int, bool) {
	var e *sqlite.Error
	if !errors.As(err, &e) {
		return 0, false
	}
	return e.Code() & 0xff, true
}
