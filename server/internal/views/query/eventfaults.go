package query

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// jsonDepthMax is how many levels of JSON SQLite reads. An event may have more.
const jsonDepthMax = 1000

// eventFaults is what a query knows about events that it cannot read as it should.
type eventFaults struct {
	readsFault   bool // the statement uses the column fault, so it needs no warning
	upcastWarned bool

	// One event that is too deep fails any statement that applies a JSON function to it. The query
	// then runs again without such values. Until then they are there, for a plain SELECT data.
	mayBeDeep  bool
	hidesDeep  bool
	deepWarned bool
}

// warnOfUpcast is called when the statement reads a column of an event whose upcaster has failed.
func (r *run) warnOfUpcast(e *firn.Event, column string) {
	isUpcast := column == "type" || column == "data" || column == "schema"
	if !isUpcast || r.readsFault || r.upcastWarned {
		return
	}
	r.upcastWarned = true
	r.warn(firn.SQLWarning{Kind: firn.WarnFailedUpcast, Message: fmt.Sprintf(
		"events that could not be upcast are read as stored, such as revision %d of %s: %.200s; correct the upcaster, or add WHERE fault IS NULL", e.Revision, e.Stream, e.Fault.Message)})
}

// hidesJSON reports whether a value of an event is read as NULL.
func (r *run) hidesJSON(e *firn.Event, column, value string) bool {
	if len(value) <= 2*jsonDepthMax {
		return false
	}
	r.mayBeDeep = true
	if !r.hidesDeep || jsonDepth(value) <= jsonDepthMax {
		return false
	}
	if !r.deepWarned {
		r.deepWarned = true
		r.warn(firn.SQLWarning{Kind: firn.WarnType, Message: fmt.Sprintf(
			"JSON that is nested more than %d levels deep is read as NULL, such as the %s of revision %d of %s; leave such events out with WHERE json_valid(%[2]s)", jsonDepthMax, column, e.Revision, e.Stream)})
	}
	return true
}

// mayHaveMetDeepJSON reports whether hiding such values may avoid an error. SQLite has no code for it.
func (r *run) mayHaveMetDeepJSON(err error) bool {
	return r.mayBeDeep && !r.hidesDeep && (errors.Is(err, errStack) || errors.Is(err, sqlite3.ERROR) && strings.Contains(err.Error(), "JSON"))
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
