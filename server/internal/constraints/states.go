package constraints

import (
	"math"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/snapshot"
)

// Rules is a hash of all that a state and its amounts depend on, besides the events. So a state
// outlasts a deployment that leaves its Rules as they are. It is never 0.
type Rules uint64

// anyRules marks the state of a new stream, which is the same for all.
const anyRules = Rules(math.MaxUint64)

// state is a stream's state by the fold that has constraints. It is never changed.
type state struct {
	rules   Rules // that it was computed with; never 0
	base    command.Base
	json    []byte   // nil: the fold's initial state
	closed  *refusal // why the stream takes no appends
	unsaved unsaved
	rounded bool // for the LostDigits of its snapshots

	amounts *snapshot.Amounts // of json; nil: not computed
}

const amountBytes = 112 // about the memory of a [snapshot.Amount]

func (s *state) size() int {
	if s.amounts == nil {
		return cap(s.json)
	}
	return cap(s.json) + amountBytes*cap(*s.amounts)
}

const streamOverhead = 384 // about the memory of a stream without its name and state

func (s *stream) size() int { return streamOverhead + len(s.name) + s.committed.size() }

// The unexported functions of this file need Checker.mu.

// isLoaded reports whether the stream's state by these definitions is in memory.
func (s *stream) isLoaded(by Definitions) bool {
	if planted.Is(planted.StateOutlivesFold) {
		return s.committed.rules != 0
	}
	return s.committed.rules == anyRules || s.committed.rules == by.Rules(firn.Category(s.name))
}

// streamFor believes a write that expects an unknown stream to be new, which saves a load. If that is
// wrong, apply finds the base outdated.
func (c *Checker) streamFor(w *command.Write) *stream {
	s := c.streams[string(w.Stream)]
	if s == nil {
		s = &stream{name: string(w.Stream)}
		s.committed = c.packed.take(s.name)
		if s.committed.rules == 0 && w.Expect == firn.None {
			s.committed.rules = anyRules
		}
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

// evict packs or drops the least recently used streams without requests, until all states fit into some
// bytes. A state that is dropped takes packed ones with it, so that those cannot crowd out large ones.
func (c *Checker) evict(bytes int) {
	for c.stateBytes+c.packed.bytes > bytes && c.idle.Len() > 0 {
		s, _ := c.idle.Remove(c.idle.Front()).(*stream)
		c.stateBytes -= s.size()
		delete(c.streams, s.name)
		if s.committed.rules != 0 && !c.packed.put(s.name, &s.committed) {
			c.packed.shed(c.packed.bytes - s.size())
		}
	}
	c.packed.shed(bytes - c.stateBytes)
}

func (c *Checker) setCommitted(s *stream, next state) {
	c.stateBytes += next.size() - s.committed.size()
	s.committed = next
	s.committed.base.After = 0
}

func (c *Checker) forget(s *stream) {
	c.setCommitted(s, state{})
	s.forgotten++
}

func (c *Checker) forgetNamed(name string) {
	c.packed.take(name)
	if s := c.streams[name]; s != nil {
		c.forget(s)
	}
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
		c.forgetNamed(string(name))
	}
}

// Forget drops the state of a stream, which may come from a snapshot that was removed.
func (c *Checker) Forget(stream string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forgetNamed(stream)
}

// ForgetAll drops all states. A node that no longer leads would not hear of erasures.
func (c *Checker) ForgetAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.streams {
		c.forget(s)
	}
	c.evict(0)
}
