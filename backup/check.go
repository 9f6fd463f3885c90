package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// CheckComplete returns an ErrDamaged if a file of a backup is missing. It reads none of them.
func CheckComplete(ctx context.Context, s Storage, m *Manifest) error {
	stored, err := s.Files(ctx)
	if err != nil {
		return err
	}
	for _, f := range m.Files {
		if _, isStored := stored[f.Sum]; !isStored {
			return firn.Errorf(firn.ErrDamaged, "%s of the backup %s is missing", s.Describe(f), m.Name)
		}
	}
	return nil
}

// CheckFile reads all of a file. The error is an ErrDamaged if it is missing or has changed.
func CheckFile(ctx context.Context, s Storage, f File) error {
	return checkFile(ctx, s, f, io.Discard, func(int64) {})
}

// checkFile copies one file to w. The error is an ErrDamaged if it is missing or has changed.
func checkFile(ctx context.Context, s Storage, f File, w io.Writer, progress func(bytes int64)) error {
	r, err := s.OpenFile(ctx, f, 0, f.Bytes+1) // one more byte shows that it has grown
	if err != nil {
		return err
	}
	defer r.Close()
	hash := sha256.New()
	bytes, err := copyBytes(ctx, io.MultiWriter(hash, w), r, f.Bytes, progress) // in this order, because a vfs.File may change the bytes
	switch sum := Sum(hash.Sum(nil)); {
	case err != nil:
		return err
	case bytes > f.Bytes:
		return firn.Errorf(firn.ErrDamaged, "%s is corrupt: it has more than the %d bytes that were backed up", s.Describe(f), f.Bytes)
	case bytes < f.Bytes || sum != f.Sum:
		return firn.Errorf(firn.ErrDamaged, "%s is corrupt: it is %d bytes with SHA-256 %v, and the original was %d bytes", s.Describe(f), bytes, sum, f.Bytes)
	}
	return nil
}

// checkStore opens a backup's files as a store, where they are, and compares the store with the
// manifest. That reads only a few blocks. It returns the time of the last event.
func checkStore(ctx context.Context, s Storage, m *Manifest) (last time.Time, _ error) {
	fs, err := newStoreFS(ctx, s, m, vfs.NewMem(), storeDir)
	if err != nil {
		return last, err
	}
	info, last, err := engine.LookInto(fs, storeDir)
	read, readErr := fs.result()
	if errors.Is(readErr, firn.ErrDamaged) {
		return last, errCorruptFile(readErr)
	}
	if readErr != nil { // Pebble would take an unreachable bucket for corruption
		return last, readErr
	}
	if err != nil {
		return last, explainNoStore(ctx, s, read, err)
	}
	return last, m.checkDescribes(info)
}

// checkDescribes returns an ErrDamaged unless the manifest is that of a store.
func (m *Manifest) checkDescribes(info engine.ImageInfo) error {
	sameState := info.Index == m.Index && info.Head == m.Position && info.Chain == m.Chain
	sameIdentity := info.Cluster == m.Cluster && info.History == m.History
	if !sameState || !sameIdentity {
		return firn.Errorf(firn.ErrDamaged, "the backup should end at index %d (position %d, chain %016x), but its files end at %d (position %d, chain %016x); take it again",
			m.Index, m.Position, m.Chain, info.Index, info.Head, info.Chain)
	}
	return nil
}

func errCorruptFile(cause error) error {
	return firn.Errorf(firn.ErrDamaged, "the backup's files are not a valid store: %v; remove the backup and take it again", cause)
}

// explainNoStore looks for the corrupt file among those that were read. Verify cannot name one that
// an unfinished backup has left, and every later attempt would share it.
func explainNoStore(ctx context.Context, s Storage, read []File, cause error) error {
	for _, f := range read {
		err := CheckFile(ctx, s, f)
		if errors.Is(err, firn.ErrDamaged) {
			return errCorruptFile(err)
		}
		if err != nil {
			return err
		}
	}
	return firn.Errorf(firn.ErrDamaged, "the backup's files are not a valid store (%v); list the corrupt files with firn backup verify %s, remove them, and take the backup again", cause, s)
}

// copyBytes is an io.Copy of about size bytes that ends with ctx, and reports each write.
func copyBytes(ctx context.Context, w io.Writer, r io.Reader, size int64, progress func(bytes int64)) (int64, error) {
	buffer := make([]byte, min(max(size, 1), 1<<20)) // most files are small
	return io.CopyBuffer(&progressWriter{ctx, w, progress}, r, buffer)
}

type progressWriter struct {
	ctx      context.Context
	to       io.Writer
	progress func(bytes int64)
}

func (w *progressWriter) Write(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := w.to.Write(p)
	w.progress(int64(n))
	return n, err
}
