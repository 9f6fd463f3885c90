package past

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// A large value that survives an event is stored once, as a text. The row's versions say how much
// of that text begins their value, and add the rest. So a list that grows shares its beginning.
//
// A text belongs to the last version that uses it. Until there is one, it belongs to the trail.

// sharedBytesMin is from where a saving is worth another read.
const sharedBytesMin = 128

// share says that a column's present value begins like a stored text.
type share struct {
	column uint64
	text   int64  // its key
	common uint64 // bytes
	added  uint64 // by all versions together
}

// textKey sorts texts by the end of the first version that uses them.
func textKey(until firn.Position, ordinal, column int) int64 {
	return int64(firstID(0, until)|id(ordinal))<<8 | int64(column)
}

// appendLarge appends a column that has at least sharedBytesMin bytes.
func (w *Writer) appendLarge(b []byte, t *Trail, e *Ended, column int, value string) []byte {
	var next string
	if e.Next != nil {
		next, _ = e.Next[column].(string)
	}
	stays := uint64(commonPrefix(value, next))
	i := slices.IndexFunc(t.shares, func(s share) bool { return s.column == uint64(column) })
	if i < 0 && stays < sharedBytesMin {
		return appendValue(b, e.Values[column])
	}
	if i < 0 {
		key := textKey(e.Until, e.Ordinal, column)
		i, t.shares = len(t.shares), append(t.shares, share{column: uint64(column), text: key, common: uint64(len(value))})
		w.texts, w.textBytes = append(w.texts, textChange{key, value}), w.textBytes+len(value)
	}
	used, s, tag := t.shares[i], &t.shares[i], byte(tagShared)
	s.common = min(s.common, stays)
	s.added += uint64(len(next)) - s.common
	if s.common < sharedBytesMin || s.added > s.common { // a new text is cheaper
		tag, t.shares = tagLastShared, slices.Delete(t.shares, i, i+1)
	}
	rest := value[used.common:]
	b = binary.LittleEndian.AppendUint64(append(b, tag), uint64(used.text))
	b = binary.AppendUvarint(b, used.common)
	return append(binary.AppendUvarint(b, uint64(len(rest))), rest...)
}

func commonPrefix(a, b string) (n int) {
	if a == b {
		return len(a)
	}
	for _, step := range [...]int{256, 16, 1} {
		for n+step <= len(a) && strings.HasPrefix(b[n:], a[n:n+step]) {
			n += step
		}
	}
	return n
}
