package proof

import (
	"bytes"
	"errors"
	"os"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The files under tile/ are those of c2sp.org/tlog-tiles.
const (
	tileHeight  = 8
	tileWidth   = 1 << tileHeight
	bundleLevel = -1 // tlog's level for the entries themselves
)

// tilePath differs from tlog's, which has the height and calls the bundles "data".
func tilePath(t tlog.Tile) string {
	return strings.NewReplacer("tile/8/data/", "tile/entries/", "tile/8/", "tile/").Replace(t.Path())
}

// edgeTile returns the last tile of a level in a tree of a size. It is never full, and may be empty.
func edgeTile(level int, size int64) tlog.Tile {
	hashes := size >> (tileHeight * max(level, 0))
	return tlog.Tile{H: tileHeight, L: level, N: hashes / tileWidth, W: int(hashes % tileWidth)}
}

func fullTile(level int, n int64) tlog.Tile {
	return tlog.Tile{H: tileHeight, L: level, N: n, W: tileWidth}
}

// tileRoot returns the hash that a full tile has in the tile above it.
func tileRoot(hashes []byte) tlog.Hash {
	if len(hashes) == tlog.HashSize {
		return tlog.Hash(hashes)
	}
	half := len(hashes) / 2
	return tlog.NodeHash(tileRoot(hashes[:half]), tileRoot(hashes[half:]))
}

// tree reads the tiles of one tree. Every hash and entry that it returns is verified against the
// root. The partial tiles are in memory, so a sealer may extend the directory meanwhile.
type tree struct {
	dir        Directory
	size       int64
	edges      [][]byte // the partial tile of each level
	edgeBundle []byte

	// The last that were read.
	tiles  map[int]cachedTile // by level
	bundle cachedBundle
}

type cachedTile struct {
	n      int64
	hashes []byte
}

type cachedBundle struct {
	n       int64
	entries []entry
}

func openTree(dir Directory, want tlog.Tree) (*tree, error) {
	t := &tree{dir: dir, size: want.N, tiles: map[int]cachedTile{}}
	for level := 0; want.N>>(tileHeight*level) > 0; level++ {
		hashes, err := t.readHashes(edgeTile(level, want.N))
		if err != nil {
			return nil, err
		}
		t.edges = append(t.edges, hashes)
	}
	if ok, err := t.extends(want); err != nil {
		return nil, err
	} else if !ok {
		return nil, dir.damaged("the last tiles do not match the checkpoint's root hash")
	}
	edge := edgeTile(bundleLevel, want.N)
	if edge.W == 0 {
		return t, nil
	}
	data, err := t.readTile(edge)
	if err != nil {
		return nil, err
	}
	_, t.edgeBundle, err = t.parseBundle(edge, data)
	return t, err
}

// readTile returns the file of a tile. For a partial one, that may be the full tile that has replaced it.
func (t *tree) readTile(tile tlog.Tile) ([]byte, error) {
	data, err := t.dir.readFile(tilePath(tile))
	if errors.Is(err, os.ErrNotExist) && tile.W < tileWidth {
		data, err = t.dir.readFile(tilePath(fullTile(tile.L, tile.N)))
	}
	if errors.Is(err, os.ErrNotExist) {
		return nil, t.dir.damaged("%s is missing", tilePath(tile))
	}
	return data, err
}

func (t *tree) readHashes(tile tlog.Tile) ([]byte, error) {
	if tile.W == 0 {
		return nil, nil
	}
	data, err := t.readTile(tile)
	if err != nil {
		return nil, err
	}
	if len(data) < tile.W*tlog.HashSize {
		return nil, t.dir.damaged("%s is truncated", tilePath(tile))
	}
	return data[:tile.W*tlog.HashSize], nil
}

// hashes returns the content of a tile. A full one is verified against the tile above it.
func (t *tree) hashes(level int, n int64) ([]byte, error) {
	if n == edgeTile(level, t.size).N {
		return t.edges[level], nil
	}
	if last, ok := t.tiles[level]; ok && last.n == n {
		return last.hashes, nil
	}
	hashes, err := t.readHashes(fullTile(level, n))
	if err != nil {
		return nil, err
	}
	above, err := t.hashes(level+1, n/tileWidth)
	if err != nil {
		return nil, err
	}
	if tileRoot(hashes) != tlog.Hash(above[n%tileWidth*tlog.HashSize:]) {
		return nil, t.dir.damaged("%s does not match the checkpoint", tilePath(fullTile(level, n)))
	}
	t.tiles[level] = cachedTile{n, hashes}
	return hashes, nil
}

// ReadHashes implements [tlog.HashReader].
func (t *tree) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	found := make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		tile := tlog.TileForIndex(tileHeight, index)
		hashes, err := t.hashes(tile.L, tile.N)
		if err != nil {
			return nil, err
		}
		if found[i], err = tlog.HashFromTile(tile, hashes, index); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// extends reports whether the tree begins with all entries of an earlier one.
func (t *tree) extends(earlier tlog.Tree) (bool, error) {
	if earlier.N > t.size {
		return false, nil
	}
	root, err := tlog.TreeHash(earlier.N, t)
	return root == earlier.Hash, err
}

func (t *tree) bundles() int64 { return (t.size + tileWidth - 1) / tileWidth }

// entries returns the entries of a bundle, whose first has the index n * tileWidth.
func (t *tree) entries(n int64) (_ []entry, err error) {
	if t.bundle.entries != nil && t.bundle.n == n {
		return t.bundle.entries, nil
	}
	tile, data := edgeTile(bundleLevel, t.size), t.edgeBundle
	if n != tile.N {
		tile = fullTile(bundleLevel, n)
		if data, err = t.readTile(tile); err != nil {
			return nil, err
		}
	}
	entries, _, err := t.parseBundle(tile, data)
	t.bundle = cachedBundle{n, entries}
	return entries, err
}

// parseBundle returns as many entries as the tile is wide, and their bytes.
func (t *tree) parseBundle(tile tlog.Tile, data []byte) (_ []entry, used []byte, err error) {
	hashes, err := t.hashes(0, tile.N)
	if err != nil {
		return nil, nil, err
	}
	r, entries := codec.Reader{Rest: data}, make([]entry, tile.W)
	for i := range entries {
		leaf := r.Take(int(r.Uint16()))
		if hash := tlog.RecordHash(leaf); !bytes.HasPrefix(hashes[i*tlog.HashSize:], hash[:]) {
			return nil, nil, t.dir.damaged("%s does not match the checkpoint", tilePath(tile))
		}
		var known bool
		if entries[i], known = parseEntry(leaf); !known {
			return nil, nil, firn.Errorf(firn.ErrUnsupported, "%s has an entry that this release cannot read; use the release that has sealed it", t.dir.file(tilePath(tile)))
		}
	}
	return entries, data[:len(data)-len(r.Rest)], nil
}

func (t *tree) entry(index int64) (*entry, error) {
	entries, err := t.entries(index / tileWidth)
	if err != nil {
		return nil, err
	}
	return &entries[index%tileWidth], nil
}

// through returns the last position that the first so many entries seal.
func (t *tree) through(size int64) (firn.Position, error) {
	if size == 0 {
		return 0, nil
	}
	last, err := t.entry(size - 1)
	if err != nil {
		return 0, err
	}
	return last.through, nil
}

// estimates is how often find goes by the distance of positions before it bisects. Most positions
// have one entry, so it usually reads and hashes two bundles instead of a dozen.
const estimates = 3

// find returns the entry that seals a position, which must be sealed.
func (t *tree) find(p firn.Position) (index int64, _ *entry, _ error) {
	low, high, n := int64(0), t.bundles()-1, t.bundle.n
	for try := 0; low <= high; try++ {
		if n = min(max(n, low), high); try > estimates {
			n = low + (high-low)/2
		}
		entries, err := t.entries(n)
		if err != nil {
			return 0, nil, err
		}
		for i := range entries {
			if e := &entries[i]; e.first <= p && p <= e.through {
				return n*tileWidth + int64(i), e, nil
			}
		}
		if p < entries[0].first {
			high = n - 1
		} else {
			low = n + 1
		}
		n += (int64(p) - int64(entries[0].first)) >> tileHeight
	}
	return 0, nil, t.dir.damaged("no entry has the position %d", p)
}
