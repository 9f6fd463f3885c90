package backup

import (
	"context"
	"io"

	"github.com/firndb/firn"
)

// Storage is where backups are read from: a directory, or one history in a bucket. It knows its
// layout. What makes a backup valid is checked by [Taking.Receive], [Verify] and [Extract].
type Storage interface {
	// Backups lists the backups, the oldest first.
	Backups(ctx context.Context) ([]Listed, error)

	// Files lists the stored files with their sizes as stored, to which encryption adds.
	Files(ctx context.Context) (map[Sum]int64, error)

	// OpenFile reads length bytes from an offset, or as many as the file has there. The error is an
	// ErrDamaged if the file is missing.
	OpenFile(ctx context.Context, f File, offset, length int64) (io.ReadCloser, error)

	// CheckLayers returns an ErrDamaged unless some archived objects are there under their own names,
	// have their sizes, and can be decrypted. It does not read them in full.
	CheckLayers(ctx context.Context, objects []Object) error

	// CheckErasures returns an ErrDamaged if an erasure that a restore must repeat is corrupt or lost.
	CheckErasures(ctx context.Context) error

	// Describe names a stored file in a message.
	Describe(f File) string

	// String returns the directory or the URL.
	String() string
}

// Target is a [Storage] that is open for one new backup. [Taking] calls it in this order.
type Target interface {
	Storage

	// PutFile stores what write writes, under the sum that it returns. After an error nothing is
	// stored. isNew is false if the target has kept a file that it already had.
	PutFile(ctx context.Context, write func(io.Writer) (File, error)) (isNew bool, err error)

	// Admit returns an ErrInvalid if a backup belongs to another cluster or history. Otherwise it
	// returns the archived objects of which the backup needs copies.
	Admit(ctx context.Context, m *Manifest) (toCopy []Object, err error)

	// Commit sets the backup's name, and makes its files and then its manifest durable.
	Commit(ctx context.Context, m *Manifest) error

	// ReadBack reads the committed manifest, and Retract removes it.
	ReadBack(ctx context.Context) (*Manifest, error)
	Retract(ctx context.Context) error

	// These implement the methods of [Taking] with the same names. Keep removes [Taking.Surplus].
	AddErasures(ctx context.Context, m *Manifest, erasures []firn.Erasure) error
	Keep(ctx context.Context, newest int) (gone []string, err error)
	Close() error
}
