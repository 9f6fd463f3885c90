package typecheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/internal/shell"
)

// suspectsMax limits the memory of an answer, for each type of its question.
const suspectsMax = 64

const (
	archiveWaitMax = time.Second
	archiveRetry   = 10 * time.Second // how long an answer holds for which archived events were skipped
)

// answer is what a search has found. It does not change.
type answer struct {
	refusal    string // "": no type is misspelt
	isDeclared bool   // all types are, so no event matters

	expires time.Time // zero: never

	head, definedAt firn.Position
	listed          int      // the number of types in the catalog
	suspects        []string // those of them that resemble one of the question, and that the scope lacks
}

// search answers a question. It continues the earlier answer, which may be nil, if it can.
func (c *Checker) search(ctx context.Context, q *question, earlier *answer) (*answer, error) {
	s, before := search{question: q, engine: c.Engine}, c.Engine.Sight(time.Time{})
	a := &answer{head: before.Head(), definedAt: before.DefinedAt()}
	loadDefinitions := sync.OnceFunc(func() {
		s.declared = c.Declared(q.overlaps)
		s.renamed = s.declared.Upcasters.Types(q.overlaps)
	})
	if !earlier.continuesTo(a) {
		loadDefinitions()
		if a.isDeclared = !slices.ContainsFunc(q.types, s.isUndeclared); a.isDeclared {
			return a, nil
		}
	}
	sight, listed, err := c.catalog.update(ctx, &c.Options)
	if err != nil {
		return nil, err
	}
	if a.listed = len(listed.types); sight.DefinedAt() == a.definedAt { // or the definitions must be loaded again next time
		a.head = sight.Head()
	}
	hasNewSuspect := func(typ string) bool { return resembling(typ, listed.types[earlier.listed:]) != nil }
	if earlier.continuesTo(a) && earlier.head >= c.Engine.SearchedThrough() && !slices.ContainsFunc(q.types, hasNewSuspect) {
		a.suspects, a.expires = earlier.suspects, earlier.expires
		if found, err := q.firstOf(ctx, sight, a.suspects, earlier.head, sight.Head()); found == "" || err != nil {
			return a, err
		}
		a.suspects, a.expires = nil, time.Time{}
	}
	loadDefinitions()
	s.sight, s.listed = sight, listed
	for _, typ := range q.types {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		verdict, suspects, err := s.evaluate(ctx, typ)
		if err != nil {
			return nil, err
		}
		if a.suspects = append(a.suspects, suspects...); verdict != (namecheck.Verdict{}) {
			a.refusal = q.describe(typ, verdict)
			break
		}
	}
	if s.hasSkipped {
		a.expires = c.Now().Add(archiveRetry)
	}
	return a, nil
}

// continuesTo reports whether only new events can make a later answer differ.
func (a *answer) continuesTo(later *answer) bool {
	return a != nil && a.refusal == "" && !a.isDeclared && a.definedAt == later.definedAt
}

// resembling returns the types that may be meant by another.
func resembling(typ string, types []string) (all []string) {
	alone := namecheck.Hint(typ, nil)
	for i := 0; i < len(types) && len(all) < suspectsMax; i++ {
		if namecheck.Hint(typ, types[i:i+1]) != alone {
			all = append(all, types[i])
		}
	}
	return all
}

// search has what is known while one question is answered from the start.
type search struct {
	*question
	engine   *engine.Engine
	sight    engine.Sight
	listed   listing
	declared namecheck.Declared
	renamed  []string // the types that upcasters name

	hasSkipped bool // archived events
}

// isUndeclared reports whether no definition names a type, and the append does not write it.
func (s *search) isUndeclared(typ string) bool {
	isWritten := slices.ContainsFunc(s.written, func(w writtenType) bool { return w.typ == typ })
	return !isWritten && !s.declared.Declares([]string{s.category}, typ) && !slices.Contains(s.renamed, typ)
}

