// Package typecheck refuses an append whose condition names a misspelt type. Such a condition matches
// nothing, so it would always hold. Package namecheck has the rule for what is misspelt.
//
// The answer depends on what the caller may read, so it is given before the log, and never in Apply.
//
// Most conditions cost no read. The [catalog] has the types of the whole store, and an answer holds until
// that gains a type or a definition changes. Only if some stream has a similar type is the store searched
// for it in the condition's [scope], and from then on only its new events. An append waits for a search.
// If its time runs out, the next search continues with the layer at which that one has stopped.
package typecheck

import (
	"context"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/server/internal/security"
)

const (
	// glanceEventsMax is how many new events Passes looks at.
	glanceEventsMax = 1 << 13

	entriesMax = 1 << 14
)

// Options has what a checker needs of a node.
type Options struct {
	Engine *engine.Engine
	Now    func() time.Time // from which the ages of events are calculated

	// Declared returns the upcasters, and the folds and schemas of the wanted categories.
	Declared func(wanted func(category string) bool) namecheck.Declared

	// CatchUp waits until the engine has all that was acknowledged.
	CatchUp func(context.Context) error
}

// Checker checks the appends to one engine. It is safe for concurrent use.
type Checker struct {
	Options
	catalog catalog
	seed    maphash.Seed

	mu      sync.RWMutex
	entries map[uint64]*entry // by the key of a question
}

type entry struct {
	searching chan struct{} // a lock, so that concurrent callers share one search
	answer    atomic.Pointer[answer]
}

// New returns a checker that knows no types yet.
func New(o Options) *Checker {
	c := &Checker{Options: o, seed: maphash.MakeSeed(), entries: map[uint64]*entry{}}
	c.catalog.init()
	return c
}

// Passes reports whether Check would return nil without waiting. It does not block.
func (c *Checker) Passes(who *security.Account, writes []command.Write) bool {
	for q := range questions(c.seed, who, writes) {
		if e := c.find(q.key); e == nil || !c.passes(e, &q.scope) {
			return false
		}
	}
	return true
}

// Check returns an ErrInvalid if a condition of a valid append, or of one of its schedules, names a
// misspelt type. who is nil for a caller in this process, who may read everything.
func (c *Checker) Check(ctx context.Context, who *security.Account, schedules engine.ScheduleCaller, writes []command.Write) error {
	if c.Passes(who, writes) {
		return nil
	}
	if retried, _ := isRetry(ctx, c.Engine, writes); retried { // an error matters only before a refusal
		return nil
	}
	for q := range questions(c.seed, who, writes) {
		refusal, err := c.refusal(ctx, &q)
		if refusal != "" { // this node may lack the type's first event, its declaration, or the append's first attempt
			if err := c.CatchUp(ctx); err != nil {
				return err
			}
			refusal, err = c.refusal(ctx, &q)
		}
		if err != nil {
			return unchecked(err)
		}
		if refusal == "" {
			continue
		}
		if retried, err := isRetry(ctx, c.Engine, writes); retried || err != nil {
			return err
		}
		if stored, err := isStored(c.Engine, schedules, &q); err != nil {
			return err
		} else if !stored {
			return firn.Errorf(firn.ErrInvalid, "%s", refusal)
		}
	}
	return nil
}

// answerOf returns nil if an entry has no answer, or that has expired.
func (c *Checker) answerOf(e *entry) *answer {
	a := e.answer.Load()
	if a != nil && !a.expires.IsZero() && c.Now().After(a.expires) {
		return nil
	}
	return a
}

// passes reports whether an entry's answer accepts its question, and still holds.
func (c *Checker) passes(e *entry, s *scope) bool {
	a := c.answerOf(e)
	if a == nil || a.refusal != "" {
		return false
	}
	sight := c.Engine.Sight(time.Time{})
	if a.head >= sight.Head() || a.isDeclared && a.definedAt == sight.DefinedAt() {
		return true
	}
	listed := c.catalog.latest.Load()
	if a.definedAt != sight.DefinedAt() || listed.end != sight.TypesEnd() || a.listed != len(listed.types) {
		return false
	}
	if len(a.suspects) == 0 {
		return true
	}
	if sight.Head()-a.head > glanceEventsMax || !sight.LacksTypesAfter(a.head, a.suspects, s.has) {
		return false
	}
	later := *a
	later.head = sight.Head()
	e.answer.CompareAndSwap(a, &later)
	return true
}

// refusal says which of a question's types is misspelt, or returns "".
func (c *Checker) refusal(ctx context.Context, q *question) (string, error) {
	e := c.findOrAdd(q.key)
	head, _ := c.Engine.Head()
	select {
	case e.searching <- struct{}{}:
		defer func() { <-e.searching }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	if c.passes(e, &q.scope) {
		return "", nil
	}
	earlier := c.answerOf(e)
	if earlier != nil && earlier.head >= head {
		return earlier.refusal, nil
	}
	var a *answer
	err := engine.RetryAfterLoss(func() (err error) {
		a, err = c.search(ctx, q, earlier)
		return err
	})
	if err != nil {
		return "", err
	}
	e.answer.Store(a)
	return a.refusal, nil
}

func (c *Checker) find(key uint64) *entry {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.entries[key]
}

func (c *Checker) findOrAdd(key uint64) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries[key] == nil {
		if len(c.entries) == entriesMax {
			for random := range c.entries {
				delete(c.entries, random)
				break
			}
		}
		c.entries[key] = &entry{searching: make(chan struct{}, 1)}
	}
	return c.entries[key]
}
