package query

import (
	"errors"
	"fmt"
	"math/bits"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// jsonDepthMax is how many levels of JSON SQLite reads. An event may have more.
const jsonDepthMax = 1000

// eventFaults is what a query knows about events that it cannot read as it should.
type eventFaults struct {
	upcastWarned bool

	// The last value that is too deep. Reading it is no error, but a JSON function then fails, and
	// SQLite does not say on what.
	deepColumn, deepEvent string
}

// upcastColumns are those that are wrong in an event whose upcaster has failed.
var upcastColumns = columnSet("type", "data", "data_bytes", "schema")

var faultColumn = bits.TrailingZeros64(columnSet("fault"))

// faultFlag returns what a condition says about such events. The cursor applies it, because SQLite
// may evaluate other conditions first.
func faultFlag(c sqlite3.IndexConstraint) int {
	switch {
	case !c.Usable || c.Column != faultColumn:
		return 0
	case c.Op == sqlite3.INDEX_CONSTRAINT_ISNULL:
		return skipsFaults
	case c.Op == sqlite3.INDEX_CONSTRAINT_ISNOTNULL:
		return wantsFaults
	}
	return 0
}

// readAsStored is called when the statement reads one of the upcastColumns, and has not asked for faults.
func (r *run) readAsStored(e *firn.Event) error {
	if r.upcastWarned {
		return nil
	}
	cause := fmt.Sprintf("revision %d of %s (position %d): %.300s", e.Revision, e.Stream, e.Position, e.Fault.Message)
	if r.AllowIncomplete {
		r.upcastWarned = true
		r.warnings = append(r.warnings, firn.SQLWarning{Kind: firn.WarnIncomplete, Message: "events that could not be upcast are read as stored, such as " + cause})
		return nil
	}
	err := firn.Errorf(firn.ErrProgram, "the query needs %s; correct the upcaster, leave such events out with WHERE fault IS NULL, or look at them with WHERE fault IS NOT NULL", cause)
	err.Stream, err.Positions = e.Stream, []firn.Position{e.Position}
	return err
}

func (r *run) noteDepth(e *firn.Event, column, value string) {
	mayBeDeep := len(value) > 2*jsonDepthMax && strings.Count(value, "[")+strings.Count(value, "{") > jsonDepthMax
	if mayBeDeep && jsonDepth(value) > jsonDepthMax {
		r.deepColumn, r.deepEvent = column, fmt.Sprintf("revision %d of %s", e.Revision, e.Stream)
	}
}

// explainDeepJSON names the event on which a JSON function may have failed. SQLite has no code for that.
func (r *run) explainDeepJSON(err error) error {
	isAboutJSON := errors.Is(err, sqlite3.ERROR) && strings.Contains(err.Error(), "JSON")
	if r.deepEvent == "" || !isAboutJSON && !errors.Is(err, errStack) {
		return err
	}
	return firn.Errorf(firn.ErrInvalid, "%.100s: the %s of %s is nested more than %d levels deep, which JSON functions cannot read; to leave such events out, begin the WHERE with json_valid(%[2]s) IS NOT false",
		messageOf(err), r.deepColumn, r.deepEvent, jsonDepthMax)
}

// jsonDepth returns the levels of a valid JSON value.
func jsonDepth(text string) (deepest int) {
	depth, inString := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '[' || c == '{':
			depth++
			deepest = max(deepest, depth)
		case c == ']' || c == '}':
			depth--
		}
	}
	return deepest
}
