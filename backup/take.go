package backup

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// Taking is a backup that is being taken, to a directory or to a bucket.
type Taking struct {
	ctx    context.Context // for the methods that take none
	target Target
	held   map[Sum]int64
	copies map[string]File // of archived objects, by their names as files

	madeNoStore bool // an image was intact, but the stored files were not

	// LastNode is the node of the previous backup; "": not known. Each node has files of its own,
	// so only this one can leave some out.
	LastNode string

	Copied int64 // bytes of new files, so far
	Shared int64 // bytes of files that the target already had, so far
}

// Begin starts a backup to a target that already has some files. ctx must last until Close.
// For a directory, call [Place.Take].
func Begin(ctx context.Context, to Target, lastNode string, stored []File) *Taking {
	t := &Taking{ctx: ctx, target: to, held: map[Sum]int64{}, copies: map[string]File{}, LastNode: lastNode}
	for _, f := range stored {
		t.remember(f)
	}
	return t
}

func (t *Taking) remember(f File) {
	if f.IsCopy() {
		t.copies[f.Name] = f
	} else {
		t.held[f.Sum] = f.Bytes
	}
}

// Close ends the backup, whether it is finished or not.
func (t *Taking) Close() error { return t.target.Close() }

// Held returns the files that the node need not send, with their sizes. The map
// must not be changed.
func (t *Taking) Held() map[Sum]int64 { return t.held }

// WithRepair calls receive, which asks a node for an image without the held files, and passes it to
// [Taking.Receive]. If the result is corrupt, a held file may be the cause. It then calls receive
// once more with no file held, so that the target replaces those that are corrupt.
func (t *Taking) WithRepair(receive func() (*Manifest, error)) (*Manifest, error) {
	shares := len(t.held) > 0
	m, err := receive()
	if !shares || !t.madeNoStore {
		return m, err
	}
	t.held, t.Copied, t.Shared = map[Sum]int64{}, 0, 0
	return receive()
}

// Source describes where an image comes from, which the image itself does not
// say.
type Source struct {
	Node, Release string
	Local         bool      // the node did not ask the leader whether there is more
	Taken         time.Time // when the node was asked, or a little before

	Objects Fetcher // needed only for a store with archived layers
}

// Receive stores an image as a backup and returns its manifest. On return the
// backup is durable and was opened as a store. It calls progress with the
// number of bytes that it has so far.
//
// Errors: ErrDamaged if the bytes are not those of an image, ErrInvalid if the
// target has backups of another cluster, and errors of the disk or the bucket.
// After an error only complete files remain, and the next attempt uses them.
func (t *Taking) Receive(ctx context.Context, image io.Reader, from Source, progress func(done int64)) (*Manifest, error) {
	m, err := t.receiveImage(ctx, image, &from, progress)
	if err != nil {
		return nil, err
	}
	toCopy, err := t.target.Admit(ctx, m)
	if err != nil {
		return nil, err
	}
	for _, o := range toCopy {
		if err := t.copyObject(ctx, o, &from); err != nil {
			return nil, err
		}
		m.AddCopy(t.copies[o.File])
		progress(t.Copied + t.Shared)
	}
	if m.Time, err = checkStore(ctx, t.target, m); err != nil {
		t.madeNoStore = errors.Is(err, firn.ErrDamaged)
		return nil, err
	}
	if err := t.target.Commit(ctx, m); err != nil {
		return nil, err
	}
	if err := t.confirm(ctx); err != nil {
		return nil, err
	}
	return m, nil
}

// receiveImage stores the files of an image, and returns a manifest without a name and a time.
func (t *Taking) receiveImage(ctx context.Context, image io.Reader, from *Source, progress func(done int64)) (*Manifest, error) {
	m := &Manifest{Node: from.Node, Release: from.Release, Local: from.Local, Taken: from.Taken}
	info, err := engine.ReadImage(image, func(f *engine.ImageFile) (err error) {
		if err := ctx.Err(); err != nil {
			return err
		}
		if f.Name == ArchivedList {
			m.Archived, err = ReadArchivedList(f)
			return err
		}
		if err := t.receiveFile(ctx, f, progress); err != nil {
			return err
		}
		progress(t.Copied + t.Shared)
		m.Files = append(m.Files, File{f.Name, f.Bytes, f.Sum})
		return nil
	})
	if err != nil {
		return nil, err
	}
	m.Index, m.Term, m.Position, m.Chain = info.Index, info.Term, info.Head, info.Chain
	m.Cluster, m.History = info.Cluster, info.History
	return m, nil
}

func (t *Taking) receiveFile(ctx context.Context, f *engine.ImageFile, progress func(done int64)) error {
	if f.Held {
		if size, held := t.held[f.Sum]; !held || size != f.Bytes {
			return firn.Errorf(firn.ErrDamaged, "the image leaves out its file %s of %d bytes, which is not here (SHA-256 %x); take the backup again", f.Name, f.Bytes, f.Sum)
		}
		t.Shared += f.Bytes
		return nil
	}
	done := t.Copied + t.Shared
	return t.put(ctx, func(w io.Writer) (File, error) {
		_, err := copyBytes(ctx, w, f.Body, f.Bytes, func(bytes int64) {
			done += bytes
			progress(done)
		})
		return File{f.Name, f.Bytes, f.Sum}, err // the sum follows the body
	})
}

// copyObject fetches an archived object, unless the target has a copy.
func (t *Taking) copyObject(ctx context.Context, o Object, from *Source) error {
	if f, isCopied := t.copies[o.File]; isCopied {
		t.Shared += f.Bytes
		return nil
	}
	return t.put(ctx, func(w io.Writer) (File, error) { return from.Fetch(ctx, o, w) })
}

func (t *Taking) put(ctx context.Context, write func(io.Writer) (File, error)) error {
	var f File
	isNew, err := t.target.PutFile(ctx, func(w io.Writer) (_ File, err error) {
		f, err = write(w)
		return f, err
	})
	if err != nil {
		return err
	}
	t.remember(f)
	if isNew {
		t.Copied += f.Bytes
	} else {
		t.Shared += f.Bytes
	}
	return nil
}

// confirm reads the committed backup back, and retracts it if it is incomplete. Somebody who had
// not seen its manifest may have removed a file that it shares.
func (t *Taking) confirm(ctx context.Context) error {
	m, err := t.target.ReadBack(ctx)
	if err == nil {
		err = CheckComplete(ctx, t.target, m)
	}
	if errors.Is(err, firn.ErrDamaged) {
		return errors.Join(firn.Errorf(firn.ErrUnavailable, "%v; take the backup again", err), t.target.Retract(ctx))
	}
	return err
}

// AddErasures durably adds to the erasures beside the backups; in a directory all or none. m is what
// Receive has returned, and erasures are all that its cluster had when it was taken.
func (t *Taking) AddErasures(m *Manifest, erasures []firn.Erasure) error {
	return t.target.AddErasures(t.ctx, m, erasures)
}

// Keep removes all backups of the new one's history except the newest ones, and the files that only
// they used. It returns the names of the removed backups. The bases of a continuous backup stay.
func (t *Taking) Keep(newest int) (gone []string, err error) {
	if newest < 1 {
		return nil, nil
	}
	return t.target.Keep(t.ctx, newest)
}
