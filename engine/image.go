package engine

import (
	"io"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/image"
)

// An image is a full copy of a store at one index, for a new replica or a backup. See
// package [image].
type (
	ImageInfo    = image.Info
	ImageFile    = image.File
	ImageOptions = image.Options
	ImageOffer   = image.Offer
	TableSums    = image.TableSums
)

// Checkpoint flushes the store and makes a copy in a directory that must not
// exist yet. The copy consists of hard links, so it needs no space until the
// store has rewritten its files. The caller must remove it.
func (e *Engine) Checkpoint(dir string) (ImageInfo, error) {
	if err := e.store.Checkpoint(dir); err != nil {
		return ImageInfo{}, err
	}
	// Other entries may have been applied since, so the info is read from the copy.
	info, _, err := image.Inspect(e.store.FS, dir)
	return info, err
}

// SaveTableSums saves the sums of this store's tables for the next start. It fails once
// the store is closed, because another one may then be in its directory.
func (e *Engine) SaveTableSums(sums *TableSums) error {
	if err := e.store.Enter(); err != nil {
		return err
	}
	defer e.store.Leave()
	return sums.Save(e.store.FS, e.store.DataDir)
}

// LookInto returns the info of a checkpoint and the time of its last event. See [image.Inspect].
func LookInto(fs vfs.FS, dir string) (ImageInfo, time.Time, error) {
	return image.Inspect(fs, dir)
}

// ImageBytes returns the number of bytes that WriteImage writes. See [image.Size].
func ImageBytes(fs vfs.FS, dir string, info ImageInfo) (int64, error) {
	return image.Size(fs, dir, info)
}

// WriteImage writes the checkpoint in a directory as an image. See [image.Write].
func WriteImage(fs vfs.FS, dir string, info ImageInfo, o ImageOptions, w io.Writer) error {
	return image.Write(fs, dir, info, o, w)
}

// ReadImage calls visit for each file of an image. See [image.Read].
func ReadImage(r io.Reader, visit func(*ImageFile) error) (ImageInfo, error) {
	return image.Read(r, visit)
}

// ReceiveImage stores an image, which replaces the store at the next Open. See [image.Receive].
func ReceiveImage(fs vfs.FS, dir string, r io.Reader) (ImageInfo, error) {
	return image.Receive(fs, dir, r)
}

// ImageComing reports whether an image is being received, or waits for Open. See [image.Incoming].
func ImageComing(fs vfs.FS, dir string) (bool, error) {
	return image.Incoming(fs, dir)
}

// DropImage removes an image that waits for Open. See [image.Drop].
func DropImage(fs vfs.FS, dir string) error {
	return image.Drop(fs, dir)
}

// OfferImage returns the tables of a checkpoint that an image can leave out. See [image.Offer].
func OfferImage(fs vfs.FS, dir string, sums *TableSums) (*ImageOffer, error) {
	return image.NewOffer(fs, dir, sums)
}

// AnswerOffer keeps the offered tables that are here, and lists them. own is the sums of
// this store's tables. See [image.Answer].
func (e *Engine) AnswerOffer(own *TableSums, offer []byte) ([]byte, error) {
	if err := e.store.Enter(); err != nil { // the tables of the next store may have the same names
		return nil, err
	}
	defer e.store.Leave()
	return image.Answer(e.store.FS, e.store.Dir, own, offer)
}

// AnswerOfferWithoutStore is [Engine.AnswerOffer] with only the tables of interrupted images.
func AnswerOfferWithoutStore(fs vfs.FS, dir string, offer []byte) ([]byte, error) {
	return image.Answer(fs, dir, new(TableSums), offer)
}

// DropKeptTables removes the tables that were kept for the next image.
func DropKeptTables(fs vfs.FS, dir string) error { return image.DropKept(fs, dir) }
