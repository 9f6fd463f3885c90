package pgsink

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
)

// nameBytesMax is where PostgreSQL cuts a name, without an error.
const nameBytesMax = 63

const stagingPrefix = "firn_staging_"

// table names the user's table.
type table struct {
	schema string // "": the role's current one, until that is known
	name   string
}

func parseTable(given, view string) (t table, _ error) {
	given = cmp.Or(given, view)
	parts := strings.Split(given, ".")
	for _, part := range parts {
		unfit := !utf8.ValidString(part) || strings.ContainsFunc(part, unicode.IsControl)
		if part == "" || len(part) > nameBytesMax || len(parts) > 2 || unfit {
			return t, firn.Errorf(firn.ErrInvalid, "%.200q is not a valid table name; use --table NAME or SCHEMA.NAME, each of 1 to %d bytes", given, nameBytesMax)
		}
	}
	if t.name = parts[len(parts)-1]; len(parts) == 2 {
		t.schema = parts[0]
	}
	if t.name == claimsTable || strings.HasPrefix(t.name, stagingPrefix) {
		return t, firn.Errorf(firn.ErrInvalid, "the name %q is reserved by the sink; use a different --table", t.name)
	}
	return t, nil
}

func (t table) String() string { return t.beside(t.name) }

func (t table) claims() string { return t.beside(claimsTable) }

// target returns the staging table, or else the user's.
func (t table) target(staging bool) string {
	if !staging {
		return t.String()
	}
	sum := sha256.Sum256([]byte(t.name))
	return t.beside(fmt.Sprintf("%s%x", stagingPrefix, sum[:8]))
}

func (t table) beside(name string) string {
	if t.schema == "" {
		return quoted(name)
	}
	return quoted(t.schema) + "." + quoted(name)
}

// forgetSQL returns the statement that makes the sink compare all rows.
func (t table) forgetSQL() string {
	return fmt.Sprintf("UPDATE %s SET checkpoint = '' WHERE table_name = %s;", t.claims(), literal(t.name))
}

func quoted(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// literal is for SQL that is shown to people. The sink's own statements have arguments.
func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
