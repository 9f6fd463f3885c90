package constraints

import (
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// state is a stream's state by the fold that has constraints. It is never changed.
type state struct {
	defined firn.Position // of the definitions that it was computed with; never 0
	base    command.Base
	json    []byte   // nil: the fold's initial state
	closed  *refusal // why the stream takes no appends
}

const (
	streamOverhead = 320 // about the memory of a stream without its name and state
	loadsMax       = 8192
	loadTries      = 4

	// A firing waits so long for a load. Then it is passed over, so that other schedules fire.
	firingPatience = time.Second
	failureMemory  = 5 * time.Second // for so long after a load has failed
)

func (s *stream) size() int { return streamOverhead + len(s.name) + cap(s.committed.json) }

// The following functions need Checker.mu.

func (c *Checker) streamNamed(name []byte) *stream {
	s := c.streams[string(name)]
	if s == nil {
		s = &stream{name: string(name)}
		c.streams[s.name] = s
		c.stateBytes += s.size()
	}
	return s
}

// pin keeps a stream in memory, for a request or a load.
func (c *Checker) pin(s *stream) {
	if s.requests++; s.idle != nil {
		c.idle.Remove(s.idle)
		s.idle = nil
	}
}

func (c *Checker) unpin(s *stream) {
	if s.requests--; s.requests == 0 {
		s.idle = c.idle.PushBack(s)
		c.evict(c.o.StateBytes)
	}
}

func (c *Checker) unpinAll(r *request) {
	for _, p := range r.places {
		c.unpin(p.stream)
	}
}

// evict drops the least recently used streams without requests, until the rest fit into some bytes.
func (c *Checker) evict(bytes int) {
	for c.stateBytes > bytes && c.idle.Len() > 0 {
		s, _ := c.idle.Remove(c.idle.Front()).(*stream)
		c.stateBytes -= s.size()
		delete(c.streams, s.name)
	}
}

func (c *Checker) setCommitted(s *stream, next state) {
	c.stateBytes += cap(next.json) - cap(s.committed.json)
	s.committed = next
	s.committed.base.After = 0
}

func (c *Checker) forget(s *stream) {
	c.setCommitted(s, state{})
	s.forgotten++
}

// park lets a request wait for a stream's load, without holding up its other streams.
func (c *Checker) park(r *request, s *stream) {
	if c.loads >= loadsMax && s.loadBegan.IsZero() {
		r.fail(firn.Errorf(firn.ErrBusy, "the states of %d streams are being loaded for their constraints, which is the limit; nothing was done, try again", c.loads))
		return
	}
	s.parked = append(s.parked, r)
	c.startLoad(s)
	if r.isFire {
		time.AfterFunc(firingPatience, func() { c.giveUp(r, s) })
	}
}

func (c *Checker) startLoad(s *stream) {
	if !s.loadBegan.IsZero() || c.ctx.Err() != nil {
		return
	}
	c.pin(s)
	c.loads++
	s.loadBegan = time.Now()
	forgotten := s.forgotten
	c.running.Go(func() {
		loaded, err := c.load(s.name)
		answerAll(c.endLoad(s, forgotten, loaded, err))
	})
}

// The following functions take Checker.mu, or do not need it.

func (c *Checker) load(name string) (loaded state, err error) {
	c.o.Loaded()
	for range loadTries {
		loaded, err = c.tryLoad(name)
		if !errors.Is(err, firn.ErrDeleted) && !errors.Is(err, firn.ErrTombstoned) && !errors.Is(err, firn.ErrConflict) {
			return loaded, err
		}
	}
	return loaded, firn.Errorf(firn.ErrBusy, "events of the stream %q keep being removed while its state is loaded for its constraints; nothing was done, try again", name)
}

// tryLoad reads a stream's end before its events. If the stream changes in between, the base is
// outdated for good, and apply ignores the verdicts that are made from the state.
func (c *Checker) tryLoad(name string) (loaded state, _ error) {
	definitions := c.o.Definitions()
	protections, defined := definitions.Protections()
	fold := protections[firn.Category(name)].Constrained
	end, err := c.o.Engine.Sight(time.Now()).End(name)
	loaded = state{defined: defined, base: end.Base}
	switch {
	case err != nil || fold == "":
		return loaded, err
	case end.Limited:
		loaded.closed = hasRetention(fold, name)
	case !end.Empty:
		loaded.json, err = definitions.Load(c.ctx, fold, name)
	}
	if errors.Is(err, firn.ErrProgram) || errors.Is(err, firn.ErrTooLarge) {
		loaded.closed = hasNoState(fold, name, err)
		return loaded, nil
	}
	return loaded, err
}

// endLoad returns the requests that fail with the load.
func (c *Checker) endLoad(s *stream, forgotten int, loaded state, err error) (failed []*request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.unpin(s)
	parked := s.parked
	s.parked, s.loadBegan, s.failedAt = nil, time.Time{}, time.Time{}
	c.loads--
	c.evict(c.o.StateBytes - cap(loaded.json))
	if c.ctx.Err() != nil {
		err = errClosed
	} else if most := 2 * c.o.StateBytes; err == nil && c.stateBytes+cap(loaded.json) > most {
		err = firn.Errorf(firn.ErrBusy, "the states of the streams that appends are waiting for take more than %d bytes; nothing was done. Try again, or append to fewer such streams at once", most)
	}
	if err != nil {
		s.failedAt = time.Now()
		for _, r := range parked {
			r.fail(err)
			c.release(r)
		}
		return parked
	}
	if s.forgotten == forgotten {
		c.setCommitted(s, loaded)
	}
	c.pushFront(parked)
	return nil
}

// giveUp answers a Fire that still waits for a load.
func (c *Checker) giveUp(r *request, s *stream) {
	c.mu.Lock()
	i := slices.Index(s.parked, r)
	if i >= 0 {
		s.parked = slices.Delete(s.parked, i, i+1)
		r.fail(firn.Errorf(firn.ErrBusy, "the state of the stream %q is still being loaded for its constraints", s.name))
		c.release(r)
	}
	c.mu.Unlock()
	if i >= 0 {
		r.answer()
	}
}

// Stalls reports whether writes need a state whose load takes long, or has just failed.
func (c *Checker) Stalls(writes []command.Write) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(writes, func(w command.Write) bool {
		s := c.streams[string(w.Stream)]
		if s == nil || len(w.Records) == 0 {
			return false
		}
		takesLong := !s.loadBegan.IsZero() && time.Since(s.loadBegan) >= firingPatience
		return takesLong || time.Since(s.failedAt) < failureMemory
	})
}

// ForgetErased drops the states that may have values which a step of an erasure has removed.
func (c *Checker) ForgetErased(step *command.Erase) {
	names := append([][]byte{step.Tombstone}, step.Tombstones...)
	for _, e := range step.Events {
		names = append(names, e.Stream)
	}
	for _, s := range step.Snapshots {
		names = append(names, s.Stream)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range names {
		if s := c.streams[string(name)]; s != nil {
			c.forget(s)
		}
	}
}

// ForgetAll drops all states. A node that no longer leads would not hear of erasures.
func (c *Checker) ForgetAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.evict(0)
	for _, s := range c.streams {
		c.forget(s)
	}
}
