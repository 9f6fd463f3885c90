package snapshots

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The keys of snapshots:
//
//	n | stream | 0x00                                      the stream's List
//	v | stream | 0x00 | fold version 16 B | revision u64   one snapshot

func AppendListKey[T codec.Text](dst []byte, stream T) []byte {
	return append(append(append(dst, keys.PrefixSnapshots), stream...), keys.NameEnd)
}

func appendPrefix[T codec.Text](dst []byte, stream T) []byte {
	return append(append(append(dst, keys.PrefixSnapshot), stream...), keys.NameEnd)
}

func AppendKey[T codec.Text](dst []byte, stream T, version firn.FoldVersion, revision uint64) []byte {
	return binary.BigEndian.AppendUint64(append(appendPrefix(dst, stream), version[:]...), revision)
}
