package keys

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/firndb/firn/internal/encoding/codec"
)

// ReadValue starts to read a value. Its first byte must be ValueVersion.
func ReadValue(value []byte) codec.Reader {
	if len(value) == 0 || value[0] != ValueVersion {
		return codec.Reader{Failed: "version"}
	}
	return codec.Reader{Rest: value[1:]}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// AppendNumber encodes a value that is a single number: version 1, uvarint.
func AppendNumber(dst []byte, n uint64) []byte {
	return binary.AppendUvarint(append(dst, ValueVersion), n)
}

func ParseNumber(key, value []byte) (uint64, error) {
	r := ReadValue(value)
	n := r.Uvarint()
	if !r.Done() {
		return 0, DamagedValue(key, value)
	}
	return n, nil
}
