package unique

import (
	"crypto/sha256"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/derived"
	"github.com/firndb/firn/snapshot"
)

// The keys of the index. A digest is the first 16 bytes of a SHA-256 that begins with the build's salt.
//
//	build 8 · 'p' · zeros 16                  → progress, as JSON
//	build 8 · 's' · digest of a stream        → the digests of its claims
//	build 8 · 'v' · digest of a claim · stream → nothing
const (
	progressKind = 'p'
	streamKind   = 's'
	valueKind    = 'v'

	digestBytes = derived.PrefixBytes - len(BuildID{}) - 1

	// indexFormat must be raised when keys or values change, so that older builds are not used.
	indexFormat = 1
)

// BuildID is a hash of all that the values of a category's streams depend on, except [Source.Meaning].
type BuildID [8]byte

// IDOf returns the id for a fold. version is its own together with that of its upcasters, as its snapshots have it.
func IDOf(fold *snapshot.Declared, version firn.FoldVersion) BuildID {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q %x %q", indexFormat, fold.Category(), version[:], fold.Unique()))
	return BuildID(sum[:])
}

type digest [digestBytes]byte

type salt [16]byte

func (s *salt) digest(parts ...string) digest {
	text := append(make([]byte, 0, 256), s[:]...)
	for _, part := range parts {
		text = append(append(text, part...), 0) // no name has this byte, and JSON escapes it
	}
	sum := sha256.Sum256(text)
	return digest(sum[:])
}

func (s *salt) ofClaim(c snapshot.Claim) digest { return s.digest(c.Constraint, c.Value) }

func (id BuildID) key(kind byte, of digest, stream string) []byte {
	key := append(make([]byte, 0, derived.PrefixBytes+len(stream)), id[:]...)
	return append(append(append(key, kind), of[:]...), stream...)
}

func (id BuildID) progressKey() []byte { return id.key(progressKind, digest{}, "") }

// end returns a key after all of the build's.
func (id BuildID) end() []byte { return append(id[:], 0xff) }

func (id BuildID) removal() derived.Change { return derived.Change{Key: id[:], End: id.end()} }
