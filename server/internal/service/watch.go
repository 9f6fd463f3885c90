package service

import (
	"iter"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/server/internal/security"
)

// watch is a long-running call that ends when its caller loses the right to
// make it.
type watch struct {
	// Set by Callers.watch, then only read.
	callers *Callers
	who     principal
	allowed func(*security.Table, time.Time) error
	onCut   func()
	gone    chan struct{} // closed when the call must end
	until   time.Time     // the end of a provider's token; zero: the caller has none

	timer *time.Timer // for until; guarded by Callers.mu

	checked atomic.Pointer[security.Table] // the latest one

	once sync.Once
	err  error // why; may be read once gone is closed
}

// watch registers a long-running call of a caller; unwatch removes it. onCut,
// which may be nil, is called if the call must end.
func (c *Callers) watch(who principal, onCut func()) *watch {
	return c.watchWhile(who, who.checkUnchanged, onCut)
}

// watchWhile is like watch, but the call ends only once allowed returns an error.
func (c *Callers) watchWhile(who principal, allowed func(*security.Table, time.Time) error, onCut func()) *watch {
	w := &watch{callers: c, who: who, allowed: allowed, onCut: onCut, gone: make(chan struct{}), until: who.ProviderTokenEnd(who.caller)}
	c.mu.Lock()
	c.running[w] = struct{}{}
	w.startTimer()
	c.mu.Unlock()
	w.check(c.latest.Load(), c.now()) // the users may have changed since the call was checked
	return w
}

func (c *Callers) unwatch(w *watch) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.running, w)
	if w.timer != nil {
		w.timer.Stop()
	}
}

// startTimer ends the call with its caller's token. usersTask knows only the end dates that are
// stored. The caller holds Callers.mu.
func (w *watch) startTimer() {
	if w.until.IsZero() {
		return
	}
	c := w.callers
	w.timer = time.AfterFunc(w.until.Sub(c.now()), func() {
		if w.ended() != nil {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if _, running := c.running[w]; running { // the clock was set back
			w.startTimer()
		}
	})
}

func (c *Callers) watches() []*watch {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Keys(c.running))
}

// recheck compares the rights of all long-running calls with a new table.
func (c *Callers) recheck(t *security.Table, now time.Time) {
	c.rechecks.Add(1)
	for _, w := range c.watches() {
		w.check(t, now)
	}
}

// RecheckCalls ends the long-running calls whose tokens the issuers no longer accept.
func (c *Callers) RecheckCalls() {
	if t := c.latest.Load(); t != nil {
		c.recheck(t, c.now())
	}
}

// EndCalls ends all long-running calls that came through a door.
func (c *Callers) EndCalls(why error) {
	for _, w := range c.watches() {
		w.end(why)
	}
}

// check ends the call if its caller no longer has the right to make it.
func (w *watch) check(t *security.Table, now time.Time) {
	if err := w.allowed(t, now); err != nil {
		w.end(err)
	}
}

func (w *watch) end(why error) {
	w.once.Do(func() {
		w.err = why
		close(w.gone)
		if w.onCut != nil {
			w.onCut()
		}
	})
}

// ended returns why the call must end, or nil. It looks at the users itself: the call may
// have read events from after a change that usersTask has not seen yet, or from after the end
// of its token.
func (w *watch) ended() error {
	if t, err := w.callers.currentTable(); err == nil && (w.checked.Swap(t) != t || !w.until.IsZero()) {
		w.check(t, w.callers.now())
	}
	select {
	case <-w.gone:
		return w.err
	default:
		return nil
	}
}

// checkUnchanged returns an error if a caller may not continue what it has started.
func (who principal) checkUnchanged(t *security.Table, now time.Time) error {
	current, err := t.Resolve(who.caller, now)
	if err != nil {
		return err
	}
	if current.Name != who.Name || !current.SameRights(who.Account) && !planted.Is(planted.RightsCheckedOnce) {
		return firn.Errorf(firn.ErrForbidden, "the permissions of the user %s changed; retry to continue with the new permissions", current.Name)
	}
	return nil
}

// whileAllowed forwards a sequence until the caller loses the right to read it.
func whileAllowed[T any](g Guard, who principal, all iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if until := who.ProviderTokenEnd(who.caller); !until.IsZero() { // cheaper than a look at the clock for each item
			timer := time.AfterFunc(until.Sub(g.s.machineNow()), func() { g.s.Callers.rechecks.Add(1) })
			defer timer.Stop()
		}
		checked, rechecks := who.table, uint64(0)
		for one, err := range all {
			if t, n := g.s.Callers.latest.Load(), g.s.Callers.rechecks.Load(); err == nil && (t != checked || n != rechecks) {
				err = g.refused(who, who.checkUnchanged(t, g.s.machineNow()))
				checked, rechecks = t, n
			}
			if err != nil {
				failed[T](err)(yield)
				return
			}
			if !yield(one, nil) {
				return
			}
		}
	}
}
