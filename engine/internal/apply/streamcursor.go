package apply

import "github.com/firndb/firn"

// streamCursor moves forwards over the events of one stream that are visible at a time.
type streamCursor struct {
	a      *Applier
	stream string
	micros int64

	hiddenToo bool // as in lookup.Condition

	revision uint64
	position firn.Position // of that revision; 0 before the first seek, beyond the head at the end
}

func (c *streamCursor) ended() bool { return c.position > c.a.progress.Head }

// seek moves to the first visible event at or after a position. Hidden events are always
// the oldest of their stream, so it can search: with growing steps, and then by halving.
func (c *streamCursor) seek(p firn.Position) error {
	if c.position >= p {
		return nil
	}
	s, err := c.a.peek(c.stream)
	if err != nil {
		return err
	}
	low, high := c.revision, s.next // the result is between them, both included
	if c.position != 0 {
		low++
	}
	c.revision, c.position = high, c.a.progress.Head+1
	for step := uint64(0); low < high; step = min(2*step+1, high) {
		probe := low + min(step, (high-low)/2)
		e, err := c.a.unsweptAtRevision(s, probe, c.hiddenToo)
		passed := e == nil || e.node.Position < p
		if err == nil && !passed && !c.hiddenToo {
			passed, err = c.a.hiddenAt(c.stream, e.node, c.micros)
		}
		if err != nil {
			return err
		}
		if passed {
			low = probe + 1
		} else {
			high, c.revision, c.position = probe, probe, e.node.Position
		}
	}
	return nil
}
