package continuous

import (
	"context"
	"slices"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
)

// shareable returns those of some files that have their size, and that the keys open. Package backup
// reads the ones that the new base does share.
func (t *baseTarget) shareable(ctx context.Context, files []backup.File) (intact []backup.File, _ error) {
	files = slices.DeleteFunc(files, func(f backup.File) bool { return t.lacks(f) || t.faulty[t.fileName(f.Sum)] })
	faults, err := findFaults(ctx, len(files), func(ctx context.Context, i int) error {
		return t.checkEnd(ctx, t.fileName(files[i].Sum), files[i].Bytes)
	})
	if err != nil {
		return nil, err
	}
	for i, f := range files {
		if faults[i] == nil {
			intact = append(intact, f)
		}
	}
	return intact, nil
}

// lacks reports whether a file is missing, frozen or of a wrong size.
func (t *baseTarget) lacks(f backup.File) bool {
	o, isStored := t.stored[f.Sum]
	return !isStored || o.Frozen || !bucket.SizeFits(f.Bytes, o.Bytes)
}

// hasIntact reads a file in full, if it was listed.
func (t *baseTarget) hasIntact(ctx context.Context, f backup.File) (bool, error) {
	if t.lacks(f) {
		return false, nil
	}
	err := backup.CheckFile(ctx, t, f)
	if isFault(err) {
		return false, nil
	}
	return err == nil, err
}

// readLayers reads some archived objects in full, and returns the fault or nil of each.
func (t *baseTarget) readLayers(ctx context.Context, objects []backup.Object) ([]error, error) {
	faults, err := t.openLayers(ctx, objects)
	if err != nil {
		return nil, err
	}
	return findFaults(ctx, len(objects), func(ctx context.Context, i int) error {
		if faults[i] != nil {
			return faults[i]
		}
		r, err := t.open(ctx, objects[i].Name)
		if err != nil {
			return err
		}
		defer r.Close()
		return objects[i].Check(r)
	})
}
