package lookup

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
	"github.com/firndb/firn/internal/testing/planted"
)

// Condition is a [firn.Condition] in terms of stored events. The caller knows the events up to After
// that match Read. All others that match Query conflict with it.
type Condition struct {
	Query, Read *match.Query
	After       firn.Position
	Streams     *firn.Condition // says which streams count
	HiddenToo   bool            // hidden events count, also those that are gone; no node has swept any since After
}

// AppendCondition compiles an append's condition.
func AppendCondition(rules *match.Rules, c *firn.Condition) (Condition, error) {
	if planted.Is(planted.DerivedUnguarded) {
		rules = new(match.Rules)
	}
	q, err := rules.Compile(c.FailIfEventsMatch)
	cond := Condition{Query: q, Read: q, After: c.After, Streams: c}
	if err == nil && !c.History.IsZero() {
		cond.Read = q.Before(c.After)
	}
	return cond, err
}

// ScheduleCondition compiles a schedule's condition.
func ScheduleCondition(rules *match.Rules, c *firn.Condition) Condition {
	q := rules.CompileInForce(c.FailIfEventsMatch)
	return Condition{Query: q, Read: q, After: c.After, Streams: c}
}

// ScheduleConditionAfter is ScheduleCondition for all events after a position, visible or not.
func ScheduleConditionAfter(rules *match.Rules, c *firn.Condition, after firn.Position) Condition {
	cond := ScheduleCondition(rules, c)
	cond.After, cond.HiddenToo = max(after, c.After), true
	return cond
}

// From returns the first position that may have a conflicting event.
func (cond *Condition) From() firn.Position {
	if cond.Read != cond.Query {
		return 1
	}
	return cond.After + 1
}

// Conflicts reports whether a stored event would fail the condition if it were visible.
func (cond *Condition) Conflicts(found *Event) (d record.Draft, conflicts bool, err error) {
	if d, err = record.ParseDraft(found.Client); err != nil {
		return d, false, keys.DamagedRecord(&found.Node, found.Stream, err)
	}
	known := found.Node.Position <= cond.After && cond.Read.Matches(found.Stream, &d)
	return d, !known && cond.Query.Matches(found.Stream, &d), nil
}

// Question identifies a condition, among those of one epoch.
func (cond *Condition) Question() command.Question {
	c := *cond.Streams
	c.After, c.History = cond.After, firn.ID{}
	b := record.AppendCondition(make([]byte, 0, 256), &c)
	for _, name := range []string{c.Stream, c.Category, c.Prefix} {
		b = codec.AppendBytes(b, name)
	}
	b = binary.AppendUvarint(b, uint64(cond.From()))
	if cond.HiddenToo {
		b = append(b, 1)
	}
	sum := sha256.Sum256(b)
	return command.Question(sum[:])
}

// ContentQuestion asks whether an archived event has other content than the draft with its id.
func ContentQuestion(p firn.Position) (q command.Question) {
	binary.BigEndian.PutUint64(q[8:], uint64(p))
	return q
}

// MayCover reports whether a posting's stream may be one that a condition covers.
func MayCover(c *firn.Condition, p keys.Posting) bool {
	if p.Stream != "" {
		return c.Covers(p.Stream)
	}
	return p.MayBeginWith(cmp.Or(c.Stream, c.Category, c.Prefix))
}

// MatchEpoch returns the epoch in which a search of this state stays valid.
func (s *State) MatchEpoch() command.MatchEpoch {
	return command.MatchEpoch{Loosenings: s.Loosenings, RulesAt: s.Definitions.RulesAt}
}
