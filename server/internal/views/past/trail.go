package past

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// Trail leads from a row to its versions. The zero value has none. It is stored as
//
//	ledger  if it has one; see ledger.go
//	count   uvarint
//	roots   8 bytes for each bit that is set in count
//	shares  four uvarints each
type Trail struct {
	Ledger Ledger

	count  uint64 // of all versions that it has had
	roots  []id   // oldest first
	shares []share
}

// Versions returns how many the row has stored, including those that have expired.
func (t *Trail) Versions() uint64 { return t.count }

// Bytes returns the trail for [ParseTrail].
func (t *Trail) Bytes() []byte {
	b := t.Ledger.appendTo(nil)
	if t.count == 0 {
		return b
	}
	b = appendIDs(binary.AppendUvarint(slices.Grow(b, 64), t.count), t.roots...)
	for _, s := range t.shares {
		for _, n := range [...]uint64{s.column, uint64(s.text), s.common, s.added} {
			b = binary.AppendUvarint(b, n)
		}
	}
	return b
}

// ParseTrail does not keep the bytes.
func ParseTrail(b []byte) (t Trail, _ error) {
	d := decoder{rest: b}
	t.Ledger = d.ledger()
	if len(d.rest) == 0 {
		return t, d.err()
	}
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
