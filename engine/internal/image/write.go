package image

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"io"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/encoding/codec"
)

// An image is a full copy of a store at one index, for a new replica or a
// backup. It consists of the files of a checkpoint, one after the other, so
// sending it needs only a small buffer:
//
//	info     see info.go
//	files    each: 0x01 · name, uvarint length, bytes · size uvarint · the
//	         file's bytes · 32 bytes: SHA-256 of them; names grow. For a
//	         receiver that has said what it holds, 0x03 instead, and no bytes
//	         between the size and the SHA-256
//	trailer  0x02 · count of files, uvarint · size of all of them, uvarint ·
//	         32 bytes: SHA-256 of everything before but the files' bytes
//
// Nothing follows the trailer. A name is the name of a file directly in the
// store's directory: 1 to 255 bytes, letters, digits and "._-", not beginning
// with a dot.
const (
	kindFile    = 0x01
	kindTrailer = 0x02
	kindOmitted = 0x03

	imageNameMax  = 255
	imageFilesMax = 1 << 20
)

// fileInfo is one file of a checkpoint.
type fileInfo struct {
	name string
	size int64
}

func (f fileInfo) compare(other fileInfo) int { return strings.Compare(f.name, other.name) }

// listFiles lists the files of a checkpoint, sorted by name.
func listFiles(fs vfs.FS, dir string) ([]fileInfo, error) {
	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}
	slices.Sort(names)
	var files []fileInfo
	for _, name := range names {
		if name == LockFile || dirkind.IsIncidental(name) {
			continue // created by a process that has opened the checkpoint, or has shown it
		}
		stat, err := fs.Stat(fs.PathJoin(dir, name))
		if err != nil {
			return nil, err
		}
		if stat.IsDir() || !validName(name) {
			return nil, firn.Errorf(firn.ErrInvalid, "the directory %s contains %q, which is not part of a checkpoint; use the directory that Checkpoint created", dir, name)
		}
		files = append(files, fileInfo{name, stat.Size()})
	}
	return files, nil
}

// validName reports whether a name is allowed in an image. The check prevents
// an image from writing outside its directory.
func validName(name string) bool {
	if name == "" || len(name) > imageNameMax || name[0] == '.' {
		return false
	}
	return strings.IndexFunc(name, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._-", r))
	}) < 0
}

// Size returns the exact number of bytes that Write writes.
func Size(fs vfs.FS, dir string, info Info) (int64, error) {
	files, err := listFiles(fs, dir)
	if err != nil {
		return 0, err
	}
	size, total := int64(len(info.append(nil))), int64(0)
	for _, f := range files {
		size += int64(len(f.head(nil, kindFile))) + f.size + sha256.Size
		total += f.size
	}
	return size + int64(len(trailer(nil, len(files), total))) + sha256.Size, nil
}

func (f fileInfo) head(dst []byte, kind byte) []byte {
	return binary.AppendUvarint(codec.AppendBytes(append(dst, kind), f.name), uint64(f.size))
}

func trailer(dst []byte, files int, total int64) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(append(dst, kindTrailer), uint64(files)), uint64(total))
}

// Options control how an image is written. The zero value writes all of
// it.
type Options struct {
	Held map[Sum]int64         // files that the receiver has: SHA-256 → size
	Omit map[string]Sum        // further ones, by name; see [Offer]
	Sums *TableSums            // of the store's tables; nil: not known, and not remembered
	Read func(bytes int) error // called with the number of bytes after each read from the disk; may block to limit the speed, or return an error to stop; nil: not called

	Unchecked bool // for tests: damaged tables are sent
}

