package past

import "encoding/binary"

// decoder reads fields. Once one is cut short, all are zero.
type decoder struct {
	rest  []byte
	short bool
}

func (d *decoder) uvarint() uint64 {
	x, n := binary.Uvarint(d.rest)
	if n <= 0 {
		*d = decoder{short: true}
		return 0
	}
	d.rest = d.rest[n:]
	return x
}

func (d *decoder) bytes(n uint64) (b []byte) {
	if n > uint64(len(d.rest)) {
		*d = decoder{short: true}
		return nil
	}
	b, d.rest = d.rest[:n], d.rest[n:]
	return b
}

func (d *decoder) fixed() uint64 {
	if b := d.bytes(8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// ids appends all that is left, as appendIDs wrote it.
func (d *decoder) ids(all []id) []id {
	for len(d.rest) > 0 {
		all = append(all, id(d.fixed()))
	}
	return all
}

func (d *decoder) err() error {
	if d.short {
		return ErrCorrupt
	}
	return nil
}

func appendIDs(b []byte, ids ...id) []byte {
	for _, i := range ids {
		b = binary.LittleEndian.AppendUint64(b, uint64(i))
	}
	return b
}
