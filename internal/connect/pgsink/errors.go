package pgsink

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

func hasState(err error, prefixes ...string) bool {
	state := stateOf(err)
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(state, prefix) })
}

// isPassing reports whether another attempt may succeed without a person's help.
func isPassing(err error) bool {
	if !errors.As(err, new(*postgresError)) {
		return false
	}
	return stateOf(err) == "" || hasState(err,
		"08",    // the connection
		"25006", // a standby, during a failover
		"25P03", // the transaction was idle for too long
		"40",    // a deadlock
		"53",    // no connections, memory or disk left
		"55P03", // a lock was not granted in time
		"57P",   // the server stops or starts
	)
}

// isAboutValue reports whether PostgreSQL refuses a value as invalid, or as too deep or too large.
func isAboutValue(err error) bool { return hasState(err, "22", "54000", "54001") }

// explain adds what to do to an error of PostgreSQL.
func (s *sink) explain(err error) error {
	switch {
	case !errors.As(err, new(*postgresError)):
		return err
	case hasState(err, "28"):
		return firn.Errorf(firn.ErrUnauthenticated, "PostgreSQL refused the login: %v; check the user in --to, and put the password in PGPASSWORD or ~/.pgpass", err)
	case hasState(err, "42501"):
		return firn.Errorf(firn.ErrForbidden, "PostgreSQL returned an error: %v; the sink's role needs USAGE and CREATE on the schema, ownership of %s, and write access to %s in the same schema", err, s.table, claimsTable)
	case hasState(err, "3D", "3F"):
		return firn.Errorf(firn.ErrNotFound, "PostgreSQL returned an error: %v; create it, or use another in --to or --table", err)
	case hasState(err, "57014"):
		return firn.Errorf(firn.ErrTimeout, "PostgreSQL cancelled a statement: %v; raise statement_timeout for the sink's role, and restart the sink", err)
	case hasState(err, "42703"):
		return firn.Errorf(firn.ErrConflict, "PostgreSQL returned an error: %v; to add and fill the column, run this and restart the sink:\n  %s", err, s.table.forgetSQL())
	case isCollision(err):
		return fmt.Errorf("PostgreSQL refuses to write %s: %w; nothing is lost. If two rows of the view have the same value, correct one, or drop the index. "+
			"If rows have only swapped values, replace the index as follows. Then start the sink again:\n  ALTER TABLE %[1]s ADD UNIQUE (COLUMNS) DEFERRABLE INITIALLY DEFERRED;", s.table, err)
	case errors.As(err, new(*stallError)):
		return firn.Errorf(firn.ErrUnavailable, "PostgreSQL is not available: %v; check that the server runs, and that no session holds a lock on %s or %s; if it is only slow, raise --timeout", err, s.table, claimsTable)
	case isPassing(err):
		return firn.Errorf(firn.ErrUnavailable, "PostgreSQL is not available: %v; check --to, and that the server is running and accepts writes", err)
	}
	return fmt.Errorf("PostgreSQL refuses to write %s: %w; nothing is lost: remove the constraint, trigger or other cause, and start the sink again", s.table, err)
}
