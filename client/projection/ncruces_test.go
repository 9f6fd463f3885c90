//go:build integration && !postgres && !modernc

package projection_test

import (
	"errors"

	"github.com/ncruces/go-sqlite3"
	_ "github.com/ncruces/go-sqlite3/driver"
)

// driverName is that of the SQLite which a node compiles anyway.
const driverName = "sqlite3"

func resultCode(err error) (int, bool) {
	var code sqlite3.ErrorCode
	ok := errors.As(err, &code)
	return int(code), ok
}
