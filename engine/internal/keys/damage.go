package keys

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// DamagedValue is the error for a value that Firn cannot have written.
func DamagedValue(key, value []byte) error {
	return firn.Errorf(firn.ErrDamaged, "the value of key %q (%d bytes) is corrupt; restore this node from another replica or a backup", key, len(value))
}

// DamagedKey is the error for a key that Firn cannot have written.
func DamagedKey(key []byte) error {
	return firn.Errorf(firn.ErrDamaged, "the key %q is outside the key space; restore this node from another replica or a backup", key)
}

// DamagedRecord is the error for an event whose record cannot be parsed.
func DamagedRecord(n *record.Node, stream string, err error) error {
	return firn.Errorf(firn.ErrDamaged, "event at position %d (stream %q, revision %d): %v; restore this node from another replica or a backup",
		n.Position, stream, n.Revision, err)
}

// MissingEvent is the error for an event that must exist. An event that is missing
// because of a damaged file must never look like a deleted one.
func MissingEvent(stream string, revision uint64, why string, args ...any) error {
	return firn.Errorf(firn.ErrDamaged, "stream %q lacks its event of revision %d: %v; restore this node from another replica or a backup",
		stream, revision, firn.Errorf(firn.ErrDamaged, why, args...))
}

// Describe describes a key in words.
func Describe(key []byte) string {
	if layer, name, revision, ok := ParseEventKey(key); ok {
		return fmt.Sprintf("%s@%d of layer %d", name, revision, layer)
	}
	rest := key[1:]
	switch p := byByte[key[0]]; {
	case p.Layer != NotByLayer && p.NameAt == 0:
		if len(rest) >= 4 {
			return fmt.Sprintf("%c of layer %d", key[0], binary.BigEndian.Uint32(rest))
		}
	case p.NameAt == 1:
		if name, _, ok := bytes.Cut(rest, []byte{0}); ok {
			return fmt.Sprintf("%c of %s", key[0], name)
		}
	}
	return fmt.Sprintf("key %q", key)
}
