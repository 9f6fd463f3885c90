package image

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"hash"
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// File is one file of an image that is being read.
type File struct {
	Name  string
	Bytes int64
	Held  bool              // the receiver already has the file, so its bytes do not follow
	Sum   [sha256.Size]byte // SHA-256 of its bytes; unless Held is set, it is known only after Body has ended

	// Body returns the file's bytes. It ends with io.EOF only if the bytes are
	// those that were sent, otherwise with an error. It is nil if Held is set.
	Body io.Reader
}

// Read reads an image and calls visit for each of its files. visit must read
// the file's Body to the end. The files are valid only if Read returns
// without an error. Read may read more from r than the image. Errors:
// those of visit, and ErrDamaged, ErrInvalid or ErrUnsupported if the bytes are
// not a valid image.
func Read(r io.Reader, visit func(*File) error) (Info, error) {
	in := reader{src: bufio.NewReaderSize(r, imageReadBytes), all: sha256.New()}
	info, err := in.info()
	if err != nil {
		return Info{}, err
	}
	last, total := "", uint64(0)
	for files := uint64(0); files <= imageFilesMax; files++ {
		kind := in.byte()
		switch {
		case in.err != nil:
			return Info{}, in.failure("between two files")
		case kind == kindTrailer:
			return info, in.trailer(files, total)
		case kind != kindFile && kind != kindOmitted:
			return Info{}, firn.Errorf(firn.ErrDamaged, "a full copy continues with 0x%02x where a file or its end should be; send it again", kind)
		}
		name := string(in.bytes(imageNameMax))
		size := in.uvarint()
		if in.err != nil {
			return Info{}, in.failure("at a file's name")
		}
		if !validName(name) || name <= last {
			return Info{}, firn.Errorf(firn.ErrDamaged, "a full copy has an unexpected file %q after %q; it is corrupt, or not from Firn", name, last)
		}
		if size > imageFileBytesMax {
			return Info{}, firn.Errorf(firn.ErrDamaged, "a full copy holds a file %s of %d bytes; send it again", name, size)
		}
		last = name
		total += size
		if err := in.file(&File{Name: name, Bytes: int64(size), Held: kind == kindOmitted}, visit); err != nil {
			return Info{}, err
		}
	}
	return Info{}, firn.Errorf(firn.ErrDamaged, "a full copy has more than %d files; it is corrupt, or not from Firn", imageFilesMax)
}

// imageFileBytesMax is the largest file size that an image may state.
const imageFileBytesMax = 1 << 62

// fileBody reads a file's bytes and checks the SHA-256 after them.
type fileBody struct {
	in    *reader
	file  *File
	left  int64
	sum   hash.Hash
	ended bool
}

func (b *fileBody) Read(p []byte) (int, error) {
	if b.ended {
		return 0, io.EOF
	}
	if b.left == 0 {
		return 0, b.end()
	}
	n, err := b.in.src.Read(p[:min(int64(len(p)), b.left)])
	b.sum.Write(p[:n])
	b.left -= int64(n)
	if errors.Is(err, io.EOF) {
		err = firn.Errorf(firn.ErrDamaged, "a full copy is truncated in its file %s; send it again", b.file.Name)
	}
	return n, err
}

func (b *fileBody) end() error {
	stated := b.in.read(sha256.Size)
	if b.in.err != nil {
		return b.in.failure("after its file " + b.file.Name)
	}
	b.file.Sum = [sha256.Size]byte(b.sum.Sum(nil))
	if !bytes.Equal(stated, b.file.Sum[:]) {
		return firn.Errorf(firn.ErrDamaged, "the file %s of a full copy arrived corrupt: its SHA-256 is not the one that was sent; send it again", b.file.Name)
	}
	b.ended = true
	return io.EOF
}

// Save writes the file's bytes to a new file and syncs it.
func (f *File) Save(fs vfs.FS, path string) error {
	to, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	to = diskfs.SyncGradually(to)
	// With a separate buffer, because a vfs.File may change the bytes that it
	// gets.
	_, err = io.CopyBuffer(struct{ io.Writer }{to}, f.Body, make([]byte, imageReadBytes))
	if err == nil {
		err = to.Sync()
	}
	return cmp.Or(err, to.Close())
}
