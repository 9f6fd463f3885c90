package kurrent

import (
	"cmp"
	"encoding/binary"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

// encoder writes a ReadResp that carries an event; Streams and PersistentSubscriptions
// have the same. The generated code would build and reflect on a map for each event,
// which costs more than reading it. The numbers are those of ReadEvent and
// RecordedEvent in shared.proto.
type encoder struct {
	positions positions
	stringIDs bool

	readEvent, recorded []byte // reused
}

// noRetryCount is for events that are not of a persistent subscription.
const noRetryCount = -1

// encode takes an event, a link, or both.
func (c *encoder) encode(event, link *firn.Event, retries int) *encoded {
	b := c.readEvent[:0]
	if event != nil {
		b = appendBytes(b, 1, c.recordedEvent(event))
	}
	if link != nil {
		b = appendBytes(b, 2, c.recordedEvent(link))
	}
	b = appendNumber(b, 3, c.positions.Shown(cmp.Or(link, event).Position))
	if retries != noRetryCount {
		b = appendNumber(b, 5, uint64(retries))
	}
	if c.readEvent = b; len(b) > 64<<10 { // an idle subscription must not keep a large event
		c.readEvent, c.recorded = nil, nil
	}
	return new(encoded(appendBytes(make([]byte, 0, 1+protowire.SizeBytes(len(b))), 1, b)))
}

func (c *encoder) recordedEvent(e *firn.Event) []byte {
	var scratch [24]byte
	b := c.recorded[:0]
	if c.stringIDs {
		b = appendWrapped(b, 1, 2, e.ID.String())
	} else {
		halves := appendNumber(scratch[:0], 1, binary.BigEndian.Uint64(e.ID[:8]))
		b = appendWrapped(b, 1, 1, appendNumber(halves, 2, binary.BigEndian.Uint64(e.ID[8:])))
	}
	b = appendWrapped(b, 2, 3, e.Stream)
	b = appendNumber(b, 3, uint64(e.Revision))
	b = appendNumber(b, 4, c.positions.Shown(e.Position))
	b = appendNumber(b, 5, c.positions.Shown(e.Position))
	b = appendMapEntry(b, 6, kurrentdb.KeyType, e.Type)
	b = appendMapEntry(b, 6, kurrentdb.KeyContentType, e.ContentType)
	b = appendMapEntry(b, 6, kurrentdb.KeyCreated, strconv.AppendInt(scratch[:0], kurrentdb.Ticks(e.Time), 10))
	if metadata := kurrentdb.CustomMetadata(e); len(metadata) > 0 {
		b = appendBytes(b, 7, metadata)
	}
	if len(e.Data) > 0 {
		b = appendBytes(b, 8, e.Data)
	}
	c.recorded = b
	return b
}

func appendNumber(b []byte, field protowire.Number, n uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), n)
}

func appendLength(b []byte, field protowire.Number, length int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.BytesType), uint64(length))
}

func appendBytes[T string | []byte](b []byte, field protowire.Number, value T) []byte {
	return append(appendLength(b, field, len(value)), value...)
}

// appendWrapped appends a message that has one field.
func appendWrapped[T string | []byte](b []byte, field, inner protowire.Number, value T) []byte {
	return appendBytes(appendLength(b, field, 1+protowire.SizeBytes(len(value))), inner, value)
}

func appendMapEntry[T string | []byte](b []byte, field protowire.Number, key string, value T) []byte {
	b = appendLength(b, field, 2+protowire.SizeBytes(len(key))+protowire.SizeBytes(len(value)))
	return appendBytes(appendBytes(b, 1, key), 2, value)
}
