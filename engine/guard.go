package engine

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/planted"
)

// guard is a condition in terms of stored events. The caller knows the events up to after
// that match read; all others that match query stand in its way.
type guard struct {
	query, read *match.Query
	after       firn.Position
	streams     *firn.Condition // says which streams count
	hiddenToo   bool            // hidden events count, also those that are gone; no node has swept any after after
}

// conditionGuard returns the guard of an append's condition.
func conditionGuard(rules *match.Rules, c *firn.Condition) (guard, error) {
	if planted.Is(planted.DerivedUnguarded) {
		rules = new(match.Rules)
	}
	q, err := rules.Compile(c.FailIfEventsMatch)
	g := guard{query: q, read: q, after: c.After, streams: c}
	if err == nil && !c.History.IsZero() {
		g.read = q.Before(c.After)
	}
	return g, err
}

// visibleGuard returns the guard of a schedule's condition.
func visibleGuard(rules *match.Rules, c *firn.Condition) guard {
	q := rules.CompileInForce(c.FailIfEventsMatch)
	return guard{query: q, read: q, after: c.After, streams: c}
}

// appendedGuard is visibleGuard for all events after a position, visible or not.
func appendedGuard(rules *match.Rules, c *firn.Condition, after firn.Position) guard {
	g := visibleGuard(rules, c)
	g.after, g.hiddenToo = max(after, c.After), true
	return g
}

// from returns the first position that may have a conflicting event.
func (g *guard) from() firn.Position {
	if g.read != g.query {
		return 1
	}
	return g.after + 1
}

// conflicts reports whether a stored event would fail the condition if it were visible.
func (g *guard) conflicts(found *lookup.Event) (d record.Draft, conflicts bool, err error) {
	if d, err = record.ParseDraft(found.Client); err != nil {
		return d, false, keys.DamagedRecord(&found.Node, found.Stream, err)
	}
	known := found.Node.Position <= g.after && g.read.Matches(found.Stream, &d)
	return d, !known && g.query.Matches(found.Stream, &d), nil
}
