package query

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// explain turns the error of a query into one that names the limit, or the place in the
// statement. limited is the caller's context with the time limit.
func (x *Executor) explain(caller, limited context.Context, sql string, restarts int, err error) error {
	var known *firn.Error
	queue := queueTimeOf(limited)
	wasQueued := queue.isLong()
	switch {
	case wasQueued && isEndedByDoor(caller):
		return queue.errExceeded("the caller's timeout")
	case caller.Err() != nil:
		return caller.Err()
	case x.running.Err() != nil:
		return schema.StoppedError()
	case errors.As(err, &known):
		return known
	case errors.Is(err, errBusy):
		return firn.Errorf(firn.ErrBusy, "the query is still queued after %v: this node runs %d at once, and none while it replaces its views file; try again, or use another node", queue.limit, RunningMax)
	case errors.Is(err, schema.ErrCatalogLags):
		return firn.Errorf(firn.ErrTimeout, "after %v this node has not loaded its view definitions; try again later, or use another node", queue.limit)
	case limited.Err() != nil && wasQueued && restarts == 0:
		tooSlow := queue.errExceeded(fmt.Sprintf("its time limit of %v", queue.limit))
		tooSlow.Final = true
		return tooSlow
	case limited.Err() != nil:
		tooSlow := firn.Errorf(firn.ErrTimeout, "the query exceeded its time limit of %v; narrow it, or add an index to the view", queue.limit)
		if restarts > 0 {
			tooSlow = firn.Errorf(firn.ErrTimeout, "the query exceeded its time limit of %v in attempt %d: it restarts after each scavenge, erasure or upcaster change that affects it, and a long query also when the node must empty the log of its views file. Run it again when these have finished, or narrow it", queue.limit, restarts+1)
		}
		tooSlow.Final = true
		return tooSlow
	case errors.Is(err, schema.ErrMemory):
		return firn.Errorf(firn.ErrTooLarge, "the query needs more than its %d MiB of memory; narrow it, or use smaller values", queryMemoryBytes>>20)
	case errors.Is(err, errStack):
		return firn.Errorf(firn.ErrTooLarge, "the statement, or a JSON value in it, is nested too deeply for the %d KiB of SQLite's stack; make it flatter", stackBytes>>10)
	case errors.Is(err, sqlite3.FULL):
		return firn.Errorf(firn.ErrTooLarge, "the node's queries need more than %d MiB of temporary files, or more than its disk can spare; sort or group fewer rows", x.files.TempBytesMax()>>20)
	case errors.Is(err, sqlite3.TOOBIG):
		return firn.Errorf(firn.ErrTooLarge, "a value or row of the query exceeds %d MiB; make it smaller", valueBytesMax>>20)
	case errors.Is(err, sqlite3.ERROR) || errors.Is(err, sqlite3.MISMATCH) || errors.Is(err, sqlite3.RANGE):
		if refusal := errOverLimit(err); refusal != nil {
			return refusal
		}
		return firn.Errorf(firn.ErrInvalid, "%s", describe(sql, err))
	}
	return firn.Errorf(firn.ErrUnavailable, "this node cannot run the query: %v; try again, or use another node", err)
}

// limitMessages has how SQLite begins its messages about limits, most of which lack the number.
var limitMessages = []struct {
	begins  string
	limit   sqlite3.LimitCategory
	refusal string
}{
	{"LIKE or GLOB pattern too complex", sqlite3.LIMIT_LIKE_PATTERN_LENGTH, "a LIKE or GLOB pattern exceeds %d bytes; use instr"},
	{"too many columns", sqlite3.LIMIT_COLUMN, "a table or result has more than %d columns; select fewer"},
	{"too many terms in ORDER BY", sqlite3.LIMIT_COLUMN, "an ORDER BY has more than %d terms; use fewer"},
	{"too many terms in GROUP BY", sqlite3.LIMIT_COLUMN, "a GROUP BY has more than %d terms; use fewer"},
	{"Recursion limit", sqlite3.LIMIT_PARSER_DEPTH, "the statement has more than %d parentheses and clauses open at once; make it flatter"},
	{"too many terms in compound", sqlite3.LIMIT_COMPOUND_SELECT, "a UNION, INTERSECT or EXCEPT has more than %d parts; use VALUES or json_each for a list"},
	{"Expression tree is too large", sqlite3.LIMIT_EXPR_DEPTH, "an expression has more than %d levels; use IN for a long chain of OR"},
	{"VIEWs and/or subqueries nested", sqlite3.LIMIT_EXPR_DEPTH, "subqueries are nested more than %d levels deep; make the statement flatter"},
}

// errOverLimit returns nil unless the error is about one of sqliteLimits.
func errOverLimit(err error) error {
	for _, m := range limitMessages {
		if strings.HasPrefix(messageOf(err), m.begins) {
			return firn.Errorf(firn.ErrTooLarge, m.refusal, sqliteLimits[m.limit])
		}
	}
	return nil
}

func messageOf(err error) string {
	return strings.TrimPrefix(strings.TrimPrefix(err.Error(), "sqlite3: "), "SQL logic error: ")
}

var (
	nearWord            = regexp.MustCompile(`^near "(\w+)": syntax error`)
	keywordsUsedAsNames = strings.Fields("check default group index limit order references table to transaction update values when")
)

