package service

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/snapshot"
)

// counts follows the streams of the folds without constraints, and counts the
// events of each since its last snapshot, or since it started to follow them.
// Only one goroutine may use it at a time.
type counts struct {
	engine   *engine.Engine
	shapes   *shapes          // the definitions that it uses
	follower *engine.Follower // nil: there is no such fold
	at       firn.Position    // everything up to here is counted
	streams  map[string]*count
	due      []string
}

type count struct {
	events, bytes int
	state         int // size of the last snapshot in bytes, if it is known
	from          int // the stream is not considered again before it has this many events
	givenUp       bool
	due           bool
}

const (
	countsMax = 1 << 16
	behindMax = 1 << 20 // a counter that lags further behind starts again at the head
)

// begin starts counting at the head.
func (c *counts) begin(e *engine.Engine) {
	c.end()
	*c = counts{engine: e}
	c.at, _ = e.Head()
}

// end releases what the follower holds.
func (c *counts) end() { c.rest() }

func (c *counts) rest() {
	if c.follower != nil {
		c.follower.Rest()
	}
}

// moved returns a channel that is closed when there is something to do.
func (c *counts) moved() <-chan struct{} {
	if len(c.due) > 0 {
		return c.engine.Moved(0)
	}
	return c.engine.Moved(c.at)
}

// next returns a stream for which a snapshot is due, and its folds. It returns
// "" if there is none up to the head.
func (c *counts) next(ctx context.Context, sh *shapes, now time.Time) (string, []*snapshot.Declared, error) {
	if err := c.follow(sh); err != nil {
		return "", nil, err
	}
	for len(c.due) == 0 {
		if c.follower == nil {
			c.at, _ = c.engine.Head()
			return "", nil, nil
		}
		batch, err := c.follower.Next(ctx, now)
		if err != nil {
			return "", nil, err
		}
		for i := range batch.Events {
			if e := &batch.Events[i]; !e.Change {
				c.add(e.Stream, len(e.Bytes))
			}
		}
		if c.at = batch.Through; batch.Head {
			return "", nil, nil
		}
	}
	stream := c.due[0]
	c.due = c.due[1:]
	return stream, slices.DeleteFunc(sh.foldsFor(firn.Category(stream)), (*snapshot.Declared).Constrained), nil
}

// follow starts to follow the streams of new definitions. It forgets what was
// counted for other ones.
func (c *counts) follow(sh *shapes) error {
	head, _ := c.engine.Head()
	if c.shapes == sh && head-min(c.at, head) <= behindMax {
		return nil
	}
	if head-min(c.at, head) > behindMax {
		c.at = head
	}
	c.rest()
	c.shapes, c.follower, c.streams, c.due = sh, nil, map[string]*count{}, nil
	q := firn.Query{All: true, From: firn.PositionPoint(c.at + 1)}
	for _, f := range sh.folds {
		if f != nil && !f.Constrained() {
			q.StreamPrefixes = append(q.StreamPrefixes, f.Category()+"-")
		}
	}
	if len(q.StreamPrefixes) == 0 {
		return nil
	}
	var err error
	c.follower, err = c.engine.Follow(q)
	return err
}

func (c *counts) add(stream string, bytes int) {
	n := c.streams[stream]
	if n == nil {
		if len(c.streams) >= countsMax {
			clear(c.streams) // with so many streams, none grows fast
			c.due = nil
		}
		n = &count{}
		c.streams[stream] = n
	}
	n.events, n.bytes = n.events+1, n.bytes+bytes
	if !n.due && !n.givenUp && n.events >= n.from && (snapshot.Policy{}).Due(n.events, n.bytes, n.state) {
		n.due = true
		c.due = append(c.due, stream)
	}
}

// made updates the counts of a stream after its snapshots were made: the number
// of events after the last one, and the size of the state. If none was made,
// the stream waits for more events.
func (c *counts) made(stream string, behind, state int, some bool) {
	n := c.streams[stream]
	if n == nil {
		return
	}
	n.due, n.events, n.state, n.from = false, behind, state, 0
	if some {
		n.bytes = 0
	} else {
		n.from = behind + snapshot.EveryDefault
	}
}

// later puts a stream at the end of the queue again.
func (c *counts) later(stream string) { c.due = append(c.due, stream) }

// postpone ignores a stream until it has further events.
func (c *counts) postpone(stream string) {
	if n := c.streams[stream]; n != nil {
		n.due, n.from = false, n.events+snapshot.EveryDefault
	}
}

// giveUp ignores a stream until folds or upcasters change.
func (c *counts) giveUp(stream string) {
	if n := c.streams[stream]; n != nil {
		n.due, n.givenUp = false, true
	}
}
