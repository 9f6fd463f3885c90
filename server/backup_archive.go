package server

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// imageWithArchive returns an image, and the archived objects that its store needs. Layers move while
// it is made, so these are the objects from before and those from after.
func (m *machine) imageWithArchive(ctx context.Context, o engine.ImageOptions) (*outgoing, []command.Object, error) {
	for {
		begun, _ := m.Applied()
		objects := m.ArchivedObjects()
		out, err := m.image(ctx, o)
		if err != nil {
			return nil, nil, err
		}
		named := make(map[string]bool, len(objects))
		for _, o := range objects {
			named[o.Name] = true
		}
		for _, o := range m.ArchivedObjects() {
			if !named[o.Name] {
				objects, named[o.Name] = append(objects, o), true
			}
		}
		retired, err := m.RetiredObjects()
		cameAndWent := func(o engine.RetiredObject) bool { return o.Index > begun && !named[o.Name] }
		if err == nil && !slices.ContainsFunc(retired, cameAndWent) {
			return out, objects, nil
		}
		if err = errors.Join(err, out.Close(), ctx.Err()); err != nil {
			return nil, nil, err
		}
	}
}

// addArchivedList adds the file [backup.ArchivedList] to an image that has not been read.
func (o *outgoing) addArchivedList(objects []command.Object) error {
	fs, list := o.machine.fs, make([]backup.Object, len(objects))
	for i, object := range objects {
		list[i] = backup.NewObject(object.Name, object.ID, object.Bytes)
	}
	f, err := fs.Create(fs.PathJoin(o.dir, backup.ArchivedList), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(backup.ArchivedListText(list))
	if err = errors.Join(err, f.Close()); err == nil {
		o.size, err = engine.ImageBytes(fs, o.dir, o.info)
	}
	return err
}

// archivedObject returns an object that a backup needs. The node reads it, so that the machine that
// takes the backup needs no access to the bucket.
func (n *Node) archivedObject(ctx context.Context, r *replica, m *wire.Backup) (size uint64, object io.ReadCloser, err error) {
	b := n.bucketInUse().Bucket
	if b == nil {
		return 0, nil, firn.Errorf(firn.ErrInvalid, "the store has archived layers, and the node has no bucket; start it with --bucket")
	}
	objects := r.engine.ArchivedObjects()
	if i := slices.IndexFunc(objects, func(o command.Object) bool { return o.Name == *m.Object }); i >= 0 {
		size = uint64(objects[i].Bytes)
		// Later backups share the copy, so it must not be that of a damaged object.
		if err := r.engine.CheckObject(ctx, &command.Archive{Layer: uint32(i), Object: objects[i]}); err != nil {
			return 0, nil, err
		}
	} else if retired, err := r.engine.RetiredObjects(); err != nil {
		return 0, nil, err
	} else if !slices.ContainsFunc(retired, func(o engine.RetiredObject) bool { return o.Name == *m.Object }) {
		return 0, nil, firn.Errorf(firn.ErrNotFound, "the archive has no object %.200q; if it was replaced during the backup, take that again", *m.Object)
	}
	if object, err = b.Get(ctx, *m.Object); err != nil {
		return 0, nil, err
	}
	return size, &pacedObject{object, sleep.Pace{Context: ctx, Rate: m.Rate}}, nil
}

type pacedObject struct {
	io.ReadCloser
	pace sleep.Pace
}

func (o *pacedObject) Read(p []byte) (int, error) {
	n, err := o.ReadCloser.Read(p)
	if err == nil {
		err = o.pace.Read(n)
	}
	return n, err
}
