package proof

import "hash/maphash"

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
