package constraints

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/snapshot"
)

const (
	loadsMax     = 8192
	loadTries    = 4
	loaderLinger = 20 * time.Millisecond

	// A firing waits so long for a load. Then it is passed over, so that other schedules fire.
	firingPatience = time.Second
	failureMemory  = 5 * time.Second // for so long after a load has failed
)

// park lets a request wait for a stream's load, without holding up its other streams. It also starts
// to load those whose rules have changed. It needs Checker.mu.
func (c *Checker) park(r *request, s *stream, by Definitions) {
	if s.slowReads > 0 {
		c.bucketFailedAt = time.Now()
		r.fail(errSlowBucket(s.name))
		return
	}
	if c.loads >= loadsMax && s.loadBegan.IsZero() {
		r.fail(firn.Errorf(firn.ErrBusy, "the states of %d streams are already being loaded to check constraints, which is the limit; nothing was stored, try again", c.loads))
		return
	}
	s.parked = append(s.parked, r)
	c.startLoad(s)
	for _, p := range r.places {
		if c.loads < loadsMax && !p.stream.isLoaded(by) {
			c.startLoad(p.stream)
		}
	}
	if r.isFire {
		time.AfterFunc(firingPatience, func() { c.giveUp(r, s) })
	}
}

// startLoad needs Checker.mu.
func (c *Checker) startLoad(s *stream) {
	if !s.loadBegan.IsZero() || c.ctx.Err() != nil {
		return
	}
	c.pin(s)
	c.loads++
	s.loadBegan = time.Now()
	forgotten := s.forgotten
	load := func() {
		loaded, err := c.load(c.watchBucket(s), s.name)
		answerAll(c.endLoad(s, forgotten, loaded, err))
	}
	select {
	case c.toLoad <- load:
	default:
		c.running.Go(func() { c.keepLoading(load) })
	}
}

// keepLoading waits a little for further loads, because growing a new stack is a tenth of a load's cost.
func (c *Checker) keepLoading(load func()) {
	for {
		load()
		select {
		case load = <-c.toLoad:
		case <-time.After(loaderLinger):
			return
		}
	}
}

func (c *Checker) load(ctx context.Context, name string) (loaded state, err error) {
	c.o.Loaded()
	for range loadTries {
		if loaded, err = c.tryLoad(ctx, name); !noevents.Is(err) && !errors.Is(err, firn.ErrConflict) {
			return loaded, err
		}
	}
	return loaded, firn.Errorf(firn.ErrBusy, "events of the stream %q kept being removed while its state was loaded to check constraints; nothing was stored, try again", name)
}

func (c *Checker) tryLoad(ctx context.Context, name string) (state, error) {
	definitions := c.o.Definitions()
	protections, _ := definitions.Protections()
	fold := protections[firn.Category(name)].Constrained
	if fold == "" { // its requests will not need it
		return state{}, nil
	}
	computed, end, err := definitions.Load(ctx, fold, name)
	if end == (engine.StreamEnd{}) {
		var failed error
		if end, failed = c.o.Engine.Sight(time.Now()).End(name); failed != nil {
			return state{}, failed
		}
	}
	loaded := state{rules: definitions.Rules(firn.Category(name)), base: end.Base, rounded: computed.Rounded}
	loaded.json, loaded.unsaved.events = computed.State, uint32(min(computed.Events, snapshot.EveryDefault))
	switch {
	case end.Limited:
		loaded.closed = hasRetention(fold, name)
	case errors.Is(err, firn.ErrProgram), errors.Is(err, firn.ErrTooLarge):
		loaded.closed = hasNoState(fold, name, err)
	case noevents.Is(err) && end.Empty:
	case err != nil:
		return state{}, err
	}
	return loaded, nil
}

// endLoad returns the requests that fail with the load.
func (c *Checker) endLoad(s *stream, forgotten int, loaded state, err error) (failed []*request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.unpin(s)
	parked := s.parked
	s.parked, s.loadBegan, s.failedAt = nil, time.Time{}, time.Time{}
	c.loads--
	c.noteBucket(s, err)
	c.evict(c.o.StateBytes - cap(loaded.json))
	if c.ctx.Err() != nil {
		err = errClosed
	} else if most := 2 * c.o.StateBytes; err == nil && c.stateBytes+cap(loaded.json) > most {
		err = firn.Errorf(firn.ErrBusy, "the stream states needed by waiting appends exceed %d bytes; nothing was stored. Try again, or append to fewer streams with constraints at once", most)
	}
	if err != nil {
		s.failedAt = time.Now()
		return c.failAll(parked, err)
	}
	if s.forgotten == forgotten {
		c.setCommitted(s, loaded)
	}
	c.pushFront(parked)
	return nil
}

// failAll is for requests that are in no queue. It needs Checker.mu.
func (c *Checker) failAll(all []*request, err error) []*request {
	for _, r := range all {
		r.fail(err)
		c.release(r)
	}
	return all
}

// giveUp answers a Fire that still waits for a load.
func (c *Checker) giveUp(r *request, s *stream) {
	c.mu.Lock()
	i := slices.Index(s.parked, r)
	if i >= 0 {
		s.parked = slices.Delete(s.parked, i, i+1)
		r.fail(firn.Errorf(firn.ErrBusy, "the state of the stream %q is still being loaded to check constraints", s.name))
		c.release(r)
	}
	c.mu.Unlock()
	if i >= 0 {
		r.answer()
	}
}

// Stalls reports whether writes need a state whose load takes long, or has just failed, or an index
// of unique values that is being built.
func (c *Checker) Stalls(writes []command.Write) bool {
	if slices.ContainsFunc(writes, func(w command.Write) bool { return c.awaitsBuild(&w) }) {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(writes, func(w command.Write) bool {
		s := c.streams[string(w.Stream)]
		if s == nil || len(w.Records) == 0 {
			return false
		}
		takesLong := !s.loadBegan.IsZero() && time.Since(s.loadBegan) >= firingPatience
		return takesLong || s.slowReads > 0 || time.Since(s.failedAt) < failureMemory
	})
}
