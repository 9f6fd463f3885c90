package command

import (
	"encoding/binary"
	"math"

	"github.com/firndb/firn/internal/encoding/codec"
)

// AppendHistory is an Append with a time for each write. It is judged as a whole. Each run of
// writes with the same time is stored as an append of its own, so that a read as of a moment
// never ends within an append.
//
//	as Append
//	then for each write: time, uvarint, µs since 1970, at least 1
type AppendHistory struct {
	Append
	Micros []int64
}

func (*AppendHistory) kind() Kind { return KindAppendHistory }

func (a *AppendHistory) appendBody(dst []byte) []byte {
	dst = a.Append.appendBody(dst)
	for _, micros := range a.Micros {
		dst = binary.AppendUvarint(dst, uint64(micros))
	}
	return dst
}

func (a *AppendHistory) parseBody(r *codec.Reader) {
	a.Append.parseBody(r)
	a.Micros = make([]int64, len(a.Writes))
	for i := range a.Micros {
		micros := r.Uvarint()
		if micros == 0 || micros > math.MaxInt64 {
			r.Fail("time")
		}
		a.Micros[i] = int64(micros)
	}
}
