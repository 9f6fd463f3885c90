package wire

import "github.com/firndb/firn"

// Streams asks for a list of streams. The node answers with StreamList frames
// as far as the credit allows, then End.
type Streams struct {
	Query  firn.StreamQuery `wire:"inline"`
	Credit uint64           // bytes; see Credit
}

func (*Streams) Kind() Kind { return KindStreams }

// StreamList is a part of the answer to Streams.
type StreamList struct{ Infos []firn.StreamInfo }

func (*StreamList) Kind() Kind { return KindStreamList }
