package count

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// Group is a number of events that agree in what a query counts by.
type Group struct {
	Category, Type string // "" unless the query counts by it
	Events         int64
	First          firn.Position
	Fault          *Fault // nil: the events were upcast, or their type was not asked for
}

// Fault is the first event of a group whose upcasters have failed.
type Fault struct {
	Stream   string
	Revision firn.Revision
	Err      *firn.Error
}

// tally is the result for one part. It does not change once it is complete.
type tally struct {
	groups []Group       // by First
	head   firn.Position // of the state in which they were counted
	ages   ages
	bytes  int
}

// ages says for how long the max ages of a part's streams hide the same events.
type ages struct {
	limited     bool          // some stream has a max age
	from, until int64         // µs, both included
	scavengedAt firn.Position // a scavenge applies the ages too, by the leader's clock

	expiringUntil int64 // µs; when the max ages that hide some of the part will hide all of it; 0: none does
}

func agesIn(s *lookup.State) ages {
	return ages{from: math.MinInt64, until: math.MaxInt64, scavengedAt: s.ScavengedAt()}
}

// add takes a max age into account, for events whose times are from first to last.
func (a *ages) add(maxAge, first, last, now int64) {
	a.limited = true
	switch {
	case now-maxAge < first:
		a.until = min(a.until, first+maxAge-1)
	case now-maxAge >= last:
		a.from = max(a.from, last+maxAge)
	default:
		a.from, a.until = now, now
		a.expiringUntil = max(a.expiringUntil, last+maxAge)
	}
}

func (a *ages) holdAt(s *lookup.State, now int64) bool {
	if !a.limited { // but a stream whose expired events were all removed may not have been seen
		return a.scavengedAt <= s.ScavengedAt()
	}
	return a.from <= now && now <= a.until && a.scavengedAt == s.ScavengedAt()
}

// tallier builds a tally.
type tallier struct {
	tally
	index map[groupKey]int
	last  int // the group of the previous event, which is often that of the next
}

type groupKey struct {
	category, typ string
	failed        bool
}

func (g *Group) key() groupKey { return groupKey{g.Category, g.Type, g.Fault != nil} }

// add counts more events. They may come in any order.
func (t *tallier) add(more Group) {
	if len(t.groups) == 0 || t.groups[t.last].key() != more.key() {
		var known bool
		if t.last, known = t.index[more.key()]; !known {
			more.Category = strings.Clone(more.Category)
			t.last, t.index[more.key()] = len(t.groups), len(t.groups)
			t.groups = append(t.groups, more)
			return
		}
	}
	g := &t.groups[t.last]
	g.Events += more.Events
	if more.First < g.First {
		g.First, g.Fault = more.First, more.Fault
	}
}

// About what these take in memory, beside their texts.
const (
	tallyBytes = 200
	faultBytes = 250
)

func (t *tallier) finish() *tally {
	done := t.tally
	slices.SortFunc(done.groups, func(a, b Group) int { return cmp.Compare(a.First, b.First) })
	done.bytes = tallyBytes + cap(done.groups)*int(unsafe.Sizeof(Group{}))
	for _, g := range done.groups {
		done.bytes += len(g.Category) + len(g.Type)
		if g.Fault != nil {
			done.bytes += faultBytes + len(g.Fault.Stream) + len(g.Fault.Err.Message)
		}
	}
	return &done
}
