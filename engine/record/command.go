package record

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// CommandMark is what a command's first event keeps of a [firn.Command].
//
//	target  16 bytes; zeros: a plain append
//	input   16 bytes, unless there is none
//
// It is no part of the event's content: a retry is recognised with or without it, so releases that
// skip the field apply the same. An event that is encoded again, as by an erasure, loses it.
type CommandMark struct{ Target, Input firn.ID }

// Append appends the encoding.
func (m CommandMark) Append(dst []byte) []byte {
	dst = append(dst, m.Target[:]...)
	if m.Input.IsZero() {
		return dst
	}
	return append(dst, m.Input[:]...)
}

// ParseCommandMark reports false for bytes that are no mark.
func ParseCommandMark(b []byte) (m CommandMark, ok bool) {
	if len(b) != len(m.Target) && len(b) != len(m.Target)+len(m.Input) {
		return m, false
	}
	n := copy(m.Target[:], b)
	copy(m.Input[:], b[n:])
	return m, true
}

// CommandMarkOf returns the mark in a valid client part, if it has one.
func CommandMarkOf(draft []byte) (CommandMark, bool) {
	r := codec.Reader{Rest: fieldsOf(draft)}
	for count := r.Uvarint(); count > 0 && r.Failed == ""; count-- {
		if number, field := r.Uvarint(), r.Bytes(); number == fieldCommand {
			return ParseCommandMark(field)
		}
	}
	return CommandMark{}, false
}

// WithCommandMark returns a copy of a valid client part, with a mark.
func WithCommandMark(draft []byte, m CommandMark) []byte {
	fields := fieldsOf(draft)
	b := make([]byte, 0, len(draft)+40)
	b = append(b, draft[:len(draft)-checksumBytes-len(fields)]...)
	b[1] |= flagFields
	var before, after []byte
	count, r := uint64(1), codec.Reader{Rest: fields}
	for left := r.Uvarint(); left > 0 && r.Failed == ""; left-- {
		switch number, field := r.Uvarint(), r.Bytes(); {
		case number < fieldCommand:
			before, count = codec.AppendBytes(binary.AppendUvarint(before, number), field), count+1
		case number > fieldCommand:
			after, count = codec.AppendBytes(binary.AppendUvarint(after, number), field), count+1
		}
	}
	b = append(binary.AppendUvarint(b, count), before...)
	b = append(codec.AppendBytes(append(b, fieldCommand), m.Append(nil)), after...)
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// fieldsOf returns the numbered fields of a valid client part, with their count.
func fieldsOf(draft []byte) []byte {
	flags, r := draft[1], codec.Reader{Rest: draft[2+len(firn.ID{}) : len(draft)-checksumBytes]}
	r.Uvarint() // schema
	r.Bytes()   // type
	for _, flag := range []byte{flagContentType, flagCorrelation, flagCausation, flagOccurred, flagMetadata} {
		switch flags & flag {
		case 0:
		case flagOccurred:
			r.Varint()
		default:
			r.Bytes()
		}
	}
	r.Bytes() // data
	return r.Rest
}
