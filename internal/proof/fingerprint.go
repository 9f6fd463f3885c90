package proof

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

type digest = [sha256.Size]byte

// place is where and when an event was recorded.
type place struct {
	position firn.Position
	micros   int64
	revision firn.Revision
	stream   string
}

func placeOf(e *firn.Event) place {
	return place{position: e.Position, micros: e.Time.UnixMicro(), revision: e.Revision, stream: e.Stream}
}

// sameRevision reports whether both name one revision of one stream, at whichever position.
func (p *place) sameRevision(other *place) bool {
	return p.revision == other.revision && p.stream == other.stream
}

// appendTo appends: position · time, varint · revision · stream.
func (p *place) appendTo(dst []byte) []byte {
	dst = binary.AppendVarint(binary.AppendUvarint(dst, uint64(p.position)), p.micros)
	return codec.AppendBytes(binary.AppendUvarint(dst, uint64(p.revision)), p.stream)
}

func readPlace(r *codec.Reader) place {
	return place{position: firn.Position(r.Uvarint()), micros: r.Varint(), revision: firn.Revision(r.Uvarint()), stream: string(r.Bytes())}
}

// fingerprint is an event without its bytes. Its content digest has no salt, so it is never written
// to the directory.
type fingerprint struct {
	place
	identity, content digest

	typ    string
	erased bool
}

// fingerprinter reuses one buffer.
type fingerprinter struct{ buffer []byte }

func (f *fingerprinter) of(e *firn.Event) fingerprint {
	f.buffer = appendIdentity(f.buffer[:0], e)
	identity := sha256.Sum256(f.buffer)
	f.buffer = appendContent(f.buffer[:0], e)
	return fingerprint{place: placeOf(e), identity: identity, content: sha256.Sum256(f.buffer), typ: e.Type, erased: e.Erased}
}

// appendIdentity appends the fields that no erasure changes:
//
//	id, 16 bytes · type · schema · actor · index · count
func appendIdentity(dst []byte, e *firn.Event) []byte {
	dst = codec.AppendBytes(append(dst, e.ID[:]...), e.Type)
	dst = codec.AppendBytes(binary.AppendUvarint(dst, uint64(e.Schema)), e.Actor)
	return binary.AppendUvarint(binary.AppendUvarint(dst, uint64(e.Index)), uint64(e.Count))
}

// The flags of an event's content.
const (
	flagErased   = 1
	flagOccurred = 2
)

// appendContent appends the fields that an erasure can change:
//
//	flags, 1 byte · occurred, varint, only with its flag · content type · data · metadata ·
//	correlation id · causation id · number of tags · each tag
func appendContent(dst []byte, e *firn.Event) []byte {
	var flags byte
	if e.Erased {
		flags = flagErased
	}
	if e.Occurred.IsZero() {
		dst = append(dst, flags)
	} else {
		dst = binary.AppendVarint(append(dst, flags|flagOccurred), e.Occurred.UnixMicro())
	}
	dst = codec.AppendBytes(dst, e.ContentType)
	dst = codec.AppendBytes(codec.AppendBytes(dst, e.Data), e.Metadata)
	dst = codec.AppendBytes(codec.AppendBytes(dst, e.CorrelationID), e.CausationID)
	dst = binary.AppendUvarint(dst, uint64(len(e.Tags)))
	for _, tag := range e.Tags {
		dst = codec.AppendBytes(dst, tag)
	}
	return dst
}

// readEvent reads an event's identity, and then its content.
func readEvent(r *codec.Reader, at place) firn.Event {
	e := firn.Event{Stream: at.stream, Revision: at.revision, Position: at.position, Time: time.UnixMicro(at.micros).UTC()}
	copy(e.ID[:], r.Take(len(e.ID)))
	e.Type, e.Schema, e.Actor = string(r.Bytes()), r.Uvarint32(), string(r.Bytes())
	e.Index, e.Count = r.Uvarint32(), r.Uvarint32()

	flags := r.Byte()
	e.Erased = flags&flagErased != 0
	if flags&flagOccurred != 0 {
		e.Occurred = time.UnixMicro(r.Varint()).UTC()
	}
	e.ContentType, e.Data, e.Metadata = string(r.Bytes()), r.Bytes(), r.Bytes()
	e.CorrelationID, e.CausationID = string(r.Bytes()), string(r.Bytes())
	for range r.Count() {
		e.Tags = append(e.Tags, string(r.Bytes()))
	}
	return e
}

// commit returns SHA-256(salt · content digest). Without the salt it confirms no guess of the content.
func commit(s *salt, content *digest) digest {
	var both [saltBytes + sha256.Size]byte
	copy(both[:], s[:])
	copy(both[saltBytes:], content[:])
	return sha256.Sum256(both[:])
}
