package unique

import (
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/snapshot"
)

const (
	// pendingMax limits the reserved values of one build, which take about 200 bytes each.
	pendingMax = 100_000

	// ClaimsMax is the most claims of one [Attempt].
	ClaimsMax = pendingMax / 4

	// Patience is how long attempts wait for a build that is behind. Later ones then do not wait at all,
	// because each would hold up the other appends to its streams.
	Patience = 2 * time.Second
)

// ErrBehind says that a build has not caught up within [Patience].
var ErrBehind = errors.New("the index is being built, or has fallen behind")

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
	Yield    func() error             // called before each read of the disk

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
	Taken  Claim  // one of the attempt, which may have [Unknown] instead of its value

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

func hashOf(claim Claim) valueHash { return valueHash(maphash.Comparable(valueSeed, claim.Claim)) }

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

// Failure returns the error that keeps the index from answering an attempt, if there is one.
func (c *Claims) Failure(a *Attempt) error {
	x := c.index
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, claim := range a.Claims {
		if b := x.builds[claim.Build]; b != nil && b.status.err != nil {
			return b.status.err
		}
	}
	return x.broken
}

// Reserve reserves all values of an attempt or none. It may read the disk, but waits for nothing else.
// The error is that of the attempt's Yield.
func (c *Claims) Reserve(a *Attempt) (Answer, error) {
	answer, covered := c.reserveInMemory(a)
	if answer.Reservation == nil {
		return answer, nil
	}
	// The builds have all that reservations had at that time, so other attempts need not wait for the disk.
	for i, claim := range a.Claims {
		if err := a.Yield(); err != nil {
			answer.Reservation.End(0)
			return Answer{}, err
		}
		holder, err := covered[i].build.holder(&covered[i].salt, claim.Claim, a.InAppend)
		if isFirstOfBuild := i == 0 || claim.Build != a.Claims[i-1].Build; isFirstOfBuild && holder == "" && err == nil {
			claim.Claim = Unknown
			holder, err = covered[i].build.holder(&covered[i].salt, Unknown, a.InAppend)
		}
		if holder == "" && err == nil {
			continue
		}
		answer.Reservation.End(0)
		isCurrent := a.Awaited > 0 && covered[i].position >= a.Awaited || planted.Is(planted.FreedValueRefused)
		if holder != "" && isCurrent {
			return Answer{Term: answer.Term, Holder: holder, Taken: claim}, nil
		}
		return Answer{}, nil // the task reports an error, and builds the files again
	}
	return answer, nil
}

// coverage is a build at one time.
type coverage struct {
	build *build
	status
}

// reserveInMemory looks only at other reservations. It also returns what each claim's build covered then.
func (c *Claims) reserveInMemory(a *Attempt) (Answer, []coverage) {
	term, _, err := c.index.o.Log.Leadership()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || term != c.term {
		return Answer{}, nil
	}
	c.dropUnused()
	covered := make([]coverage, len(a.Claims))
	for i, claim := range a.Claims {
		covered[i].build, covered[i].status = c.index.find(claim.Build)
		if blocker, isFree := c.check(a, claim, &covered[i].status); !isFree {
			return Answer{blocker: blocker}, nil
		}
	}
	r := &Reservation{ended: make(chan struct{})}
	for _, claim := range a.Claims {
		p, value := c.pending[claim.Build], hashOf(claim)
		p.byValue[value], p.order = append(p.byValue[value], reserved{r, claim.Stream}), append(p.order, value)
	}
	return Answer{Term: term, Reservation: r}, covered
}

func (c *Claims) check(a *Attempt, claim Claim, s *status) (blocker *Reservation, isFree bool) {
	lacksEarlierTerms := s.position < c.began && !planted.Is(planted.IndexLagsNewLeader)
	if !s.answers(claim) || s.position < a.Changed || lacksEarlierTerms {
		return nil, false
	}
	p := c.pending[claim.Build]
	if p == nil {
		p = &pending{byValue: map[valueHash][]reserved{}}
		c.pending[claim.Build] = p
	}
	if p.prune(s.position); len(p.order) > 0 && len(p.order)+len(a.Claims) > pendingMax {
		return p.byValue[p.order[0]][0].Reservation, false
	}
	for _, other := range p.byValue[hashOf(claim)] {
		if other.matters(s.position) && !a.InAppend(other.stream) && !planted.Is(planted.ReservationIgnored) {
			return other.Reservation, false
		}
	}
	return nil, true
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
// the position for [Attempt.Awaited]. The error may be [ErrBehind].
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
	_, defined := x.o.Sources()
	limited, cancel := context.WithDeadline(ctx, x.behindSince(a.Claims, head).Add(Patience))
	defer cancel()
	err = x.await(limited, func() bool {
		if x.defined < defined || x.files != nil && x.files.failure() != nil {
			return false
		}
		return !slices.ContainsFunc(a.Claims, func(claim Claim) bool {
			b := x.builds[claim.Build] // nil: the definitions have changed, and so will the claim
			return b != nil && (!b.status.answers(claim) || !b.reaches(head))
		})
	})
	if err != nil && ctx.Err() == nil {
		return 0, ErrBehind
	}
	return head, err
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
