package prepare

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/record"
)

// Draft is a parsed draft, with everything that follows from its bytes and its stream.
type Draft struct {
	record.Draft
	Digest record.Digest
	Hashes layers.IDHashes

	// Apply decides which of these refuse the append.
	Malformed   error // if set, the other fields mean nothing
	Invalid     error
	InvalidTags error
}

// prepare fills d from a record of a write. It returns buf for the next call.
func (d *Draft) prepare(buf []byte, w *command.Write, raw []byte) []byte {
	if d.Draft, d.Malformed = record.ParseDraft(raw); d.Malformed != nil {
		return buf
	}
	if w.Lenient {
		d.Invalid = d.CheckAnyType()
	} else {
		d.Invalid = d.Check()
	}
	d.InvalidTags = d.Tags.Check()
	d.Digest = record.DigestOf(raw)
	d.Hashes, buf = layers.HashIDs(buf, w.Stream, &d.Draft)
	return buf
}
