package target

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
)

// checkOutsideBackups refuses a target that a later backup would delete, or take for a corrupt backup.
func (t *Target) checkOutsideBackups() error {
	for path := t.path; path != filepath.Dir(path); path = filepath.Dir(path) {
		dir, name := filepath.Dir(path), filepath.Base(path)
		if isPartOfBackups(dir, name) || isPartOfBucket(dir, name) {
			return firn.Errorf(firn.ErrInvalid, "cannot restore to %s, because %s belongs to the backups, and Firn may delete what is there; use a directory outside %s", t.name, path, dir)
		}
	}
	return nil
}

// isPartOfBackups follows docs/internals/formats/backup.md.
func isPartOfBackups(dir, name string) bool {
	if !slices.Contains([]string{"backups", "files", "unfinished", "erasures", "fetched"}, name) {
		return false
	}
	names, err := diskfs.Private.List(dir)
	return err == nil && dirkind.Of(names) == dirkind.Backups
}

// isPartOfBucket follows docs/internals/formats/bucket.md.
func isPartOfBucket(dir, name string) bool {
	if !slices.Contains([]string{"histories", "writers", ".uploads"}, name) && !isID(name) {
		return false
	}
	markers, err := diskfs.Private.List(filepath.Join(dir, "histories"))
	return err == nil && slices.ContainsFunc(markers, func(marker string) bool {
		cluster, history, _ := strings.Cut(marker, ".")
		return isID(cluster) && isID(history)
	})
}

func isID(text string) bool { return new(firn.ID).UnmarshalText([]byte(text)) == nil }
