package hashindex

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/bits"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// parts returns the number of parts that the layers of a run have together.
func (x *Index) parts(r run) (n uint64) {
	for layer := r.first; layer < r.end(); layer++ {
		n += uint64(x.source.Parts(layer))
	}
	return n
}

// build writes the file of a run. The file gets its name only when it is durable.
func (x *Index) build(ctx context.Context, r run, generation uint64, pace func(int) error) (*table, error) {
	digest, err := x.source.Digest(r.first, r.end())
	if err != nil {
		return nil, err
	}
	// A bucket has the hashes of two to four parts.
	t := &table{run: r, generation: generation, digest: digest, bits: uint8(min(bits.Len64(x.parts(r)/4), bucketBitsMax))}
	if err := x.fs.MkdirAll(x.dir, 0o755); err != nil {
		return nil, err
	}
	draft := x.fs.PathJoin(x.dir, "new")
	f, err := x.fs.Create(draft, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	f = diskfs.SyncGradually(f)
	if err = x.write(ctx, t, pace, f); err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	return t, x.fs.Rename(draft, x.path(t))
}

// write writes a table, and sets its size.
func (x *Index) write(ctx context.Context, t *table, pace func(int) error, to io.Writer) error {
	w := bufio.NewWriterSize(to, 64<<10)
	offsets := make([]byte, 8, 8*(t.buckets()+1)+footerBytes)
	err := x.eachBucket(ctx, t, pace, func(bucket uint64, entries []byte) error {
		n, err := w.Write(binary.BigEndian.AppendUint64(entries, checksum(bucket, entries)))
		t.bytes += int64(n)
		offsets = binary.BigEndian.AppendUint64(offsets, uint64(t.bytes))
		return err
	})
	if err != nil {
		return err
	}
	n, err := w.Write(append(offsets, t.footer()...))
	t.bytes += int64(n)
	if err != nil {
		return err
	}
	return w.Flush()
}

// bucketsAtOnce is the number of buckets that one round over the layers fills.
const bucketsAtOnce = 64

// cursor is how far a layer's table was read.
type cursor struct {
	nextPart int
	hashes   []uint64 // of the part before it
	used     int
}

// eachBucket makes the buckets of a table from the source, in their order. It reads each
// part once, and holds one part of each layer. The entries are valid until visit returns.
func (x *Index) eachBucket(ctx context.Context, t *table, pace func(int) error, visit func(bucket uint64, entries []byte) error) error {
	cursors := make([]cursor, t.layers)
	buckets := make([][]byte, min(bucketsAtOnce, t.buckets()))
	for from := uint64(0); from < t.buckets(); from += bucketsAtOnce {
		for i := range cursors {
			c, layer := &cursors[i], t.first+uint32(i)
			for c.distribute(t, layer, from, buckets) && c.nextPart < x.source.Parts(layer) {
				hashes, err := x.source.AppendHashes(c.hashes[:0], layer, c.nextPart)
				if err := cmp.Or(err, ctx.Err()); err != nil {
					return err
				}
				if err := pace(8 * len(hashes)); err != nil {
					return err
				}
				*c = cursor{nextPart: c.nextPart + 1, hashes: hashes}
			}
		}
		for i, entries := range buckets {
			if err := visit(from+uint64(i), entries); err != nil {
				return err
			}
			buckets[i] = entries[:0]
		}
	}
	for i, c := range cursors {
		if c.used < len(c.hashes) {
			return firn.Errorf(firn.ErrDamaged, "the hashes of layer %d are out of order; verify this node", t.first+uint32(i))
		}
	}
	return nil
}

// distribute adds hashes to the buckets that begin with number from. It reports whether
// it has used all.
func (c *cursor) distribute(t *table, layer uint32, from uint64, buckets [][]byte) bool {
	for ; c.used < len(c.hashes); c.used++ {
		hash := c.hashes[c.used]
		i := t.bucketOf(hash) - from
		if i >= uint64(len(buckets)) {
			return false
		}
		if b, entry := buckets[i], t.entry(hash, layer); len(b) == 0 || binary.BigEndian.Uint32(b[len(b)-4:]) != entry {
			buckets[i] = binary.BigEndian.AppendUint32(b, entry)
		}
	}
	return true
}
