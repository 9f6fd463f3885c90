package presearch

import (
	"context"
	"errors"
	"math"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/record"
)

// Budgets, in the steps of [tagindex.Search.Spend].
const (
	quickSteps = 256     // about a millisecond at worst
	longSteps  = 1 << 15 // a longer search waits with the other long ones
)

const (
	restsPerLayer  = 128     // see restOf
	shortStream    = 32      // so many events of one stream are left to Apply
	roundsMax      = 3       // of searching what was appended during the round before
	slicePositions = 1 << 18 // after so many, a long search notes its progress for the next attempt
)

// restOf returns how many positions are left to Apply: 1,024, or fewer in a store with small layers.
func restOf(state *lookup.State) firn.Position {
	return firn.Position(state.Settings.LayerEvents / restsPerLayer)
}

// AllRecent reports, without compiling them, that the conditions of an append are all left to Apply.
func AllRecent(state *lookup.State, writes []command.Write) bool {
	head := state.Progress.Head
	recent := max(head-min(head, restOf(state)), state.Definitions.RulesAt)
	return !slices.ContainsFunc(writes, func(w command.Write) bool {
		return w.Schedule != nil || w.Condition != nil && w.Condition.After < recent
	})
}

var errBudget = errors.New("presearch: the budget is spent")

// Clearer finds out how far conditions have no match. It is safe for concurrent use.
type Clearer struct {
	store        *store.Store
	medium, long chan struct{} // permits: one element for each such search that runs
	misses       atomic.Pointer[sharedMisses]
	steps        atomic.Uint64
}

// sharedMisses has the results of long searches in one epoch.
type sharedMisses struct {
	epoch command.MatchEpoch

	mu                 sync.Mutex
	visible, hiddenToo tagindex.Misses
}

func (m *sharedMisses) use(cond *lookup.Condition, use func(*tagindex.Misses)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if cond.HiddenToo {
		use(&m.hiddenToo)
	} else {
		use(&m.visible)
	}
}

// NewClearer returns the Clearer of a store. Its long searches use at most half of the cores.
func NewClearer(s *store.Store) *Clearer {
	cores := runtime.GOMAXPROCS(0)
	return &Clearer{store: s, medium: make(chan struct{}, cores), long: make(chan struct{}, max(1, cores/2))}
}

// Steps returns the work of all searches that have ended.
func (c *Clearer) Steps() uint64 { return c.steps.Load() }

// Quickly is Clear for a caller that cannot wait. ok is false if the search is not short.
func (c *Clearer) Quickly(ctx context.Context, item command.Item, now func() time.Time) (_ command.Cleared, ok bool) {
	cleared, err := c.try(ctx, item, now, quickSteps)
	return cleared, err == nil
}

// Clear searches for the conditions of an item, however long that takes. now must not be after the time that
// an entry would get. It fails only if ctx ends or the store closes. If the store cannot be read,
// nothing is cleared: Apply then meets that error, and has the node repaired.
func (c *Clearer) Clear(ctx context.Context, item command.Item, now func() time.Time) (command.Cleared, error) {
	var cleared command.Cleared
	var err error
	tryInTurn := func(permits chan struct{}, budget int) {
		if !errors.Is(err, errBudget) {
			return
		}
		select {
		case permits <- struct{}{}: // it starts again, because the search before it may have been the same
			cleared, err = c.try(ctx, item, now, budget)
			<-permits
		case <-ctx.Done():
		}
	}
	select {
	case c.medium <- struct{}{}:
		cleared, err = c.try(ctx, item, now, longSteps)
		<-c.medium
	default: // a quick search waits for no other
		cleared, err = c.try(ctx, item, now, quickSteps)
		tryInTurn(c.medium, longSteps)
	}
	tryInTurn(c.long, math.MaxInt)
	if err != nil {
		return command.Cleared{}, c.store.Interrupted(ctx)
	}
	return cleared, nil
}

// attempt is a search for the conditions of one item, within a budget.
type attempt struct {
	command.Cleared
	store         *store.Store
	ctx           context.Context
	state         *lookup.State // always of Epoch
	misses        *sharedMisses
	spent, budget int
}

func (c *Clearer) try(ctx context.Context, item command.Item, now func() time.Time, budget int) (command.Cleared, error) {
	state := c.store.State()
	if state.Version < command.VersionCleared || state.Progress.Head <= restOf(state) {
		return command.Cleared{}, nil
	}
	all, err := c.conditionsOf(state, item)
	all = slices.DeleteFunc(all, func(cond lookup.Condition) bool { return c.isLeftToApply(state, &cond) })
	if err != nil || len(all) == 0 {
		return command.Cleared{}, err
	}
	a := &attempt{store: c.store, ctx: ctx, state: state, misses: c.misses.Load(), budget: budget}
	a.Epoch, a.Micros = state.MatchEpoch(), max(record.Micros(now()), state.Progress.Time)
	if a.misses == nil || a.misses.epoch != a.Epoch {
		a.misses = &sharedMisses{epoch: a.Epoch}
		c.misses.Store(a.misses)
	}
	err = a.clearAll(all)
	c.steps.Add(uint64(a.spent))
	a.Costly = a.Costly || a.spent > quickSteps
	return a.Cleared, err
}

