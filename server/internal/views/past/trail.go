package past

import (
	"encoding/binary"
	"math/bits"
)

// Trail leads from a row to its versions. The zero value has none. It is stored as
//
//	count   uvarint
//	roots   8 bytes for each bit that is set in count
//	shares  four uvarints each
type Trail struct {
	count  uint64 // of all versions that it has had
	roots  []id   // oldest first
	shares []share
}

// Bytes returns the trail for [ParseTrail].
func (t *Trail) Bytes() []byte {
	if t.count == 0 {
		return nil
	}
	b := appendIDs(binary.AppendUvarint(make([]byte, 0, 64), t.count), t.roots...)
	for _, s := range t.shares {
		for _, n := range [...]uint64{s.column, uint64(s.text), s.common, s.added} {
			b = binary.AppendUvarint(b, n)
		}
	}
	return b
}

// ParseTrail does not keep the bytes.
func ParseTrail(b []byte) (t Trail, _ error) {
	if len(b) == 0 {
		return t, nil
	}
	d := decoder{rest: b}
	t.count = d.uvarint()
	t.roots = make([]id, bits.OnesCount64(t.count))
	for i := range t.roots {
		t.roots[i] = id(d.fixed())
	}
	for len(d.rest) > 0 {
		t.shares = append(t.shares, share{d.uvarint(), int64(d.uvarint()), d.uvarint(), d.uvarint()})
	}
	return t, d.err()
}
