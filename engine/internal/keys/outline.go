package keys

import (
	"encoding/binary"

	"github.com/firndb/firn"
)

// A node that leaves a layer to its object keeps an outline of it: where and when each event
// is. So heads, points in time and visibility need no network.
//
//	a | layer u32 | 0x00                        version 1 | removed, uvarint | unpruned, uvarint
//	a | layer u32 | 0x01 | first position u64   version 1 | uvarint count, then each: time less the one before, uvarint
//	a | layer u32 | 0x02 | stream               version 1 | first revision, removed: uvarint each |
//	                                            uvarint count, then each: place less the one before, uvarint
const (
	OutlineOfLayer  = 0
	OutlineOfTimes  = 1
	OutlineOfStream = 2
)

// OutlineKey returns the key of an [Outline], or the start of a layer's other a keys.
func OutlineKey(layer uint32, of byte) []byte {
	return append(AppendLayerKey(nil, PrefixOutline, layer), of)
}

// ParseOutlineKey parses an a key. rest points into it.
func ParseOutlineKey(key []byte) (layer uint32, of byte, rest []byte, ok bool) {
	if len(key) < 1+4+1 {
		return 0, 0, nil, false
	}
	of, rest = key[5], key[6:]
	ok = of == OutlineOfLayer && len(rest) == 0 || of == OutlineOfTimes && len(rest) == 8 || of == OutlineOfStream && len(rest) > 0
	return binary.BigEndian.Uint32(key[1:]), of, rest, ok
}

// Outline is the first a value of a layer. It exists exactly while the node lacks the layer.
type Outline struct {
	Removed  uint32 // the sum of [OutlinedRun.Removed]
	Unpruned bool   // c and t may still have removed events
}

// Append appends the value.
func (o *Outline) Append(dst []byte) []byte {
	if o.Unpruned {
		return appendNumbers(dst, uint64(o.Removed), 1)
	}
	return appendNumbers(dst, uint64(o.Removed), 0)
}

// ParseOutline parses what [Outline.Append] has written.
func ParseOutline(key, value []byte) (Outline, error) {
	r := ReadValue(value)
	removed, unpruned := r.Uvarint32(), r.Uvarint()
	if !r.Done() || unpruned > 1 {
		return Outline{}, DamagedValue(key, value)
	}
	return Outline{Removed: removed, Unpruned: unpruned == 1}, nil
}

// TimesKey returns the key of the times of [ChunkEvents] events.
func TimesKey(layer uint32, first firn.Position) []byte {
	return binary.BigEndian.AppendUint64(OutlineKey(layer, OutlineOfTimes), uint64(first))
}

// AppendTimes appends the value for [TimesKey].
func AppendTimes(dst []byte, times []int64) []byte {
	dst = appendNumbers(dst, uint64(len(times)))
	before := int64(0)
	for _, t := range times {
		dst, before = binary.AppendUvarint(dst, uint64(t-before)), t
	}
	return dst
}

// ParseTimes parses what [AppendTimes] has written.
func ParseTimes(key, value []byte) ([]int64, error) {
	r := ReadValue(value)
	times, at := make([]int64, r.Count()), int64(0)
	for i := range times {
		at += int64(r.Uvarint())
		times[i] = at
	}
	if !r.Done() || len(times) == 0 {
		return nil, DamagedValue(key, value)
	}
	return times, nil
}

// OutlinedRun is the events of one stream in a layer.
type OutlinedRun struct {
	First   uint64   // revision
	Removed int      // so many of the oldest are scavenged, and this node has swept them
	Places  []uint32 // positions less the layer's first
}

// RunKey returns the key of an [OutlinedRun].
func RunKey(layer uint32, stream string) []byte {
	return append(OutlineKey(layer, OutlineOfStream), stream...)
}

// End returns the revision after the last.
func (o *OutlinedRun) End() uint64 { return o.First + uint64(len(o.Places)) }

// Append appends the value.
func (o *OutlinedRun) Append(dst []byte) []byte {
	dst = appendNumbers(dst, o.First, uint64(o.Removed), uint64(len(o.Places)))
	before := uint32(0)
	for _, place := range o.Places {
		dst, before = binary.AppendUvarint(dst, uint64(place-before)), place
	}
	return dst
}

// ParseOutlinedRun parses what [OutlinedRun.Append] has written.
func ParseOutlinedRun(key, value []byte) (*OutlinedRun, error) {
	r := ReadValue(value)
	o := &OutlinedRun{First: r.Uvarint(), Removed: int(r.Uvarint32())}
	o.Places = make([]uint32, r.Count())
	at := uint32(0)
	for i := range o.Places {
		at += r.Uvarint32()
		o.Places[i] = at
	}
	if !r.Done() || len(o.Places) == 0 || o.Removed > len(o.Places) {
		return nil, DamagedValue(key, value)
	}
	return o, nil
}
