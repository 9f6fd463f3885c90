package wire

import "github.com/firndb/firn"

// Stream asks for a stream's description as of a point.
type Stream struct {
	Name string
	At   firn.Point
}

func (*Stream) Kind() Kind { return KindStream }

// StreamInfo answers Stream.
type StreamInfo struct {
	Info firn.StreamInfo `wire:"inline"`
}

func (*StreamInfo) Kind() Kind { return KindStreamInfo }
