package image

import (
	"encoding/hex"
	"errors"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// Before a replica sends an image, it offers the tables whose sums it knows. The receiver
// answers with those that it has, from an interrupted image or in its store, and the image
// leaves them out. Both messages are lists of the first bytes of sums. The image has the
// whole sums, so a wrong match is noticed.
const (
	shortSumBytes = 8
	offerBytesMax = 1 << 20 // the size of a call between nodes
)

type shortSum = [shortSumBytes]byte

// keptDir has a hard link to each table that the next image may leave out, named by its sum.
const keptDir = "kept"

func keptPath(fs vfs.FS, engineDir string, sum Sum) string {
	return fs.PathJoin(engineDir, keptDir, hex.EncodeToString(sum[:]))
}

// Offer is the tables of a checkpoint that an image can leave out.
type Offer struct {
	Message []byte // for the receiver's [Answer]
	tables  map[fileInfo]Sum
}

// NewOffer returns the offer for the checkpoint in a directory.
func NewOffer(fs vfs.FS, dir string, sums *TableSums) (*Offer, error) {
	files, err := listFiles(fs, dir)
	if err != nil {
		return nil, err
	}
	o := &Offer{tables: sums.keep(files)}
	for _, f := range files {
		if sum, ok := o.tables[f]; ok && len(o.Message) < offerBytesMax {
			o.Message = append(o.Message, sum[:shortSumBytes]...)
		}
	}
	return o, nil
}

// Accept returns [Options.Omit] for the receiver's answer, and by how many bytes that
// shortens the image.
func (o *Offer) Accept(answer []byte) (omit map[string]Sum, bytes int64, err error) {
	has, err := parseShortSums(answer)
	omit = make(map[string]Sum)
	for f, sum := range o.tables {
		if has[shortSum(sum[:])] {
			omit[f.name], bytes = sum, bytes+f.size
		}
	}
	return omit, bytes, err
}

func parseShortSums(list []byte) (map[shortSum]bool, error) {
	if len(list)%shortSumBytes != 0 {
		return nil, firn.Errorf(firn.ErrInvalid, "a list of tables has %d bytes, expected a multiple of %d", len(list), shortSumBytes)
	}
	set := make(map[shortSum]bool)
	for sum := range slices.Chunk(list, shortSumBytes) {
		set[shortSum(sum)] = true
	}
	return set, nil
}

// Answer keeps the offered tables that are here for the next Receive, and lists them. It
// removes other kept tables, whose space the image will need. own is the sums of the
// store's tables. If Receive runs at the same time, it may fail.
func Answer(fs vfs.FS, engineDir string, own *TableSums, offer []byte) (answer []byte, err error) {
	offered, err := parseShortSums(offer)
	if err != nil {
		return nil, err
	}
	dir := fs.PathJoin(engineDir, keptDir)
	if err := errors.Join(diskfs.MakeDir(fs, engineDir), fs.MkdirAll(dir, 0o755)); err != nil {
		return nil, err
	}
	for f, sum := range own.clone() {
		if offered[shortSum(sum[:])] {
			_ = fs.Link(fs.PathJoin(engineDir, DataDir, f.name), keptPath(fs, engineDir, sum)) // it may be compacted, or kept already
		}
	}
	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if sum, err := hex.DecodeString(name); err == nil && len(sum) == len(Sum{}) && offered[shortSum(sum)] {
			answer = append(answer, sum[:shortSumBytes]...)
		} else if err := fs.Remove(fs.PathJoin(dir, name)); err != nil {
			return nil, err
		}
	}
	return answer, nil
}

// DropKept removes the tables that were kept for the next image.
func DropKept(fs vfs.FS, engineDir string) error {
	dir := fs.PathJoin(engineDir, keptDir)
	if _, err := fs.Stat(dir); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return errors.Join(fs.RemoveAll(dir), diskfs.SyncDir(fs, engineDir))
}
