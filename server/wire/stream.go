package wire

import "github.com/firndb/firn"

// Stream asks for a stream's description as of a point.
//
//	[stream str, at point]
type Stream struct {
	Name string
	At   firn.Point
}

func (*Stream) Kind() Kind { return KindStream }

func (m *Stream) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Stream) fields(c *codec) {
	later := c.begin(2)
	c.string(&m.Name)
	c.point(&m.At)
	c.end(later)
}

// StreamInfo answers Stream.
//
//	the fields of `info`
//	info = [stream str, state uint, position uint, revision uint, first revision uint, events uint, bytes uint,
//	        first time, last time, max age duration, max count uint, metadata bin or nil, open bool,
//	        expires bool]
type StreamInfo struct{ Info firn.StreamInfo }

func (*StreamInfo) Kind() Kind { return KindStreamInfo }

func (m *StreamInfo) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *StreamInfo) fields(c *codec) {
	c.streamInfo(&m.Info)
}

func (c *codec) streamInfo(i *firn.StreamInfo) {
	later := c.beginWith(13, oneIf(i.Expires))
	c.string(&i.Name)
	oneOf(c, &i.State, firn.Live, firn.Tombstoned, "state")
	c.position(&i.Position)
	c.revision(&i.Revision)
	c.revision(&i.FirstRevision)
	c.uint(&i.Events)
	c.uint(&i.Bytes)
	c.time(&i.FirstTime)
	c.time(&i.LastTime)
	c.duration(&i.MaxAge)
	c.uint(&i.MaxCount)
	c.binOrNil(&i.Metadata)
	c.bool(&i.Open)
	if later > 0 {
		c.bool(&i.Expires)
		later--
	}
	c.end(later)
}
