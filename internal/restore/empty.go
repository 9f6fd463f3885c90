package restore

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
)

// Only an empty location suggests that there never was a backup. One with other files may be the
// parent of the right one, or may have lost the file that lists its backups.

func isEmptyDirectory(dir string) bool {
	names, err := diskfs.Private.List(dir)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return !slices.ContainsFunc(names, isContent)
}

func isEmptyBucket(ctx context.Context, b bucket.Bucket) bool {
	for o, err := range b.List(ctx, "", "") {
		if err != nil || isContent(o.Name) {
			return false
		}
	}
	return true
}

// isContent is false for what a new volume may have.
func isContent(name string) bool {
	return !strings.HasPrefix(name, ".") && !dirkind.IsIncidental(name)
}
