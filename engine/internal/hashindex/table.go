package hashindex

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// A file, with big-endian numbers:
//
//	buckets  2^bits of them, for the highest bits of a hash. Each has
//	           entries   u32 each: the next 20 bits of the hash, then 12 bits of the
//	                     layer less the first layer; sorted by layer, then by hash
//	           checksum  u64: xxhash64 of the entries, plus the bucket's number
//	offsets  u64 each: where each bucket begins, and where the last one ends
//	footer   "FIRNIDX" · version u8, 1 · first layer u32 · layers u32 · bits u8 ·
//	         generation u64 · digest u64 · xxhash64 of these fields, u64
const (
	magic       = "FIRNIDX\x01"
	footerBytes = 41
	layerBits   = 12
	layerMask   = 1<<layerBits - 1

	bucketBitsMax  = 28
	bucketBytesMax = 64 << 20
)

// run is a range of layers.
type run struct{ first, layers uint32 }

func (r run) end() uint32 { return r.first + r.layers }

func (r run) overlaps(other run) bool { return r.first < other.end() && other.first < r.end() }

// table describes a file.
type table struct {
	run
	bits       uint8
	generation uint64 // of the source, when the build began
	digest     uint64 // of the layers
	bytes      int64
}

func (t *table) name() string {
	return fmt.Sprintf("%08d-%08d-%d.index", t.first, t.end()-1, t.generation)
}

func (t *table) buckets() uint64 { return 1 << t.bits }

func (t *table) bucketOf(hash uint64) uint64 { return hash >> (64 - t.bits) }

func (t *table) entry(hash uint64, layer uint32) uint32 {
	return uint32(hash<<t.bits>>32)&^layerMask | (layer - t.first)
}

func (t *table) offsetsAt() int64 { return t.bytes - footerBytes - 8*int64(t.buckets()+1) }

func checksum(bucket uint64, entries []byte) uint64 { return xxhash.Sum64(entries) + bucket }

func (t *table) footer() []byte {
	b := binary.BigEndian.AppendUint32([]byte(magic), t.first)
	b = append(binary.BigEndian.AppendUint32(b, t.layers), t.bits)
	b = binary.BigEndian.AppendUint64(b, t.generation)
	b = binary.BigEndian.AppendUint64(b, t.digest)
	return binary.BigEndian.AppendUint64(b, xxhash.Sum64(b))
}

// readTable reads the footer of a file.
func readTable(fs vfs.FS, path string) (*table, error) {
	f, err := fs.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	stat, err := f.Stat()
	if err != nil {
		return nil, err
	}
	b := make([]byte, footerBytes)
	if _, err := f.ReadAt(b, max(0, stat.Size()-footerBytes)); err != nil {
		return nil, err
	}
	t := &table{
		run: run{binary.BigEndian.Uint32(b[8:]), binary.BigEndian.Uint32(b[12:])}, bits: b[16],
		generation: binary.BigEndian.Uint64(b[17:]), digest: binary.BigEndian.Uint64(b[25:]), bytes: stat.Size(),
	}
	if string(b) != string(t.footer()) || t.name() != fs.PathBase(path) || t.bits > bucketBitsMax || t.offsetsAt() < 0 {
		return nil, errors.New("its footer is corrupt, or of another version")
	}
	return t, nil
}

// readBucket returns the entries of a bucket.
func (t *table) readBucket(f io.ReaderAt, bucket uint64) ([]byte, error) {
	var offsets [16]byte
	if _, err := f.ReadAt(offsets[:], t.offsetsAt()+8*int64(bucket)); err != nil {
		return nil, err
	}
	from, to := binary.BigEndian.Uint64(offsets[:]), binary.BigEndian.Uint64(offsets[8:])
	if size := to - from; from > to || to > uint64(t.offsetsAt()) || size < 8 || size > bucketBytesMax || size%4 != 0 {
		return nil, fmt.Errorf("bucket %d has the offsets %d and %d", bucket, from, to)
	}
	b := make([]byte, to-from)
	if _, err := f.ReadAt(b, int64(from)); err != nil {
		return nil, err
	}
	entries := b[:len(b)-8]
	if binary.BigEndian.Uint64(b[len(entries):]) != checksum(bucket, entries) {
		return nil, fmt.Errorf("bucket %d has a wrong checksum", bucket)
	}
	return entries, nil
}
