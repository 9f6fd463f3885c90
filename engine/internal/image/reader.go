package image

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash"
	"io"

	"github.com/firndb/firn"
)

// file calls visit for one file.
func (in *reader) file(f *File, visit func(*File) error) error {
	if f.Held {
		copy(f.Sum[:], in.read(sha256.Size))
		if in.err != nil {
			return in.failure("after its file " + f.Name)
		}
		return visit(f)
	}
	body := &fileBody{in: in, file: f, left: f.Bytes, sum: sha256.New()}
	f.Body = body
	if err := visit(f); err != nil {
		return err
	}
	if !body.ended {
		return firn.Errorf(firn.ErrInternal, "the file %s of a full copy was not read to its end", f.Name)
	}
	return nil
}

// reader reads an image. After the first error it reads nothing more.
type reader struct {
	src *bufio.Reader
	all hash.Hash // covers everything except the files' bytes
	err error
}

func (in *reader) failure(where string) error {
	if errors.Is(in.err, io.EOF) || errors.Is(in.err, io.ErrUnexpectedEOF) {
		return firn.Errorf(firn.ErrDamaged, "a full copy is truncated %s; send it again", where)
	}
	return in.err
}

func (in *reader) read(n int) []byte {
	if in.err != nil {
		return nil
	}
	b := make([]byte, n)
	if _, in.err = io.ReadFull(in.src, b); in.err != nil {
		return nil
	}
	in.all.Write(b)
	return b
}

func (in *reader) byte() byte {
	if b := in.read(1); b != nil {
		return b[0]
	}
	return 0
}

func (in *reader) uvarint() (n uint64) {
	for shift := 0; in.err == nil; shift += 7 {
		b := in.byte()
		if shift == 63 && b > 1 {
			in.err = firn.Errorf(firn.ErrDamaged, "a full copy holds a number of more than 64 bits; send it again")
			return 0
		}
		n |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return n
		}
	}
	return 0
}

func (in *reader) bytes(bytesMax uint64) []byte {
	n := in.uvarint()
	if in.err == nil && n > bytesMax {
		in.err = firn.Errorf(firn.ErrDamaged, "a full copy holds a length of %d where at most %d is possible; send it again", n, bytesMax)
	}
	if in.err != nil {
		return nil
	}
	return in.read(int(n))
}

func (in *reader) info() (Info, error) {
	magic := in.read(len(imageMagic) + 1)
	if in.err != nil {
		return Info{}, in.failure("in its header")
	}
	if string(magic[:len(imageMagic)]) != imageMagic {
		return Info{}, firn.Errorf(firn.ErrInvalid, "the data is not a full copy of a Firn store: it begins with %q", magic)
	}
	if version := magic[len(imageMagic)]; version != imageVersion {
		return Info{}, firn.Errorf(firn.ErrUnsupported, "a full copy of version %d; this release reads version %d", version, imageVersion)
	}
	body := in.bytes(imageInfoMax)
	sum := in.read(8)
	if in.err != nil {
		return Info{}, in.failure("in its header")
	}
	return parseInfo(binary.AppendUvarint(magic, uint64(len(body))), body, binary.BigEndian.Uint64(sum))
}

// trailer reads the rest of the trailer, after its first byte.
func (in *reader) trailer(files, total uint64) error {
	statedFiles, statedTotal := in.uvarint(), in.uvarint()
	sum := in.all.Sum(nil)
	stated := in.read(sha256.Size)
	if in.err != nil {
		return in.failure("in its trailer")
	}
	if statedFiles != files || statedTotal != total || !bytes.Equal(stated, sum) {
		return firn.Errorf(firn.ErrDamaged, "a full copy ends with %d files of %d bytes in all; %d of %d arrived, or its SHA-256 differs; send it again",
			statedFiles, statedTotal, files, total)
	}
	return nil
}
