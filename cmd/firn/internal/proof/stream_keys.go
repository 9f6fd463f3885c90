package proof

import (
	"encoding/binary"
	"hash/maphash"

	"github.com/firndb/firn/internal/codec"
)

// streamKey returns a key for a scratch.Map: the table, the stream with its length, a zero byte,
// and big-endian numbers. Without numbers it is the prefix of the stream's keys.
func streamKey(table byte, stream string, numbers ...uint64) []byte {
	key := codec.AppendBytes([]byte{table}, stream)
	if len(numbers) > 0 {
		key = append(key, 0)
	}
	for _, n := range numbers {
		key = binary.BigEndian.AppendUint64(key, n)
	}
	return key
}

func streamOfKey(key []byte) string {
	r := codec.Reader{Rest: key[1:]}
	return string(r.Bytes())
}

// streamFilter is a set of streams in a fixed amount of memory. It may claim to have others too.
type streamFilter struct {
	seed maphash.Seed
	bits []byte
}

const filterBits = 1 << 25

func (f *streamFilter) isEmpty() bool { return f.bits == nil }

func (f *streamFilter) add(stream string) {
	if f.isEmpty() {
		f.seed, f.bits = maphash.MakeSeed(), make([]byte, filterBits/8)
	}
	bit := maphash.String(f.seed, stream) % filterBits
	f.bits[bit/8] |= 1 << (bit % 8)
}

func (f *streamFilter) mayHave(stream string) bool {
	if f.isEmpty() {
		return false
	}
	bit := maphash.String(f.seed, stream) % filterBits
	return f.bits[bit/8]&(1<<(bit%8)) != 0
}