// describe returns SQLite's message, with the place that it is about.
func describe(sql string, err error) string {
	text := fmt.Sprintf("%.300s", messageOf(err))
	var detail *sqlite3.Error
	if errors.As(err, &detail) && detail.SQL() != "" {
		text += ", " + placeIn(sql, detail.SQL())
	}
	if m := nearWord.FindStringSubmatch(text); m != nil && slices.Contains(keywordsUsedAsNames, strings.ToLower(m[1])) {
		text += fmt.Sprintf("; if that is a name, write %q", m[1])
	}
	if misspelt, ok := errors.AsType[*misspeltColumnError](err); ok {
		text += fmt.Sprintf("; did you mean %s?", misspelt.meant)
	}
	if text == "integer overflow" { // which only abs reports
		return "abs(-9223372036854775808) is out of range for an integer; CAST its argument to decimal"
	}
	if text == "malformed JSON" {
		return text + ": a JSON function or operator got other text; keep only the rows WHERE json_valid(x), and write -> instead of ->> before another step"
	}
	if text == "incomplete input" {
		return "the statement ends too early, " + placeIn(sql, "")
	}
	if name, found := strings.CutPrefix(messageOf(err), "no such function: "); found {
		return text + spellingAdvice(name+"(")
	}
	if isAboutText := detail != nil && detail.SQL() != ""; isAboutText || strings.HasPrefix(text, "DISTINCT aggregates") {
		text += spellingAdvice(sql)
	}
	return text
}

// placeIn says where the rest of a statement begins.
func placeIn(sql, rest string) string {
	before := sql[:max(0, len(sql)-len(rest))]
	line := before[strings.LastIndexByte(before, '\n')+1:]
	return fmt.Sprintf("at line %d, column %d", strings.Count(before, "\n")+1, utf8.RuneCountInString(line)+1)
}

func (r *run) prepareError(err error) error {
	if name, found := strings.CutPrefix(messageOf(err), "no such column: "); found {
		if meant := r.columnLike(name); meant != "" {
			return &misspeltColumnError{err, meant}
		}
	}
	if _, name, found := strings.Cut(err.Error(), "no such table: "); found {
		return r.errNoTable(name)
	}
	// SQLite says these before it asks the authorizer.
	if strings.Contains(err.Error(), "cannot modify") || strings.Contains(err.Error(), "may not be modified") {
		return errOnlySelect()
	}
	return err
}

func (r *run) errNoTable(name string) error {
	view, isHistory := strings.CutSuffix(strings.TrimPrefix(strings.ToLower(name), "temp."), definition.HistorySuffix)
	l := r.catalog.Find(view)
	switch {
	case l == nil:
	case !mayQueryView(l, r.who):
		return errMayNotRead(view)
	case l.Shown() == nil:
		return firn.Errorf(firn.ErrProgram, "the view %s has no rows: %s", view, l.Trouble)
	case isHistory && !l.Shown().History:
		return firn.Errorf(firn.ErrNotFound, "the view %s keeps no history; define it with history: true", view)
	}
	err := errNoView(r.catalog, r.who, "table", name, r.builtInTables()...)
	return firn.Errorf(firn.ErrNotFound, "%v%s", err, spellingAdvice(r.SQL)) // as for unnest(x)
}

func errNoView(c *schema.Catalog, who Caller, noun, name string, others ...string) error {
	for i := range c.Views {
		if mayQueryView(&c.Views[i], who) {
			others = append(others, c.Views[i].Name)
		}
	}
	if len(others) == 0 {
		return firn.Errorf(firn.ErrNotFound, "there is no %s %.64q; firn view suggest CATEGORY prints a definition", noun, name)
	}
	return firn.Errorf(firn.ErrNotFound, "there is no %s %.64q; available: %s", noun, name, strings.Join(others, ", "))
}

func (x *Executor) errUnbuilt(l *schema.View) error {
	head, _ := x.engine.Head()
	if l.Serving != nil {
		return firn.Errorf(firn.ErrUnavailable, "the view %s uses the old upcasters until it is rebuilt, but the events table uses the new ones; join them later, or query the view alone", l.Name)
	}
	if build := l.Describe(head).Building; l.Trouble == "" && build != nil {
		return firn.Errorf(firn.ErrUnavailable, "the view %s is being built on this node: %d %%, position %d of %d; try again later, or use another node",
			l.Name, 100*build.Position/max(1, build.Head), build.Position, build.Head)
	}
	return firn.Errorf(firn.ErrUnavailable, "the view %s has no rows on this node: %s", l.Name, l.Trouble)
}

func errLags(l *schema.View, needs firn.Position, waited time.Duration) error {
	if l.Serving.Position >= needs || l.Serving.Refolds {
		return firn.Errorf(firn.ErrTimeout, "after %v the view %s is still recomputing rows whose events were hidden; try again later", waited, l.Name)
	}
	return firn.Errorf(firn.ErrTimeout, "after %v the view %s has reached position %d, but the query needs %d; try again later, or use the local option to accept stale rows",
		waited, l.Name, l.Serving.Position, needs)
}

// errPaused is for a query that a paused view cannot answer.
func errPaused(l *schema.View, needs firn.Position) error {
	if l.Serving.Position >= needs || l.Serving.Refolds {
		return firn.Errorf(firn.ErrUnavailable, "the view %s has yet to remove hidden events from its rows, and is paused on this node: %s", l.Name, l.Trouble)
	}
	return firn.Errorf(firn.ErrUnavailable, "the view %s is paused on this node at position %d, but the query needs %d: %s. Until then, use another node, or the local option to accept stale rows",
		l.Name, l.Serving.Position, needs, l.Trouble)
}

// isEndedByDoor reports whether a door has cancelled a call at its caller's timeout.
func isEndedByDoor(ctx context.Context) bool {
	return errors.Is(ctx.Err(), context.Canceled) && errors.Is(context.Cause(ctx), context.DeadlineExceeded)
}
