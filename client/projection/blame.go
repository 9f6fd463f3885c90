package projection

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"net"
	"reflect"
	"slices"
	"strings"
)

// blame is what the failure of a handler is held against. If there are several
// reasons, the greatest counts.
type blame int

const (
	eventBlamed    blame = iota // the handler's own error, or a value that the database refuses
	programBlamed               // a statement that fails for every event: a missing table or privilege, bad syntax
	databaseBlamed              // no room, a lock, a shutdown, a lost connection
)

// aborted is PostgreSQL's answer to each statement after one that has failed.
const aborted = "25P02"

// Classes of SQLSTATE, see "PostgreSQL Error Codes".
var (
	eventClasses = []string{
		"21", // more than one row where one is wanted
		"22", // data exception
		"23", // integrity constraint violation
		"38", // a function in another language has failed
		"44", // WITH CHECK OPTION violation
		"54", // limit exceeded: too long for an index
		"P0", // RAISE, in a trigger or a function
	}
	databaseClasses = []string{
		"08", // connection exception
		"40", // serialization failure, deadlock
		"53", // insufficient resources: disk full
		"55", // lock not available, object in use
		"57", // cancelled, shutting down
		"58", // system error: I/O
		"F0", // configuration file error
		"XX", // internal error, data corrupted
	}
)

// Primary result codes of SQLite, see "Result and Error Codes".
const (
	sqliteError      = 1 // what has no code of its own: bad syntax, and a value that a function refuses
	sqlitePerm       = 3
	sqliteTooBig     = 18
	sqliteConstraint = 19
	sqliteMismatch   = 20
	sqliteMisuse     = 21
	sqliteAuth       = 23
	sqliteRange      = 25
)

// blamed returns what an error is held against. SQLite has one code for values that
// a function refuses and for bad statements; [Tx.note] tells them apart.
func blamed(err error) blame {
	if state := sqlState(err); state != "" {
		class := state[:min(2, len(state))]
		switch {
		case state == aborted, slices.Contains(eventClasses, class):
			return eventBlamed
		case slices.Contains(databaseClasses, class):
			return databaseBlamed
		}
		return programBlamed
	}
	if code := sqliteCode(err); code != 0 {
		switch code {
		case sqliteError, sqliteTooBig, sqliteConstraint, sqliteMismatch:
			return eventBlamed
		case sqlitePerm, sqliteMisuse, sqliteAuth, sqliteRange:
			return programBlamed
		}
		return databaseBlamed
	}
	var network net.Error // also context.DeadlineExceeded
	for _, lost := range []error{driver.ErrBadConn, sql.ErrConnDone, net.ErrClosed, io.ErrUnexpectedEOF} {
		if errors.Is(err, lost) {
			return databaseBlamed
		}
	}
	if errors.As(err, &network) {
		return databaseBlamed
	}
	return eventBlamed
}

// sqlState returns the SQLSTATE of an error of PostgreSQL, or "". The drivers pgx
// and lib/pq have the same method for it.
func sqlState(err error) string {
	var e interface{ SQLState() string }
	if errors.As(err, &e) {
		return e.SQLState()
	}
	return ""
}

// sqliteCode returns the primary result code of an error of SQLite, or 0. Drivers
// have it as a method or as a field Code, each with its own integer type, so that
// no interface fits; the names of their packages or types contain "sqlite".
func sqliteCode(err error) int {
	for ; err != nil; err = errors.Unwrap(err) {
		if joined, ok := err.(interface{ Unwrap() []error }); ok {
			for _, one := range joined.Unwrap() {
				if code := sqliteCode(one); code != 0 {
					return code
				}
			}
		}
		value := reflect.Indirect(reflect.ValueOf(err))
		if !value.IsValid() || !strings.Contains(strings.ToLower(value.Type().PkgPath()+value.Type().Name()), "sqlite") {
			continue
		}
		code := reflect.Value{}
		if method := reflect.ValueOf(err).MethodByName("Code"); method.IsValid() && method.Type().NumIn() == 0 && method.Type().NumOut() == 1 {
			code = method.Call(nil)[0]
		} else if value.Kind() == reflect.Struct {
			code = value.FieldByName("Code")
		}
		switch {
		case code.CanInt():
			return int(code.Int()) & 0xff // the rest of an extended code says more about the primary one
		case code.CanUint():
			return int(code.Uint()) & 0xff
		}
	}
	return 0
}
