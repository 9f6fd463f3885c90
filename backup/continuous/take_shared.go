package continuous

import (
	"context"
	"slices"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
)

// sharedReadBytes is how much of its shared files a new base reads in full.
const sharedReadBytes = 256 << 20

// shareable returns those of some files that a new base need not upload. It opens all of them. Those
// that were written last are read in full, because they are new or somebody has overwritten them.
func (t *baseTarget) shareable(ctx context.Context, files []backup.File) (intact []backup.File, _ error) {
	files = slices.DeleteFunc(files, func(f backup.File) bool { return t.lacks(f) || t.faulty[t.fileName(f.Sum)] })
	slices.SortStableFunc(files, func(a, b backup.File) int { return t.stored[b.Sum].Modified.Compare(t.stored[a.Sum].Modified) })
	inFull := 0
	for bytes := int64(0); inFull < len(files) && bytes < sharedReadBytes; inFull++ {
		bytes += files[inFull].Bytes
	}
	faults, err := findFaults(ctx, len(files), func(ctx context.Context, i int) error {
		if i < inFull {
			return backup.CheckFile(ctx, t, files[i])
		}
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
