package unique

import (
	"context"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/snapshot"
)

// pendingMax limits the reserved values of one build, which take about 200 bytes each.
const pendingMax = 100_000

// Claim is a value that an append gives to a stream that did not have it.
type Claim struct {
	snapshot.Claim
	Build  BuildID
	Stream string
}

// Attempt is the claims of one append.
type Attempt struct {
	Claims   []Claim
	InAppend func(stream string) bool // the caller has checked what these streams hold afterwards

	// Changed is the position of the last change by which streams can get values without an append:
	// of the definitions, or an erasure.
	Changed firn.Position

	// Awaited is the result of [Claims.Await], if the append's streams have not changed since. Else it is 0.
	Awaited firn.Position
}

// Answer has a Reservation or a Holder, or else the attempt must wait.
type Answer struct {
	Term        uint64 // in which the result is valid
	Reservation *Reservation

	Holder string // has held the value of Taken at some time since the attempt has waited
	Taken  Claim

	blocker *Reservation // which the attempt waits for; may be nil
}

// Reservation keeps other appends from values, until the index has them or their append has failed.
type Reservation struct {
	ended    chan struct{}
	storedBy atomic.Uint64 // a position; 0 if it was not stored
}

// End must be called once the append's result is known. storedBy is 0, or a position not before its events.
func (r *Reservation) End(storedBy firn.Position) {
	r.storedBy.Store(uint64(storedBy))
	close(r.ended)
}

// matters reports whether the values may be held, and be missing in a build that covers a position.
func (r *Reservation) matters(covered firn.Position) bool {
	select {
	case <-r.ended:
		return firn.Position(r.storedBy.Load()) > covered
	default:
		return true
	}
}

// pending is the reserved values of one build. They outlive a build whose files have failed.
type pending struct {
	byValue map[valueHash][]reserved
	order   []valueHash // one for each element of byValue's slices, the oldest first
}

type reserved struct {
	*Reservation
	stream string
}

// valueHash may be the same for two values. Then one waits for the other's reservation, and nothing else.
type valueHash uint64

var valueSeed = maphash.MakeSeed()

func (p *pending) prune(covered firn.Position) {
	for len(p.order) > 0 {
		value := p.order[0]
		all := p.byValue[value]
		if all[0].matters(covered) {
			return
		}
		if p.order = p.order[1:]; len(all) == 1 {
			delete(p.byValue, value)
		} else {
			p.byValue[value] = all[1:]
		}
	}
}

// Claims decides on the leader whether appends may have values.
type Claims struct {
	index *Index

	mu      sync.Mutex
	term    uint64
	began   firn.Position // all appends of earlier terms are at or before it
	defined firn.Position // of the definitions for which pending was last cleaned
	pending map[BuildID]*pending
}

// NewClaims returns claims that reserve nothing until [Claims.Await] was called in the node's term.
func NewClaims(x *Index) *Claims { return &Claims{index: x} }

// IsBuilt is [Index.IsBuilt].
func (c *Claims) IsBuilt(id BuildID) bool { return c.index.IsBuilt(id) }

// Reserve reserves all values of an attempt or none. It may read the disk, but waits for nothing else.
func (c *Claims) Reserve(a *Attempt) Answer {
	term, _, err := c.index.o.Log.Leadership()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || term != c.term {
		return Answer{}
	}
	c.dropUnused()
	values := make([]valueHash, len(a.Claims))
	for i, claim := range a.Claims {
		values[i] = valueHash(maphash.Comparable(valueSeed, claim.Claim))
		if answer, isFree := c.check(a, claim, values[i]); !isFree {
			return answer
		}
	}
	r := &Reservation{ended: make(chan struct{})}
	for i, claim := range a.Claims {
		p := c.pending[claim.Build]
		p.byValue[values[i]], p.order = append(p.byValue[values[i]], reserved{r, claim.Stream}), append(p.order, values[i])
	}
	return Answer{Term: term, Reservation: r}
}

func (c *Claims) check(a *Attempt, claim Claim, value valueHash) (_ Answer, isFree bool) {
	b, s := c.index.find(claim.Build)
	lacksEarlierTerms := s.position < c.began && !planted.Is(planted.IndexLagsNewLeader)
	if !s.complete || s.position < a.Changed || lacksEarlierTerms {
		return Answer{}, false
	}
	p := c.pending[claim.Build]
	if p == nil {
		p = &pending{byValue: map[valueHash][]reserved{}}
		c.pending[claim.Build] = p
	}
	if p.prune(s.position); len(p.order) >= pendingMax {
		return Answer{blocker: p.byValue[p.order[0]][0].Reservation}, false
	}
	for _, other := range p.byValue[value] {
		if other.matters(s.position) && !a.InAppend(other.stream) && !planted.Is(planted.ReservationIgnored) {
			return Answer{blocker: other.Reservation}, false
		}
	}
	holder, err := b.holder(&s.salt, claim.Claim, a.InAppend)
	isCurrent := a.Awaited > 0 && s.position >= a.Awaited || planted.Is(planted.FreedValueRefused)
	if holder != "" && isCurrent {
		return Answer{Term: c.term, Holder: holder, Taken: claim}, false
	}
	return Answer{}, holder == "" && err == nil // the task reports the error, and builds the files again
}

// dropUnused forgets the reservations for earlier definitions, whose verdicts apply no longer accepts.
func (c *Claims) dropUnused() {
	if _, defined := c.index.o.Engine.Protections(); defined == c.defined {
		return
	}
	var sources []Source
	sources, c.defined = c.index.o.Sources()
	maps.DeleteFunc(c.pending, func(id BuildID, _ *pending) bool {
		return !slices.ContainsFunc(sources, func(s Source) bool { return s.ID == id })
	})
}

// Await waits until an attempt that has got an answer without a result can get further. It returns
// the position for [Attempt.Awaited].
func (c *Claims) Await(ctx context.Context, a *Attempt, answer Answer) (firn.Position, error) {
	changed, err := c.beginTerm(ctx)
	if err != nil {
		return 0, err
	}
	if answer.blocker != nil {
		select {
		case <-answer.blocker.ended:
		case <-changed:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	x := c.index
	head, _ := x.o.Engine.Head()
	_, defined := x.o.Engine.Protections()
	return head, x.await(ctx, func() bool {
		if x.defined < defined || x.files != nil && x.files.failure() != nil {
			return false
		}
		return !slices.ContainsFunc(a.Claims, func(claim Claim) bool {
			b := x.builds[claim.Build] // nil: the definitions have changed, and so will the claim
			return b != nil && (!b.status.complete || !b.reaches(head))
		})
	})
}

// beginTerm notes where the earlier terms have ended, once for each term. It returns the channel of Leadership.
func (c *Claims) beginTerm(ctx context.Context) (<-chan struct{}, error) {
	log := c.index.o.Log
	term, changed, err := log.Leadership()
	c.mu.Lock()
	hasBegun := term == c.term
	c.mu.Unlock()
	if err != nil || hasBegun {
		return changed, err
	}
	if err := log.ReadIndex(ctx); err != nil {
		return nil, err
	}
	head, _ := c.index.o.Engine.Head()
	current, _, err := log.Leadership()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && current == term && term > c.term { // ReadIndex may have answered in another term
		c.term, c.began, c.pending = term, head, map[BuildID]*pending{}
	}
	return changed, err
}
