package schema

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"sync"
	"sync/atomic"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/vfs"

	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/syserr"
)

// Disk is the file system that views share with their node. The zero value has no limit.
type Disk struct {
	Free    func() (uint64, error)
	Reserve uint64         // with fewer free bytes the node refuses appends
	Written *atomic.Uint64 // counts the bytes that views write; may be nil
}

// How much room must stay above the reserve. Builds pause at their margin, between two steps; see
// writer/pause.go. Nobody knows beforehand how much a step writes, so the files enforce the last margin.
const (
	BuildMarginBytes = 64 << 20 // for builds that do not serve yet, and for queries
	ServeMarginBytes = 32 << 20
	WriteMarginBytes = 16 << 20

	probeEveryBytes = 1 << 20
)

// DiskGuard admits all writes of SQLite that can take space. A checkpoint needs no admission,
// because its room is set aside when the WAL is written.
type DiskGuard struct {
	Disk

	walBytes  atomic.Int64 // in use; a checkpoint grows the file by at most as much
	borrowing atomic.Bool

	mu       sync.Mutex
	unprobed int64 // bytes admitted since lastRoom was read
	lastRoom int64
}

// Room returns the free bytes above the reserve, after a checkpoint. It can be negative.
func (g *DiskGuard) Room() int64 {
	room := int64(math.MaxInt64 / 2)
	if g.Free != nil {
		if free, err := g.Free(); err == nil { // replication reports the error
			room = int64(min(free, uint64(room))) - int64(g.Reserve)
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.lastRoom, g.unprobed = room-g.WALBytes(), 0
	return g.lastRoom
}

// Admit returns [sqlite3.FULL] unless a margin is left after some more bytes.
func (g *DiskGuard) Admit(bytes, margin int64) error {
	g.mu.Lock()
	g.unprobed += bytes
	fits := g.unprobed < probeEveryBytes && g.lastRoom-g.unprobed >= margin
	g.mu.Unlock()
	exempt := g.borrowing.Load() && margin == WriteMarginBytes
	if fits || exempt || g.Room()-bytes >= margin {
		return nil
	}
	return sqlite3.FULL
}

// Borrow lets the writer use the reserve, as the commands that delete events do. It is for the small
// transactions without which no space could be given back.
func (g *DiskGuard) Borrow(write func() error) error {
	g.borrowing.Store(true)
	defer g.borrowing.Store(false)
	return write()
}

// WALBytes returns how much of the WAL is in use.
func (g *DiskGuard) WALBytes() int64 { return g.walBytes.Load() }

func (g *DiskGuard) write(f io.WriterAt, p []byte, offset int64) (int, error) {
	n, err := f.WriteAt(p, offset)
	if g.Written != nil {
		g.Written.Add(uint64(n))
	}
	return n, err
}

// extend is write for a file of the writer that only grows.
func (g *DiskGuard) extend(f io.WriterAt, p []byte, offset int64) (int, error) {
	if err := g.Admit(int64(len(p)), WriteMarginBytes); err != nil {
		return 0, err
	}
	return g.write(f, p, offset)
}

// IsFull reports whether the guard or the file system has refused a write.
func IsFull(err error) bool { return errors.Is(err, sqlite3.FULL) || syserr.Is(err, syserr.NoSpace) }

// osFile has the optional methods of the library's files that a database in WAL mode uses.
type osFile interface {
	vfs.FileSharedMemory
	vfs.FileSizeHint
	vfs.FileHasMoved
}

// mainFile is the writer's database, which checkpoints write.
type mainFile struct {
	osFile
	disk *DiskGuard
}

func (f mainFile) WriteAt(p []byte, offset int64) (int, error) {
	return f.disk.write(f.osFile, p, offset)
}

// walFile is the writer's WAL.
type walFile struct {
	vfs.File
	disk *DiskGuard
}

func newWALFile(f vfs.File, disk *DiskGuard) (vfs.File, error) {
	size, err := f.Size()
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	disk.walBytes.Store(size)
	return walFile{f, disk}, nil
}

func (f walFile) WriteAt(p []byte, offset int64) (int, error) {
	if offset == 0 { // a new header: all earlier frames are in the file
		f.disk.walBytes.Store(0)
	}
	if end, used := offset+int64(len(p)), f.disk.WALBytes(); end > used {
		if err := f.disk.Admit(2*(end-used), WriteMarginBytes); err != nil {
			return 0, err
		}
		f.disk.walBytes.Store(end)
	}
	return f.disk.write(f.File, p, offset)
}

func (f walFile) Truncate(size int64) error {
	f.disk.walBytes.Store(min(f.disk.WALBytes(), size))
	return f.File.Truncate(size)
}

func (f walFile) Close() error {
	f.disk.walBytes.Store(0)
	return f.File.Close()
}

// draftFile is the database that a rewrite makes.
type draftFile struct {
	vfs.File
	disk *DiskGuard
}

// WriteAt gives a page its checksum. The library does so only once it has seen the file's header, which
// VACUUM INTO writes after all pages that have not fit in the cache.
func (f draftFile) WriteAt(page []byte, offset int64) (int, error) {
	setChecksum(page)
	return f.disk.extend(f.File, page, offset)
}

// setChecksum fills a page's last 8 bytes as SQLite's cksumvfs does: with two running sums of the
// little-endian words before them.
func setChecksum(page []byte) {
	end := len(page) - 8
	var sums [2]uint32
	for word := range end / 4 {
		sums[word%2] += binary.LittleEndian.Uint32(page[4*word:]) + sums[1-word%2]
	}
	binary.LittleEndian.PutUint32(page[end:], sums[0])
	binary.LittleEndian.PutUint32(page[end+4:], sums[1])
}

// scratchFile is a file in which a build sorts.
type scratchFile struct {
	*diskfs.Scratch
	disk *DiskGuard
}

func (f scratchFile) WriteAt(p []byte, offset int64) (int, error) {
	return f.disk.extend(f.File, p, offset)
}
