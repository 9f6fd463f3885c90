package backup

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
)

const (
	storeDir = "store"

	// Pebble makes many small reads, and in a bucket each would be a request.
	blockBytes = 256 << 10
	blocksMax  = 512
)

// Mount shows the files of a backup in a new directory while use runs. Only what is read is fetched,
// and only what is written takes space. The backup does not change.
func Mount(ctx context.Context, s Storage, m *Manifest, on vfs.FS, dir string, use func(vfs.FS) error) error {
	// Pebble notices a corrupt table. It takes a corrupt MANIFEST for a crash, and opens an earlier state.
	for _, f := range m.StoreFiles() {
		if strings.HasSuffix(f.Name, ".sst") {
			continue
		}
		if err := CheckFile(ctx, s, f); err != nil {
			return err
		}
	}
	fs, err := newStoreFS(ctx, s, m, on, dir)
	if err != nil {
		return err
	}
	err = use(fs)
	read, readErr := fs.result()
	if readErr != nil { // Pebble would take an unreachable bucket for corruption
		return readErr
	}
	for i := 0; errors.Is(err, firn.ErrDamaged) && i < len(read); i++ {
		if cause := CheckFile(ctx, s, read[i]); cause != nil {
			return cause
		}
	}
	return err
}

// storeFS shows a backup as a directory, and fetches only what is read. So a backup of
// any size can be opened without disk space.
type storeFS struct {
	vfs.FS // with an empty placeholder for each file

	ctx     context.Context
	storage Storage
	files   map[string]File // by path

	mu     sync.Mutex
	blocks map[blockKey][]byte
	read   []File
	err    error
}

type blockKey struct {
	file   File
	offset int64
}

func newStoreFS(ctx context.Context, s Storage, m *Manifest, on vfs.FS, dir string) (*storeFS, error) {
	fs := &storeFS{FS: on, ctx: ctx, storage: s, files: map[string]File{}, blocks: map[blockKey][]byte{}}
	if err := fs.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	for _, f := range m.StoreFiles() {
		path := fs.PathJoin(dir, f.Name)
		placeholder, err := fs.Create(path, vfs.WriteCategoryUnspecified)
		if err != nil {
			return nil, err
		}
		if err := placeholder.Close(); err != nil {
			return nil, err
		}
		if f.Bytes > 0 { // Pebble writes only empty files again
			fs.files[path] = f
		}
	}
	return fs, nil
}

// result returns the files that were read, and the first error of the storage.
func (fs *storeFS) result() (read []File, _ error) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	return slices.Clone(fs.read), fs.err
}

func (fs *storeFS) Stat(path string) (vfs.FileInfo, error) {
	info, err := fs.FS.Stat(path)
	if _, isRemote := fs.files[path]; err != nil || !isRemote {
		return info, err
	}
	return sizedInfo{info, fs.files[path].Bytes}, nil
}

func (fs *storeFS) Open(path string, _ ...vfs.OpenOption) (vfs.File, error) {
	placeholder, err := fs.FS.Open(path)
	if _, isRemote := fs.files[path]; err != nil || !isRemote {
		return placeholder, err
	}
	return &storeFile{File: placeholder, fs: fs, path: path}, nil
}

// block returns the block of a file that starts at an offset.
func (fs *storeFS) block(f File, offset int64) ([]byte, error) {
	key := blockKey{f, offset}
	fs.mu.Lock()
	block, isCached := fs.blocks[key]
	fs.mu.Unlock()
	if isCached {
		return block, nil
	}
	block, err := fs.fetch(f, offset)
	fs.mu.Lock()
	defer fs.mu.Unlock()
	if err != nil {
		fs.err = cmp.Or(fs.err, err)
		return nil, err
	}
	if !slices.Contains(fs.read, f) {
		fs.read = append(fs.read, f)
	}
	if len(fs.blocks) == blocksMax {
		clear(fs.blocks)
	}
	fs.blocks[key] = block
	return block, nil
}

func (fs *storeFS) fetch(f File, offset int64) ([]byte, error) {
	length := min(blockBytes, f.Bytes-offset)
	r, err := fs.storage.OpenFile(fs.ctx, f, offset, length)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	block, err := io.ReadAll(r)
	if err == nil && int64(len(block)) < length {
		return nil, firn.Errorf(firn.ErrDamaged, "%s is corrupt: it has fewer than the %d bytes that were backed up", fs.storage.Describe(f), f.Bytes)
	}
	return block, err
}

// storeFile is an open file of a [storeFS].
type storeFile struct {
	vfs.File // the placeholder
	fs       *storeFS
	path     string
	offset   int64 // of the next Read
}

func (f *storeFile) Stat() (vfs.FileInfo, error) { return f.fs.Stat(f.path) }

func (f *storeFile) Fd() uintptr { return vfs.InvalidFd }

func (f *storeFile) Read(p []byte) (int, error) {
	n, err := f.ReadAt(p, f.offset)
	f.offset += int64(n)
	return n, err
}

func (f *storeFile) ReadAt(p []byte, offset int64) (n int, _ error) {
	file := f.fs.files[f.path]
	for n < len(p) {
		at := offset + int64(n)
		if at < 0 || at >= file.Bytes {
			return n, io.EOF
		}
		block, err := f.fs.block(file, at-at%blockBytes)
		if err != nil {
			return n, err
		}
		n += copy(p[n:], block[at%blockBytes:])
	}
	return n, nil
}

type sizedInfo struct {
	vfs.FileInfo
	size int64
}

func (i sizedInfo) Size() int64 { return i.size }