// Write writes the checkpoint in a directory as an image. The files must
// not change during the call. Write checks every block of a table before
// it writes the table's sum, so no receiver accepts damaged data. ErrDamaged: the
// checkpoint's own files are damaged.
func Write(fs vfs.FS, dir string, info Info, o Options, w io.Writer) error {
	if len(info.Extra) > imageExtraMax {
		return firn.Errorf(firn.ErrTooLarge, "%d bytes of extra information in a full copy; the limit is %d", len(info.Extra), imageExtraMax)
	}
	files, err := listFiles(fs, dir)
	if err != nil {
		return err
	}
	out := writer{options: o, sizes: map[int64]bool{}, dst: w, all: sha256.New()}
	for _, size := range o.Held {
		out.sizes[size] = true
	}
	sums := o.Sums.keep(files)
	if err := out.frame(info.append(nil)); err != nil {
		return err
	}
	total := int64(0)
	for _, f := range files {
		total += f.size
		if sum, ok := o.Omit[f.name]; ok {
			err = out.omit(sum, &f)
		} else if sum, ok := sums[f]; ok && out.receiverHas(sum, &f) {
			err = out.omit(sum, &f)
		} else {
			err = out.file(fs, dir, &f)
		}
		if err != nil {
			return err
		}
	}
	if err := out.frame(trailer(nil, len(files), total)); err != nil {
		return err
	}
	_, err = w.Write(out.all.Sum(nil))
	return err
}

type writer struct {
	options Options
	sizes   map[int64]bool // sizes of the files in o.Held
	dst     io.Writer
	all     hash.Hash // covers everything except the files' bytes
}

func (out *writer) frame(b []byte) error {
	out.all.Write(b)
	_, err := out.dst.Write(b)
	return err
}

// receiverHas reports whether the receiver has a file.
func (out *writer) receiverHas(sum Sum, f *fileInfo) bool {
	size, ok := out.options.Held[sum]
	return ok && size == f.size
}

// omit writes a file that the receiver has, without its bytes.
func (out *writer) omit(sum Sum, f *fileInfo) error {
	return out.frame(append(f.head(nil, kindOmitted), sum[:]...))
}

// file writes one file, without its bytes if the receiver has it. To find that
// out, it first reads the file, but only if its size is that of a file in Held.
func (out *writer) file(fs vfs.FS, dir string, f *fileInfo) error {
	path := fs.PathJoin(dir, f.name)
	if out.sizes[f.size] {
		sum, err := out.read(fs, path, f, io.Discard)
		if err != nil {
			return err
		}
		if out.receiverHas(sum, f) {
			return out.omit(sum, f)
		}
	}
	if err := out.frame(f.head(nil, kindFile)); err != nil {
		return err
	}
	sum, err := out.read(fs, path, f, out.dst)
	if err != nil {
		return err
	}
	return out.frame(sum[:])
}

// read copies a file's bytes to w, checks them, and returns their SHA-256.
func (out *writer) read(fs vfs.FS, path string, f *fileInfo, w io.Writer) (sum Sum, err error) {
	from, err := fs.Open(path, vfs.SequentialReadsOption)
	if err != nil {
		return sum, err
	}
	defer from.Close()
	hash := sha256.New()
	n, err := io.CopyBuffer(io.MultiWriter(hash, w), io.LimitReader(reportingReader{from, out.options.Read}, f.size), make([]byte, imageReadBytes))
	if err == nil && n != f.size {
		err = firn.Errorf(firn.ErrInternal, "the file %s of a checkpoint had %d bytes and now has %d; it must not change while it is sent", f.name, f.size, n)
	}
	if err != nil {
		return sum, err
	}
	// After the copy, which has read the disk at the caller's pace.
	if err := pebbledb.CheckTable(fs, fs.PathDir(path), f.name, nil); err != nil && !out.options.Unchecked {
		return sum, pebbledb.DamagedTable(path, err)
	}
	sum = Sum(hash.Sum(nil))
	out.options.Sums.put(*f, sum)
	return sum, nil
}

// imageReadBytes is how much of a file is read at once.
const imageReadBytes = 128 << 10

// reportingReader is a reader that reports how much was read.
type reportingReader struct {
	io.Reader
	read func(bytes int) error
}

func (r reportingReader) Read(p []byte) (int, error) {
	pebbledb.Yield()
	n, err := r.Reader.Read(p)
	if n > 0 && r.read != nil {
		if err := r.read(n); err != nil {
			return n, err
		}
	}
	return n, err
}
