package proof

import (
	"encoding/binary"

	"github.com/firndb/firn/internal/encoding/codec"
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
