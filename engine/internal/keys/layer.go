package keys

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Layer describes a complete layer. Every engine keeps this in memory for all
// layers: about 64 bytes for 131,072 events.
type Layer struct {
	Number      uint32
	First, Last firn.Position
	FirstTime   int64
	LastTime    int64
	Bytes       uint64 // size of its records
	Parts       uint16 // number of parts of its table of ids
}

func (s *Layer) Count() int { return int(s.Last - s.First + 1) }

// Summary lists the categories and types that occur in a layer, so that a
// reader can skip the layer if it looks for others. It is limited: a layer with
// more names is never skipped.
type Summary struct {
	Categories, Types Names
}

// summaryNamesMax is the maximum number of categories, and of types.
const summaryNamesMax = 256

// Names holds the first different names, in the order in which they occurred.
type Names struct {
	List []string
	More bool // there were more names
}

func (n *Names) Has(name string) bool { return n.More || slices.Contains(n.List, name) }

func (n *Names) Add(name string) {
	if len(n.List) == summaryNamesMax {
		n.More = true
		return
	}
	n.List = append(n.List, name)
}

// HasAny reports whether one of the names may occur.
func (n *Names) HasAny(wanted ...string) bool { return slices.ContainsFunc(wanted, n.Has) }

// HasPrefix reports whether a name with the prefix may occur.
func (n *Names) HasPrefix(prefix string) bool {
	return n.More || slices.ContainsFunc(n.List, func(name string) bool { return strings.HasPrefix(name, prefix) })
}

// The value of l:
//
//	version           1
//	first, last       uvarint each, positions
//	first, last time  uvarint each, µs since 1970
//	bytes             uvarint, of the records
//	parts             uvarint, of the table of ids
//	digest            32 bytes: SHA-256 of the records' digests, in order of position; of a removed
//	                  event as in [Removed]
//	categories        1 byte 1 if there are more, uvarint count, then each: uvarint length, bytes
//	types             likewise
func (s *Layer) Append(dst []byte, digest [32]byte, sum *Summary) []byte {
	dst = append(dst, ValueVersion)
	for _, n := range []uint64{uint64(s.First), uint64(s.Last), uint64(s.FirstTime), uint64(s.LastTime), s.Bytes, uint64(s.Parts)} {
		dst = binary.AppendUvarint(dst, n)
	}
	dst = append(dst, digest[:]...)
	return sum.Types.append(sum.Categories.append(dst))
}

func (n *Names) append(dst []byte) []byte {
	more := byte(0)
	if n.More {
		more = 1
	}
	dst = binary.AppendUvarint(append(dst, more), uint64(len(n.List)))
	for _, name := range n.List {
		dst = codec.AppendBytes(dst, name)
	}
	return dst
}

func ParseLayer(key, value []byte) (s Layer, digest [32]byte, sum Summary, err error) {
	r := ReadValue(value)
	s.First, s.Last = firn.Position(r.Uvarint()), firn.Position(r.Uvarint())
	s.FirstTime, s.LastTime = int64(r.Uvarint()), int64(r.Uvarint())
	s.Bytes = r.Uvarint()
	parts := r.Uvarint()
	copy(digest[:], r.Take(len(digest)))
	sum.Categories, sum.Types = readNames(&r), readNames(&r)
	if len(key) != 5 || !r.Done() || s.First == 0 || s.Last < s.First || uint64(s.Last-s.First) >= 1<<30 || parts == 0 || parts > 1<<15 {
		return Layer{}, digest, Summary{}, DamagedValue(key, value)
	}
	s.Number, s.Parts = binary.BigEndian.Uint32(key[1:]), uint16(parts)
	return s, digest, sum, nil
}

func readNames(r *codec.Reader) (n Names) {
	if more := r.Take(1); more != nil {
		n.More = more[0] == 1
	}
	for count := r.Count(); count > 0 && r.Failed == ""; count-- {
		n.List = append(n.List, string(r.Bytes()))
	}
	return n
}
