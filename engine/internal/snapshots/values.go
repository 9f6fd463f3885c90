package snapshots

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/encoding/codec"
)

// List lists the stored snapshots of one stream. It is a single value,
// so Apply can decide which snapshots to remove without reading their states.
//
//	version    1
//	folds      uvarint count, then each:
//	           name        uvarint length, bytes
//	           version     16 bytes
//	           saved       uvarint, the head when one of them was saved last
//	           snapshots   uvarint count, then each, by revision:
//	                       revision less the one before it (the first: less 0),
//	                       uvarint; bytes of the state, uvarint
type List struct {
	Folds []Fold // in the order in which they were added
}

// Fold has the snapshots of one version of a fold.
type Fold struct {
	Name    string
	Version firn.FoldVersion
	Saved   firn.Position
	Kept    []Kept // sorted by revision
}

type Kept struct {
	Revision uint64
	Bytes    uint64
}

func (l *List) Append(dst []byte) []byte {
	dst = binary.AppendUvarint(append(dst, keys.ValueVersion), uint64(len(l.Folds)))
	for i := range l.Folds {
		f := &l.Folds[i]
		dst = append(codec.AppendBytes(dst, f.Name), f.Version[:]...)
		dst = binary.AppendUvarint(dst, uint64(f.Saved))
		dst = binary.AppendUvarint(dst, uint64(len(f.Kept)))
		before := uint64(0)
		for _, k := range f.Kept {
			dst = binary.AppendUvarint(dst, k.Revision-before)
			dst = binary.AppendUvarint(dst, k.Bytes)
			before = k.Revision
		}
	}
	return dst
}

func ParseList(key, value []byte) (*List, error) {
	r := keys.ReadValue(value)
	l := &List{Folds: make([]Fold, min(r.Count(), firn.StreamFoldsMax))}
	for i := range l.Folds {
		f := &l.Folds[i]
		f.Name = string(r.Bytes())
		copy(f.Version[:], r.Take(len(f.Version)))
		f.Saved = firn.Position(r.Uvarint())
		f.Kept = make([]Kept, r.Count())
		before := uint64(0)
		for j := range f.Kept {
			f.Kept[j] = Kept{Revision: before + r.Uvarint(), Bytes: r.Uvarint()}
			if j > 0 && f.Kept[j].Revision <= before {
				r.Fail("revisions")
			}
			before = f.Kept[j].Revision
		}
	}
	if !r.Done() {
		return nil, keys.DamagedValue(key, value)
	}
	return l, nil
}

func (l *List) Find(version firn.FoldVersion) *Fold {
	for i := range l.Folds {
		if l.Folds[i].Version == version {
			return &l.Folds[i]
		}
	}
	return nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// The value of a single snapshot. Its checksum makes readers skip a damaged
// state instead of using it.
//
//	version  1
//	marks    1 byte, see [command.SnapshotMarks]
//	state    uvarint length, bytes
//	crc      4 bytes, CRC-32C of the key and of everything before it
func AppendValue(dst, key, state []byte, marks command.SnapshotMarks) []byte {
	start := len(dst)
	dst = codec.AppendBytes(append(dst, keys.ValueVersion, byte(marks)), state)
	return binary.BigEndian.AppendUint32(dst, crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, dst[start:]))
}

func ParseValue(key, value []byte) (state []byte, marks command.SnapshotMarks, err error) {
	end := len(value) - 4
	if end < 0 || crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, value[:end]) != binary.BigEndian.Uint32(value[end:]) {
		return nil, 0, keys.DamagedValue(key, value)
	}
	r := keys.ReadValue(value[:end])
	marks = command.SnapshotMarks(r.Byte())
	state = r.Bytes()
	if !r.Done() || !marks.Known() {
		return nil, 0, keys.DamagedValue(key, value)
	}
	return state, marks, nil
}

// isMarkedPartial reads one mark of a value, without the cost of its checksum.
func isMarkedPartial(value []byte) bool {
	return len(value) > 1 && command.SnapshotMarks(value[1]).Has(command.MarkPartial)
}
