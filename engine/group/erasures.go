package group

import (
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// With the setting Erasures, a group also delivers the records of erasures. They are events of
// life streams, which have their own lanes and asides, and which no tombstone hides.
//
// In an ordered group such a record waits for the earlier events of the erased stream. It does not
// wait for a parked one: that may take weeks, and its replay has the replacement.

// erasedStream returns the stream whose erasures a group gets from a life stream. For other
// streams, and for one that the group follows by name, ok is false.
func erasedStream(g *firn.Group, life string) (stream string, ok bool) {
	stream, ok = strings.CutPrefix(life, firn.LifeStream(""))
	return stream, ok && life != g.Stream
}

// delivers reports whether an event of the group's follower is one for its consumers.
func delivers(g *firn.Group, e *engine.Followed) bool {
	if !e.Change || !g.Erasures {
		return !e.Change
	}
	d, err := draftOf(&e.Stored) // the follower has parsed it before
	return err == nil && string(d.Type) == firn.TypeErased
}

// streamQuery returns the query for what a group selects of one stream, from a revision on.
func streamQuery(g *firn.Group, stream string, from uint64) firn.Query {
	q := firn.Query{Stream: stream, From: firn.RevisionPoint(firn.Revision(from))}
	if _, ok := erasedStream(g, stream); ok {
		q.Types = []string{firn.TypeErased}
	} else {
		q.Types, q.TypePrefixes, q.Match = g.Types, g.TypePrefixes, g.Match
	}
	return q
}

// offerErasures makes the records of erasures ready that have nothing to wait for.
func (c *Coordinator) offerErasures() (err error) {
	rest := c.erasures[:0]
	for _, it := range c.erasures {
		waits := true
		if err == nil {
			waits, err = c.hasUnsettled(strings.TrimPrefix(it.stream, firn.LifeStream("")), it.position)
		}
		if waits || err != nil {
			rest = append(rest, it)
			continue
		}
		c.mu.Lock()
		c.makeReady(it)
		c.mu.Unlock()
	}
	clear(c.erasures[len(rest):])
	c.erasures = rest
	return err
}

// hasUnsettled reports whether events of a stream before a position may still be delivered without
// a replay.
func (c *Coordinator) hasUnsettled(stream string, before firn.Position) (bool, error) {
	if it := c.queues.loaded[stream]; it != nil && it.position < before {
		return true, nil
	}
	if l := c.lanes[stream]; l != nil && len(l.items) > 0 {
		return l.items[0].position < before, nil
	} else if l != nil {
		return l.more, nil
	}
	if _, held := c.held[stream]; held || c.progress.Counts.Due == 0 {
		return held, nil
	}
	holder, held, err := c.o.Engine.HeldBy(c.name, stream)
	return held && holder.State == command.AsideDue && holder.Position < before, err
}
