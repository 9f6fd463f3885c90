package wire

import "sync"

// Buffer is memory for frames, from a pool.
type Buffer struct {
	B    []byte
	Long bool // part of a long answer, which other frames may overtake; must be set for all of its parts
}

// SmallBytes is the smallest capacity of a Buffer.
const SmallBytes = 2 << 10

const (
	largeBytes  = 64 << 10
	hugeBytes   = 320 << 10 // a batch of events
	pooledBytes = 1 << 20   // larger buffers are not reused
)

var pools = [...]struct {
	bytes int
	pool  sync.Pool
}{{bytes: SmallBytes}, {bytes: largeBytes}, {bytes: hugeBytes}}

// NewBuffer returns an empty Buffer with at least this capacity.
func NewBuffer(bytes int) *Buffer {
	for i := range pools {
		if p := &pools[i]; bytes <= p.bytes {
			if b, ok := p.pool.Get().(*Buffer); ok {
				return b
			}
			return &Buffer{B: make([]byte, 0, p.bytes)}
		}
	}
	return &Buffer{B: make([]byte, 0, bytes)}
}

// Free returns the buffer to the pool. Nothing may refer to its memory any
// longer.
func (b *Buffer) Free() {
	size := cap(b.B)
	if size > pooledBytes {
		return
	}
	for i := len(pools) - 1; i >= 0; i-- {
		if size >= pools[i].bytes {
			b.B, b.Long = b.B[:0], false
			pools[i].pool.Put(b)
			return
		}
	}
}

// FrameOf returns a complete frame in a Buffer.
func (v Version) FrameOf(call uint64, m Message) *Buffer {
	b := NewBuffer(SmallBytes)
	b.B = v.AppendFrame(b.B, call, m)
	return b
}
