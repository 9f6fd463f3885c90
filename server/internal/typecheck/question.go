package typecheck

import (
	"cmp"
	"hash/maphash"
	"iter"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/server/internal/security"
)

// question asks whether the types of one condition are misspelt.
type question struct {
	scope
	key     uint64        // a hash of all that the answer depends on, apart from the store
	types   []string      // sorted
	written []writtenType // by the append and its schedules

	condition *firn.Condition
	schedule  *command.ScheduleOp // that has the condition; nil: the append has it
}

type writtenType struct{ category, typ string }

// scope is the streams whose types count for a condition: those of its category, as far as the caller may
// read them. A single stream would not do, since it mostly lacks the type that its condition waits for.
type scope struct {
	category string // "": the condition has none
	prefix   string
	reader   *security.Account // nil: the caller may read every stream with the prefix
}

func scopeOf(who *security.Account, c *firn.Condition) scope {
	s := scope{category: cmp.Or(c.Category, firn.LastCategory(cmp.Or(c.Stream, c.Prefix))), prefix: c.Prefix}
	if s.category != "" {
		s.prefix = s.category + "-"
	}
	if who != nil && !who.CoversAll(firn.RightRead, s.prefix) {
		s.reader = who
	}
	return s
}

func (s *scope) has(stream string) bool {
	return strings.HasPrefix(stream, s.prefix) && (s.reader == nil || s.reader.Covers(firn.RightRead, stream))
}

// prefixes returns how the names of the streams begin, and how they do not.
func (s *scope) prefixes() (allowed, denied []string) {
	if s.reader == nil {
		return []string{s.prefix}, nil
	}
	for _, prefix := range s.reader.Allowances(firn.RightRead) {
		if both, ok := access.Intersect(prefix, s.prefix); ok {
			allowed = append(allowed, both)
		}
	}
	return allowed, s.reader.Exceptions(firn.RightRead)
}

// overlaps reports whether the definitions of a category, or of all for "", apply to some of the streams.
func (s *scope) overlaps(category string) bool {
	both, ok := access.Intersect(category+"-", s.prefix)
	return category == "" || ok && (s.reader == nil || s.reader.CoversSome(firn.RightRead, both))
}

// HasTypes reports whether a condition of an append, or of one of its schedules, names a type.
func HasTypes(writes []command.Write) bool {
	for _, w := range allWrites(writes) {
		if w.Condition != nil && slices.ContainsFunc(w.Condition.FailIfEventsMatch, func(item firn.MatchItem) bool { return len(item.Types) > 0 }) {
			return true
		}
	}
	return false
}

// allWrites yields the writes of an append and of its schedules, each with its schedule or nil.
func allWrites(writes []command.Write) iter.Seq2[*command.ScheduleOp, *command.Write] {
	return func(yield func(*command.ScheduleOp, *command.Write) bool) {
		for i := range writes {
			op, own := writes[i].Schedule, writes[i:i+1]
			if op != nil {
				own = op.Writes
			}
			for j := range own {
				if !yield(op, &own[j]) {
					return
				}
			}
		}
	}
}

// questions yields one for each condition that names a type.
func questions(seed maphash.Seed, who *security.Account, writes []command.Write) iter.Seq[question] {
	return func(yield func(question) bool) {
		written := writtenTypes(writes)
		var ofAppend maphash.Hash
		ofAppend.SetSeed(seed)
		for _, w := range written {
			hashAll(&ofAppend, w.category, w.typ)
		}
		for op, w := range allWrites(writes) {
			if w.Condition == nil {
				continue
			}
			q := question{scope: scopeOf(who, w.Condition), types: typesOf(w.Condition), written: written, condition: w.Condition, schedule: op}
			h := ofAppend
			allowed, denied := q.prefixes()
			for _, names := range [][]string{{q.category, q.prefix}, q.types, allowed, denied} {
				hashAll(&h, names...)
			}
			if q.key = h.Sum64(); len(q.types) > 0 && !yield(q) {
				return
			}
		}
	}
}

func hashAll(h *maphash.Hash, names ...string) {
	maphash.WriteComparable(h, len(names))
	for _, name := range names {
		maphash.WriteComparable(h, name)
	}
}

func typesOf(c *firn.Condition) (types []string) {
	for _, item := range c.FailIfEventsMatch {
		types = append(types, item.Types...)
	}
	slices.Sort(types)
	return slices.Compact(types)
}

func writtenTypes(writes []command.Write) (all []writtenType) {
	for _, w := range allWrites(writes) {
		for _, b := range w.Records {
			d, _ := record.ParseDraft(b) // an invalid one is refused elsewhere
			all = append(all, writtenType{firn.LastCategory(string(w.Stream)), string(d.Type)})
		}
	}
	slices.SortFunc(all, func(a, b writtenType) int {
		return cmp.Or(cmp.Compare(a.typ, b.typ), cmp.Compare(a.category, b.category))
	})
	return slices.Compact(all)
}
