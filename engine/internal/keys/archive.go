package keys

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Archive is what all replicas know of the archive.
//
//	m archive                 version 1 | layers, boundary, epoch, purged: uvarint each
//	b | 'l' | layer u32       version 1 | the layer's last object, see command.Object
//	b | 'r' | name            version 1 | layer, index: uvarint each. A retired object
type Archive struct {
	Layers uint32 // the number of oldest layers that nodes are to leave to their objects

	// Boundary is the highest that Layers has been. Apply reads no event of these layers,
	// because it cannot know which node has brought them back.
	Boundary uint32

	Epoch  uint64        // see command.Searched
	Purged firn.Position // where the newest purge was asked for
}

// Through returns the last position before the boundary, or 0.
func (a *Archive) Through(sealed []Layer) firn.Position {
	if a.Boundary == 0 {
		return 0
	}
	return sealed[a.Boundary-1].Last
}

// Append appends the value of m archive.
func (a *Archive) Append(dst []byte) []byte {
	return appendNumbers(dst, uint64(a.Layers), uint64(a.Boundary), a.Epoch, uint64(a.Purged))
}

func appendNumbers(dst []byte, numbers ...uint64) []byte {
	dst = append(dst, ValueVersion)
	for _, n := range numbers {
		dst = binary.AppendUvarint(dst, n)
	}
	return dst
}

// ParseArchive parses the value of m archive.
func ParseArchive(key, value []byte) (Archive, error) {
	r := ReadValue(value)
	a := Archive{Layers: r.Uvarint32(), Boundary: r.Uvarint32(), Epoch: r.Uvarint(), Purged: firn.Position(r.Uvarint())}
	if !r.Done() || a.Layers > a.Boundary {
		return Archive{}, DamagedValue(key, value)
	}
	return a, nil
}

// The second byte of b keys.
const (
	ObjectOfLayer = 'l'
	ObjectRetired = 'r'
)

// ObjectKey returns the key of a layer's object.
func ObjectKey(layer uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{PrefixObject, ObjectOfLayer}, layer)
}

// ObjectValue returns the value for [ObjectKey].
func ObjectValue(o *command.Object) []byte { return o.Append([]byte{ValueVersion}) }

// ParseObject parses the key and the value of a layer's object.
func ParseObject(key, value []byte) (layer uint32, o command.Object, err error) {
	r := ReadValue(value)
	if o = command.ReadObject(&r); len(key) != 2+4 || key[1] != ObjectOfLayer || !r.Done() {
		return 0, o, DamagedValue(key, value)
	}
	return binary.BigEndian.Uint32(key[2:]), o, nil
}

// Retired is an object that was replaced or released, and may still be in the bucket.
type Retired struct {
	Name  string
	Layer uint32
	Index uint64 // of the entry that has retired it
}

// Key returns its b key.
func (r *Retired) Key() []byte { return append([]byte{PrefixObject, ObjectRetired}, r.Name...) }

// Value returns the value for Key.
func (r *Retired) Value() []byte { return appendNumbers(nil, uint64(r.Layer), r.Index) }

// ParseRetired parses the key and the value of a retired object.
func ParseRetired(key, value []byte) (Retired, error) {
	r := ReadValue(value)
	layer, index := r.Uvarint32(), r.Uvarint()
	if len(key) <= 2 || key[1] != ObjectRetired || !r.Done() {
		return Retired{}, DamagedValue(key, value)
	}
	return Retired{Name: string(key[2:]), Layer: layer, Index: index}, nil
}

// StaysLocal reports whether nodes keep a stream's events of archived layers. These are
// the system streams, which a node needs to run, except for the two that grow with the traffic.
func StaysLocal(stream string) bool {
	return firn.IsSystem(stream) && stream != firn.AuditStream && stream != firn.SchedulesStream
}