// isLeftToApply reports whether a condition is so cheap that a search would only double its cost.
func (c *Clearer) isLeftToApply(state *lookup.State, cond *lookup.Condition) bool {
	recent := state.Progress.Head - restOf(state)
	return cond.From()-1 >= recent || c.store.TagIndex.RareThrough(state, cond.Query, cond.From()) >= recent
}

func (a *attempt) clearAll(all []lookup.Condition) (err error) {
	a.Ranges = make([]command.ClearedRange, len(all))
	for i := range all {
		a.Ranges[i] = command.ClearedRange{Question: all[i].Question(), Through: max(all[i].From()-1, a.state.ArchivedThrough())}
		all[i].After = 0 // a match that the caller knows ends the range too, since an erasure can make it conflict
	}
	for range roundsMax {
		for i := range all {
			if a.Ranges[i].Through, err = a.clear(&all[i], a.Ranges[i].Through); err != nil {
				return err
			}
		}
		newest := a.store.State()
		if newest.Progress.Head <= a.state.Progress.Head+restOf(newest) || newest.MatchEpoch() != a.Epoch {
			break
		}
		a.state = newest
	}
	return nil
}

// clear returns how far a condition has no match after a position.
func (a *attempt) clear(cond *lookup.Condition, after firn.Position) (through firn.Position, err error) {
	if short, err := a.isShortStream(cond); short || err != nil {
		return after, err
	}
	head := a.state.Progress.Head
	if through, err = a.unusedThrough(cond, after); through >= head-restOf(a.state) || err != nil {
		return max(through, after), err
	}
	slice := head
	if a.budget > longSteps {
		if err := a.catchUp(cond, after+1); err != nil {
			return 0, err
		}
		slice = slicePositions
	}
	f := NewFinder(a.ctx, a.store, cond, lookup.Positions{From: after + 1, To: head}, a.Micros)
	f.search.Spend = a.spend
	f.fetcher.Singly = true // decoding whole layers would make appends wait for the garbage collector
	a.misses.use(cond, func(m *tagindex.Misses) {
		if m.Skip(&f.search, a.state.Definitions.Rules(), a.Micros) {
			a.Costly = true
		}
	})
	for through = after; through < head && f.First.Position == 0; {
		through = min(max(through, f.search.Left.From-1)+slice, head)
		f.search.Left.To = through
		if err := f.Run(a.state); err != nil {
			return 0, err
		}
		if f.First.Position > 0 {
			through = f.First.Position - 1
		}
		a.misses.use(cond, func(m *tagindex.Misses) { m.Add(&f.search, through, a.Micros) })
	}
	a.Costly = a.Costly || f.search.Skipped // Apply would visit each of those events
	return through, nil
}

// unusedThrough is a shortcut for the commonest condition, which claims a new tag.
func (a *attempt) unusedThrough(cond *lookup.Condition, after firn.Position) (through firn.Position, err error) {
	err = a.store.WhileOpen(func() (err error) {
		through, err = a.store.TagIndex.UnusedThrough(a.state, cond.Query, after+1)
		return err
	})
	if err != nil {
		return 0, err
	}
	return through, a.spend(1)
}

// isShortStream reports whether Apply needs only a few look-ups for a condition on one stream.
// With tags, it may pass many postings before it compares one with the stream.
func (a *attempt) isShortStream(cond *lookup.Condition) (short bool, err error) {
	hasTags := slices.ContainsFunc(cond.Streams.FailIfEventsMatch, func(item firn.MatchItem) bool { return len(item.Tags) > 0 })
	if cond.Streams.Stream == "" || hasTags {
		return false, nil
	}
	err = a.store.WithReader(a.ctx, a.state, func(l *lookup.Reader) error {
		events, err := l.NextAt(cond.Streams.Stream, a.state.Progress.Head)
		short = events <= shortStream
		return err
	})
	if err != nil {
		return false, err
	}
	return short, a.spend(eventSteps)
}

// catchUp indexes the layers that each search would otherwise read again.
func (a *attempt) catchUp(cond *lookup.Condition, from firn.Position) error {
	return a.store.WithNewest(func(l *lookup.Reader) error {
		if l.State.Definitions.RulesAt != a.Epoch.RulesAt {
			return nil
		}
		return a.store.TagIndex.CatchUp(l, cond.Query, from)
	})
}

func (a *attempt) spend(steps int) error {
	if steps > a.budget-a.spent {
		return errBudget
	}
	a.spent += steps
	if a.spent%quickSteps >= steps {
		return nil
	}
	pebbledb.Yield()
	return a.store.Interrupted(a.ctx)
}
