package layers

import (
	"runtime"
	"unsafe"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

// View is a layer in memory, or the part of it that belongs to a category. Its
// records are in order of position. A reader's view never changes. The open
// layer's view grows, but only after the end of the slices that readers have.
type View struct {
	Layer   uint32
	First   firn.Position  // of the layer
	Records []Record       // by place; with gaps if the view has only a part of the layer
	Streams []string       // the names to which Record.Stream refers
	Sorted  bool           // Streams is sorted by name
	blocks  [][]byte       // the bytes to which Record.Block and Record.Offset refer
	used    int            // number of used bytes in the last block; only for the writer
	Bytes   int            // size of the records
	IDs     []keys.IDEntry // only for the open layer; others have their table in c
	index   *streamIndex   // only in the views of a Tail
	Types   []string       // likewise; each once, in the order of their first events

	// Only in the views of a Tail, so that the index of tags need not touch most records.
	Untagged []uint64 // by place: the hash of the type of an event without tags; else 0
	NewestID int64    // the highest keys.IDTime
}

// Record is the place of one record. It has no pointers, so the garbage collector
// can skip a layer's table.
type Record struct {
	Revision uint64
	Time     int64
	Place    uint32 // position minus the layer's first
	Stream   uint32
	Block    uint32
	Offset   uint32
	Size     uint32
}

func (v *View) BytesOf(r *Record) []byte {
	end := r.Offset + r.Size
	return v.blocks[r.Block][r.Offset:end:end]
}

func (v *View) Position(r *Record) firn.Position { return v.First + firn.Position(r.Place) }

// PrefetchRecords is a good number of records for one call of Prefetch.
const PrefetchRecords = 32

// Prefetch loads records into the processor's cache. They are stored in order of position
// and written in order of stream, or the reverse, so each is a cache miss. In this loop the
// misses overlap.
func (v *View) Prefetch(records []Record) {
	const line, bytesMax = 64, 512 // the processor continues by itself
	var sum byte
	for i := range records {
		b := v.BytesOf(&records[i])
		for at := 0; at < min(len(b), bytesMax); at += line {
			sum += b[at]
		}
		sum += b[len(b)-1]
	}
	runtime.KeepAlive(sum)
}

// End returns the position after the last record of a view without gaps.
func (v *View) End() firn.Position { return v.First + firn.Position(len(v.Records)) }

// Among returns the layer with a number from two lists, or nil.
func Among(layer uint32, views []*View, tails []*Tail) *View {
	for _, v := range views {
		if v.Layer == layer {
			return v
		}
	}
	for _, t := range tails {
		if t.Layer == layer {
			return &t.View
		}
	}
	return nil
}

// The first blocks are small, so that a small store needs little memory.
const (
	blockBytesMin = 4 << 10
	blockBytesMax = 1 << 20
)

// Store copies a record into one of the view's blocks. A stored record is never
// changed, because readers may hold it.
func (v *View) Store(record []byte) (block, offset uint32) { return v.storeParts(nil, record) }

func (v *View) storeParts(head, rest []byte) (block, offset uint32) {
	last, length := len(v.blocks)-1, len(head)+len(rest)
	if last < 0 || v.used+length > len(v.blocks[last]) {
		size := blockBytesMin
		if last >= 0 {
			size = min(2*len(v.blocks[last]), blockBytesMax)
		}
		v.blocks = append(v.blocks, make([]byte, max(size, length)))
		v.used = 0
		last++
	}
	offset = uint32(v.used)
	v.used += copy(v.blocks[last][v.used:], head)
	v.used += copy(v.blocks[last][v.used:], rest)
	v.Bytes += length
	return uint32(last), offset
}

// Chunk lists the events at a range of places.
func (v *View) Chunk(from, to int) *keys.Chunk {
	c := &keys.Chunk{First: v.First + firn.Position(from), Events: make([]keys.ChunkEvent, 0, to-from)}
	local := make(map[uint32]uint32, min(to-from, len(v.Streams))) // place in v.Streams → place in c.Names
	for i := from; i < to; i++ {
		r := &v.Records[i]
		name, ok := local[r.Stream]
		if !ok {
			name = uint32(len(c.Names))
			local[r.Stream] = name
			c.Names = append(c.Names, v.Streams[r.Stream])
		}
		c.Events = append(c.Events, keys.ChunkEvent{Name: name, Revision: r.Revision})
	}
	return c
}

// memory returns approximately how many bytes the view takes.
func (v *View) memory() int64 {
	size := int64(len(v.Records))*int64(unsafe.Sizeof(Record{})) + 8*int64(len(v.Untagged))
	for _, block := range v.blocks {
		size += int64(len(block))
	}
	for _, name := range v.Streams {
		size += int64(len(name)) + int64(unsafe.Sizeof(name))
	}
	return size
}
