package wire

import "github.com/firndb/firn"

// Limits of one connection. A client asks for limits in Hello, and the node
// answers in Welcome with the lower of these and its own. In Hello, 0 means
// those of the node.
type Limits struct {
	FrameBytes   uint64 // everything that the frame's length includes
	EventBytes   uint64 // data and metadata of one event
	AppendBytes  uint64 // all records of one append
	AppendEvents uint64
	NameBytes    uint64 // of a stream
}

// DefaultLimits are the highest limits that a node allows.
func DefaultLimits() Limits {
	return Limits{
		FrameBytes: 16 << 20, EventBytes: firn.EventBytesMax, AppendBytes: firn.AppendBytesMax,
		AppendEvents: firn.AppendEventsMax, NameBytes: firn.StreamNameBytesMax,
	}
}

// Lower returns the lower value of each limit; 0 means that it is not given.
func (l Limits) Lower(other Limits) Limits {
	lower := func(a, b uint64) uint64 {
		if a == 0 || b != 0 && b < a {
			return b
		}
		return a
	}
	return Limits{
		FrameBytes:   lower(l.FrameBytes, other.FrameBytes),
		EventBytes:   lower(l.EventBytes, other.EventBytes),
		AppendBytes:  lower(l.AppendBytes, other.AppendBytes),
		AppendEvents: lower(l.AppendEvents, other.AppendEvents),
		NameBytes:    lower(l.NameBytes, other.NameBytes),
	}
}

// CheckFrame returns an error if the frame is longer than the limit.
func (l *Limits) CheckFrame(h Header) error {
	if uint64(h.BodyBytes)+overheadBytes > l.FrameBytes {
		return firn.Errorf(firn.ErrTooLarge, "the %v frame is %d bytes; the limit is %d", h.Kind, uint64(h.BodyBytes)+overheadBytes, l.FrameBytes)
	}
	return nil
}
