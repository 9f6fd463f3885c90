package layers

import (
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
)

// IDHashes are an event's hashes for the table of ids.
type IDHashes struct {
	InStream                      uint64 // identifies the event
	alone, correlation, causation uint64
}

// HashIDs returns the hashes of a draft in a stream, and buf for the next call.
func HashIDs[T codec.Text](buf []byte, stream T, d *record.Draft) (h IDHashes, _ []byte) {
	h.InStream, buf = keys.HashInStream(buf, stream, d.ID)
	h.alone = keys.HashID(keys.IDAlone, d.ID[:])
	if len(d.CorrelationID) > 0 {
		h.correlation = keys.HashID(keys.IDCorrelation, d.CorrelationID)
	}
	if len(d.CausationID) > 0 {
		h.causation = keys.HashID(keys.IDCausation, d.CausationID)
	}
	return h, buf
}

// AddIDs adds an event to the table of ids only.
func (t *Tail) AddIDs(stream string, place uint32, d *record.Draft) {
	t.addHashes(place, d, t.Hashes(stream, d))
}

// Hashes is HashIDs with the tail's buffer.
func (t *Tail) Hashes(stream string, d *record.Draft) (h IDHashes) {
	h, t.hashBuf = HashIDs(t.hashBuf, stream, d)
	return h
}

func (t *Tail) addHashes(place uint32, d *record.Draft, h IDHashes) {
	t.IDs = append(t.IDs, keys.NewIDEntry(keys.IDInStream, h.InStream, place), keys.NewIDEntry(keys.IDAlone, h.alone, place))
	if len(d.CorrelationID) > 0 {
		t.IDs = append(t.IDs, keys.NewIDEntry(keys.IDCorrelation, h.correlation, place))
	}
	if len(d.CausationID) > 0 {
		t.IDs = append(t.IDs, keys.NewIDEntry(keys.IDCausation, h.causation, place))
	}
}