// evaluate returns why a type is misspelt. If it is not, an event of one of the suspects may change that.
func (s *search) evaluate(ctx context.Context, typ string) (none namecheck.Verdict, suspects []string, _ error) {
	if !s.isUndeclared(typ) {
		return none, nil, nil
	}
	t := namecheck.Type{Name: typ, Categories: []string{s.category}, Beside: s.types, Stored: slices.Clone(s.renamed)}
	for _, w := range s.written {
		if s.category == "" || s.category == w.category {
			t.Stored = append(t.Stored, w.typ)
		}
	}
	suspects = slices.DeleteFunc(resembling(typ, s.listed.types), func(other string) bool { return slices.Contains(s.types, other) })
	verdict := s.declared.Check(t)
	if verdict == none && len(suspects) == 0 {
		return none, nil, nil
	}
	mayExist := s.listed.isPartial || slices.Contains(s.listed.types, typ)
	if mayExist {
		if found, err := s.findAny(ctx, []string{typ}); found != "" || err != nil {
			return none, nil, err
		}
	}
	found, err := s.findAny(ctx, suspects)
	if found != "" {
		t.Stored = append(t.Stored, found)
		verdict = s.declared.Check(t)
	}
	if verdict == none || err != nil {
		return none, suspects, err
	}
	if mayExist && (s.sight.MayHide() || s.hasSkipped) {
		if hidden, err := s.hasHidden(ctx, typ); hidden || err != nil {
			return none, nil, err
		}
	}
	return verdict, nil, nil
}

// findAny returns one of some types that a visible event has, or "". It skips the archived events if the
// bucket fails or is slow, because appends must not depend on that.
func (s *search) findAny(ctx context.Context, types []string) (string, error) {
	archived := min(s.engine.SearchedThrough(), s.sight.Head())
	found, err := s.firstOf(ctx, s.sight, types, archived, s.sight.Head())
	if found != "" || err != nil || archived == 0 {
		return found, err
	}
	limited, cancel := context.WithTimeout(ctx, archiveWaitMax)
	defer cancel()
	found, err = s.firstOf(limited, s.sight, types, 0, archived)
	if engine.FromArchive(err) || err != nil && limited.Err() != nil {
		s.hasSkipped = true
		return "", ctx.Err()
	}
	return found, err
}

// firstOf returns the first of some types that a visible event between two positions has, or "".
func (s *scope) firstOf(ctx context.Context, sight engine.Sight, types []string, after, through firn.Position) (string, error) {
	allowed, denied := s.prefixes()
	if len(types) == 0 || len(allowed) == 0 {
		return "", nil
	}
	for count, err := range sight.Count(ctx, engine.CountQuery{From: after + 1, To: through, StreamPrefixes: allowed, ExceptPrefixes: denied, Types: types}) {
		return count.Type, err
	}
	return "", nil
}

// hasHidden also sees skipped, deleted and expired events, which show as well as others that a type is spelt right.
func (s *search) hasHidden(ctx context.Context, typ string) (bool, error) {
	allowed, _ := s.prefixes()
	for stored, err := range s.engine.RecordsWithHidden(ctx, firn.Query{All: true, StreamPrefixes: allowed, Types: []string{typ}}) {
		if err != nil || s.has(stored.Stream) {
			return err == nil, err
		}
	}
	return false, nil
}

// describe recommends the schema true, because that accepts every event, even one that is not JSON.
func (s *scope) describe(typ string, verdict namecheck.Verdict) string {
	declare := "echo true | firn schema create - --type " + shell.Quote(typ)
	if s.category != "" {
		declare += " --category " + shell.Quote(s.category)
	}
	why := verdict.After(fmt.Sprintf("the condition would never match: no event has the type %q", typ))
	return fmt.Sprintf("%s (if the name is right, declare it: %s)", why, declare)
}

// unchecked returns the error for an append whose search has failed.
func unchecked(cause error) error {
	const remedy = "nothing was stored; try again, or give the types a schema, which needs no check"
	switch {
	case errors.Is(cause, context.DeadlineExceeded):
		return firn.Errorf(firn.ErrTimeout, "the request timed out while the types of its condition were checked for misspellings; %s", remedy)
	case errors.Is(cause, firn.ErrConflict): // which the caller would take for its condition's
		return firn.Errorf(firn.ErrBusy, "events keep being removed while the types of a condition are checked for misspellings; %s", remedy)
	}
	return cause
}
