package constraints

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/snapshot"
)

const (
	loadsMax     = 8192
	loadTries    = 4
	loaderLinger = 20 * time.Millisecond
)

// park lets a request wait for a stream's load, without holding up its other streams. It also starts
// to load those whose rules have changed. It needs Checker.mu.
func (c *Checker) park(r *request, s *stream, by Definitions) {
	if s.slowReads > 0 {
		c.bucketFailedAt = time.Now()
		r.fail(errSlowBucket(s.name))
		return
	}
	if !c.loads.Allows(r.party, 1) && s.loadBegan.IsZero() {
		r.fail(firn.Errorf(firn.ErrBusy, "the states of %d streams are already being loaded to check constraints, which is the limit; nothing was stored, try again", c.loads.Used()))
		return
	}
	s.parked = append(s.parked, r)
	c.startLoad(s, r.party)
	for _, p := range r.places {
		if c.loads.Allows(r.party, 1) && !p.stream.isLoaded(by) {
			c.startLoad(p.stream, r.party)
		}
	}
	if r.isFire {
		c.limitWait(r, s)
	}
}

// startLoad needs Checker.mu. A party's categories take turns too, so that after new rules for one, its
// long streams do not keep all slots from the others.
func (c *Checker) startLoad(s *stream, party fair.Party) {
	if !s.loadBegan.IsZero() || c.ctx.Err() != nil {
		return
	}
	c.pin(s)
	c.loads.Take(party, 1)
	s.loadBegan = time.Now()
	forgotten := s.forgotten
	load := func() {
		ctx := fair.With(c.watchBucket(s), party+" "+fair.Party(firn.Category(s.name)))
		loaded, err := c.load(ctx, s.name)
		answerAll(c.endLoad(s, party, forgotten, loaded, err))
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
	loaded := state{rules: definitions.Rules(firn.Category(name)), base: end.Base, rounded: computed.LostDigits}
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
func (c *Checker) endLoad(s *stream, party fair.Party, forgotten int, loaded state, err error) (failed []*request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.unpin(s)
	parked := s.parked
	s.parked, s.loadBegan, s.failedAt = nil, time.Time{}, time.Time{}
	c.loads.Return(party, 1)
	c.noteBucket(s, err)
	c.evict(c.o.StateBytes - cap(loaded.json))
	if c.ctx.Err() != nil {
		err = errClosed
	} else if most := 2 * c.o.StateBytes; err == nil && !c.hasRoomFor(int64(cap(loaded.json)), int64(most)) {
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

// hasRoomFor needs Checker.mu. Copies do not count, because they are gone in a moment.
func (c *Checker) hasRoomFor(state, limit int64) bool {
	return int64(c.stateBytes-c.proposed.copies)+state <= fair.Limit(limit, state)
}

// failAll is for requests that are in no queue. It needs Checker.mu.
func (c *Checker) failAll(all []*request, err error) []*request {
	for _, r := range all {
		r.fail(err)
		c.release(r)
	}
	return all
}
