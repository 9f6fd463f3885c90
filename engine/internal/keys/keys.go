package keys

import (
	"bytes"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The key space. Numbers are big endian, so keys sort in the order of their
// numbers. A stream's name ends with 0x00, which no name contains, so names
// sort as bytes, and the keys of one name are never mixed with those of a
// longer one.
//
//	e | layer u32 | stream | 0x00 | revision u64     an event's record
//	i | stream | 0x00 | first revision u64           the layer that holds the stream from this revision on
//	l | layer u32                                    a sealed layer's bounds, digest and summary
//	s | stream | 0x00 | position u64                 the stream's life as of this position
//	o | layer u32 | first position u64               which events stand at the next positions of the layer
//	c | layer u32 | part u16                         hashes of ids → places in the layer
//	r | layer u32 | stream | 0x00                    what is still known of the events of the stream that were removed from the layer
//	d | class u8 | name | 0x00 | position u64        a version of a definition
//	g | name | 0x00 | what | …                       a consumer group; see package groups
//	n | stream | 0x00                                which snapshots of the stream are kept; see package snapshots
//	v | stream | 0x00 | fold version 16 B | revision u64   a snapshot: a fold's state
//	t | set u64 | hash u64 | 0x00 | position u64     events with a type or a tag; see terms.go
//	u | set u64                                      how far this node has written t
//	w | what | …                                     schedules; see package schedules
//	x | position u64 | step u64                      the record that replaces an erased event; see package erased
//	a | layer u32 | what | …                         the outline of a layer that this node has dropped; see outline.go
//	b | what | …                                     the objects of archived layers; see archive.go
//	m | name                                         what the store knows of itself
//
// Only a, b, m, g, n, t, u, v, w and x keys are ever overwritten or removed, with three exceptions.
// When a node removes scavenged events from a layer, it removes their e keys,
// takes their entries out of c, and writes r. When it moves x into a layer, it overwrites e.
// Both change the digest in l. When it drops an archived layer, it removes e, o and r.
// The list of prefixes only grows;
// a prefix is never reused. Each has a row in [Prefixes]. docs/internals/formats/keys.md
// describes the values.
const (
	PrefixEvent     = 'e'
	PrefixIndex     = 'i'
	PrefixLayer     = 'l'
	PrefixLife      = 's'
	PrefixChunk     = 'o'
	PrefixIDs       = 'c'
	PrefixRemoved   = 'r'
	PrefixMeta      = 'm'
	PrefixDefined   = 'd'
	PrefixGroup     = 'g'
	PrefixSnapshots = 'n'
	PrefixSnapshot  = 'v'
	PrefixTerm      = 't'
	PrefixIndexed   = 'u'
	PrefixSchedule  = 'w'
	PrefixErased    = 'x'
	PrefixOutline   = 'a'
	PrefixObject    = 'b'
	NameEnd         = 0x00
	CategoryLimit   = firn.CategoriesStream + "-" // + category: where s keeps the limits of a category
)

// The names under m.
const (
	MetaApplied   = "applied"  // progress: rewritten by every batch
	MetaFormat    = "format"   // the version of the key space
	MetaIdentity  = "identity" // cluster and history
	MetaSettings  = "settings"
	MetaVersion   = "version"   // the cluster version
	MetaScavenged = "scavenged" // the scavenges that decide which hidden events are gone
	MetaSwept     = "swept"     // the newest scavenge whose events this node has removed
	MetaResized   = "resized"   // the bytes that records have gained where this node has rewritten erased events
	MetaArchive   = "archive"   // which layers are archived
	MetaBucket    = "bucket"    // what the cluster remembers about its bucket
	MetaHolds     = "holds"     // when a store that had events reached command.VersionHolds
	MetaChain     = "chain"     // + 0x00 + index u64: the hash chain after the last entry at or below the index

	MetaLoosenings = "loosenings" // how often a retention policy was loosened; see command.MatchEpoch
)

// FormatVersion is the version of the key space. Open refuses a store of
// another version.
const FormatVersion = 1

// ValueVersion is the first byte of every value except records, which have a
// version of their own.
const ValueVersion = 1

func appendEventPrefix[T codec.Text](dst []byte, layer uint32, stream T) []byte {
	dst = binary.BigEndian.AppendUint32(append(dst, PrefixEvent), layer)
	return append(append(dst, stream...), NameEnd)
}

func AppendEventKey[T codec.Text](dst []byte, layer uint32, stream T, revision uint64) []byte {
	return binary.BigEndian.AppendUint64(appendEventPrefix(dst, layer, stream), revision)
}

func AppendIndexPrefix[T codec.Text](dst []byte, stream T) []byte {
	return append(append(append(dst, PrefixIndex), stream...), NameEnd)
}

func AppendIndexKey[T codec.Text](dst []byte, stream T, first uint64) []byte {
	return binary.BigEndian.AppendUint64(AppendIndexPrefix(dst, stream), first)
}

func AppendLifePrefix[T codec.Text](dst []byte, stream T) []byte {
	return append(append(append(dst, PrefixLife), stream...), NameEnd)
}

func AppendLifeKey[T codec.Text](dst []byte, stream T, position firn.Position) []byte {
	return binary.BigEndian.AppendUint64(AppendLifePrefix(dst, stream), uint64(position))
}

// AppendLayerKey appends a prefix and a layer: the l key, or the start of the layer's e, o,
// c or r keys.
func AppendLayerKey(dst []byte, prefix byte, layer uint32) []byte {
	return binary.BigEndian.AppendUint32(append(dst, prefix), layer)
}

func AppendChunkKey(dst []byte, layer uint32, first firn.Position) []byte {
	return binary.BigEndian.AppendUint64(AppendLayerKey(dst, PrefixChunk, layer), uint64(first))
}

func AppendIDsKey(dst []byte, layer uint32, part uint16) []byte {
	return binary.BigEndian.AppendUint16(AppendLayerKey(dst, PrefixIDs, layer), part)
}

func AppendRemovedKey[T codec.Text](dst []byte, layer uint32, stream T) []byte {
	return append(append(AppendLayerKey(dst, PrefixRemoved, layer), stream...), NameEnd)
}

func AppendDefinedPrefix[T codec.Text](dst []byte, class command.Class, name T) []byte {
	return append(append(append(dst, PrefixDefined, byte(class)), name...), NameEnd)
}

func AppendDefinedKey[T codec.Text](dst []byte, class command.Class, name T, position firn.Position) []byte {
	return binary.BigEndian.AppendUint64(AppendDefinedPrefix(dst, class, name), uint64(position))
}

// Meta returns the m key with a name.
func Meta(name string) []byte { return append([]byte{PrefixMeta}, name...) }

// Chain returns the key of the hash chain at an index.
func Chain(index uint64) []byte {
	return binary.BigEndian.AppendUint64(append(Meta(MetaChain), NameEnd), index)
}

// ParseEventKey parses an e key. The stream points into the key.
func ParseEventKey(key []byte) (layer uint32, stream []byte, revision uint64, ok bool) {
	if len(key) < 1+4+1+1+8 || key[0] != PrefixEvent {
		return 0, nil, 0, false
	}
	stream, revision, ok = ParseNamed(key[5:])
	return binary.BigEndian.Uint32(key[1:]), stream, revision, ok
}

// ParseRemovedKey parses an r key. The stream points into the key.
func ParseRemovedKey(key []byte) (layer uint32, stream []byte, ok bool) {
	if len(key) < 1+4+1+1 || key[0] != PrefixRemoved || bytes.IndexByte(key[5:], NameEnd) != len(key)-6 {
		return 0, nil, false
	}
	return binary.BigEndian.Uint32(key[1:]), key[5 : len(key)-1], true
}

// ParseDefinedKey parses a d key.
func ParseDefinedKey(key []byte) (class command.Class, name string, position firn.Position, ok bool) {
	if len(key) < 1+1+1+1+8 || key[0] != PrefixDefined {
		return 0, "", 0, false
	}
	raw, number, ok := ParseNamed(key[2:])
	return command.Class(key[1]), string(raw), firn.Position(number), ok
}

// ParseNamed parses the end of i, s, e and d keys: name, 0x00, number.
func ParseNamed(rest []byte) (stream []byte, number uint64, ok bool) {
	end := len(rest) - 9
	if end < 1 || bytes.IndexByte(rest, NameEnd) != end {
		return nil, 0, false
	}
	return rest[:end], binary.BigEndian.Uint64(rest[end+1:]), true
}

// PrefixEnd returns the first key after all keys with a prefix. The last byte
// of the prefix must not be 0xff.
func PrefixEnd(prefix []byte) []byte {
	end := bytes.Clone(prefix)
	end[len(end)-1]++
	return end
}

const MaxPosition = firn.Position(1<<64 - 1)

const MaxRevision = ^uint64(0)
