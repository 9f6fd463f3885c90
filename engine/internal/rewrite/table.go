package rewrite

import (
	"context"
	"errors"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// eventTable is a file with all events that a layer is to have.
type eventTable struct {
	path  string
	empty bool
}

// replaceEvents is changeLayer for a change that replaces all of a layer's events by those that fill
// writes, in the order of their keys. fill runs without the change lock, so it may use the network.
// The file at path, which must be on the store's disk, is removed afterwards.
func (rw *Rewriter) replaceEvents(ctx context.Context, layer *keys.Layer, path string, fill func(pebbledb.TableWriter) error, edit func(*change) error) (err error) {
	w, err := rw.createTable(path)
	if err != nil {
		return err
	}
	defer func() {
		removeErr := rw.removeFile(path)
		if err == nil {
			err = removeErr
		}
	}()
	empty, err := fillTable(w, fill)
	if err != nil {
		return err
	}
	return rw.changeLayer(ctx, layer, func(c *change) error {
		c.table = &eventTable{path, empty}
		return edit(c)
	})
}

func (rw *Rewriter) createTable(path string) (w pebbledb.TableWriter, err error) {
	err = rw.WhileOpen(func() error {
		if err := rw.removeFile(path); err != nil { // a crash may have left it as a link to a table in use
			return err
		}
		file, err := rw.FS.Create(path, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		w = rw.DB.NewTableWriter(file, pebbledb.LargeBlocks)
		return nil
	})
	return w, err
}

func fillTable(w pebbledb.TableWriter, fill func(pebbledb.TableWriter) error) (empty bool, err error) {
	if err := fill(w); err != nil {
		_ = w.Close() // the file is removed
		return false, err
	}
	if err := w.Close(); err != nil {
		return false, err
	}
	written, err := w.Written()
	return written.Empty, err
}

// removeFile removes a file if it exists.
func (rw *Rewriter) removeFile(path string) error {
	if err := rw.FS.Remove(path); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}
