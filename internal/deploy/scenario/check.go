package scenario

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/server"
)

// check returns nil if the expectation holds.
func (s *step) check(ctx context.Context, db *server.Embedded) *Failure {
	got, what, err := s.ask(ctx, db)
	if err != nil {
		return &Failure{File: s.place, Message: what + ": " + err.Error()}
	}
	if s.kind == "erase" {
		return nil
	}
	if s.kind != "state" {
		got = namedParts(got, s.want)
	}
	if got = spelledLike(got, s.want); jsonvalue.Equal(got, s.want) {
		return nil
	}
	return &Failure{File: s.place, Message: what + ": - expected, + actual", Diff: shortened(deploy.Diff(indented(s.want), indented(got)))}
}

// shortened returns the beginning of a long difference.
func shortened(diff string) string {
	const linesMax, lineBytesMax = 200, 1000
	var short strings.Builder
	lines := 0
	for line := range strings.Lines(diff) {
		if lines++; lines > linesMax {
			continue
		}
		if len(line) > lineBytesMax {
			line = strings.ToValidUTF8(line[:lineBytesMax], "") + "…\n"
		}
		short.WriteString(line)
	}
	if lines > linesMax {
		fmt.Fprintf(&short, "… and %s\n", dryrun.Count(uint64(lines-linesMax), "more line"))
	}
	return short.String()
}

// ask returns the store's answer as decoded JSON, and what it is.
func (s *step) ask(ctx context.Context, db *server.Embedded) (got any, what string, err error) {
	switch s.kind {
	case "state":
		var state firn.StreamState
		if state, err = db.State(ctx, firn.StateQuery{Stream: s.subject, Fold: s.fold}); err == nil {
			got, err = jsonvalue.Decode(state.State)
		}
		return got, "the state of " + s.subject, err
	case "rows":
		got, err = s.rows(ctx, db)
		return got, "the rows of " + s.subject, err
	case "sql":
		got, err = query(ctx, db, firn.SQLQuery{SQL: s.subject, FailOnWarning: true})
		return got, "the query", err
	case "events":
		got, err = events(ctx, db, s.subject)
		return got, "the events of " + s.subject, err
	}
	return nil, "erasing " + s.subject, erase(ctx, db, s.subject)
}

func (s *step) rows(ctx context.Context, db *server.Embedded) (any, error) {
	failures, err := db.ViewFailures(ctx, firn.ViewFailureQuery{View: s.subject})
	if err != nil {
		return nil, err
	}
	if n := uint64(len(failures)); n > s.failed {
		f := &failures[0]
		return nil, fmt.Errorf("%s, the first at %s/%d %s: %s", dryrun.Count(n, "failure"), f.Stream, f.Revision, f.Type, f.Reason)
	} else if n < s.failed {
		return nil, fmt.Errorf("%s, not %d", dryrun.Count(n, "failure"), s.failed)
	}
	// The view exists, so its name is plain.
	return query(ctx, db, firn.SQLQuery{SQL: `SELECT * FROM "` + s.subject + `" ORDER BY _key`, AllowIncomplete: s.failed > 0, FailOnWarning: s.failed == 0})
}

func query(ctx context.Context, db *server.Embedded, q firn.SQLQuery) (any, error) {
	result, err := db.SQL(ctx, q)
	if err != nil {
		return nil, err
	}
	rows := []any{}
	for _, values := range result.Rows {
		row := map[string]any{}
		for i, value := range values {
			if row[result.Columns[i].Name], err = jsonvalue.Decode(jsonapi.AppendSQLValue(nil, value)); err != nil {
				return nil, err
			}
		}
		rows = append(rows, row)
	}
	return rows, nil
}

func events(ctx context.Context, db *server.Embedded, stream string) (any, error) {
	all := []any{}
	for e, err := range db.Read(ctx, firn.Query{Stream: stream}) {
		if err != nil {
			return nil, err
		}
		if e.Fault != nil {
			return nil, fmt.Errorf("revision %d: %w", e.Revision, e.Fault)
		}
		e.Schema = max(e.Schema, 1)
		event, err := jsonvalue.Decode(jsonapi.EventIn(nil, &e))
		if err != nil {
			return nil, err
		}
		all = append(all, event)
	}
	return all, nil
}

// erase fails if the erasure has a sign that it has left personal data, even an uncertain one.
func erase(ctx context.Context, db *server.Embedded, subject string) error {
	done, err := db.Eraser().Erase(ctx, firn.EraseRequest{Subject: subject})
	if err != nil {
		return err
	}
	var signs []string
	for _, f := range done.Findings {
		if f.Kind != firn.FindingUnmatchedPath { // a test's few events need not have every field
			signs = append(signs, f.String())
		}
	}
	if signs != nil {
		return errors.New(strings.Join(signs, "; "))
	}
	return nil
}

// namedParts leaves only those columns of each row, or fields of each event, that the expected one names.
// A row beyond the expected ones stays whole.
func namedParts(got, want any) any {
	all, _ := got.([]any)
	wanted, _ := want.([]any)
	for i := range min(len(all), len(wanted)) {
		names, _ := wanted[i].(map[string]any)
		item, _ := all[i].(map[string]any)
		maps.DeleteFunc(item, func(name string, _ any) bool { _, named := names[name]; return !named })
	}
	return all
}

// spelledLike replaces each number and time that equals the expected one by its spelling there, so that
// the difference shows only what differs.
func spelledLike(got, want any) any {
	switch g := got.(type) {
	case map[string]any:
		wanted, _ := want.(map[string]any)
		for name := range g {
			g[name] = spelledLike(g[name], wanted[name])
		}
	case []any:
		wanted, _ := want.([]any)
		for i := range min(len(g), len(wanted)) {
			g[i] = spelledLike(g[i], wanted[i])
		}
	case json.Number:
		if jsonvalue.Equal(g, want) {
			return want
		}
	case string:
		if w, ok := want.(string); ok && sameTime(g, w) {
			return want
		}
	}
	return got
}

// sameTime ignores only the zeros with which Firn fills the fraction of a second.
func sameTime(got, want string) bool {
	a, errA := time.Parse(time.RFC3339Nano, got)
	b, errB := time.Parse(time.RFC3339Nano, want)
	return errA == nil && errB == nil && a.Format(time.RFC3339Nano) == b.Format(time.RFC3339Nano)
}

func indented(value any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	_ = e.Encode(value) // it was decoded from JSON
	return b.Bytes()
}
