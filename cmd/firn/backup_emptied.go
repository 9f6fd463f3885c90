package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/shell"
)

// A share that is not mounted looks like a new location. The nodes do not know where firn backup
// writes, so the user's settings have a file for each location that keeps a cluster's backups. It is
// empty, or has the time at which the location was found empty.

// reportEmptied warns if a location has lost this user's backups, until its file is removed.
// A location counts once it is rotated or used again, so a temporary directory does not.
func (s *session) reportEmptied(place backupLocation, m *backup.Manifest, wasEmpty, rotates bool) []output.Field {
	if s.locationsDir() == "" {
		return nil
	}
	file := filepath.Join(s.locationsDir(), locationFile(m.Cluster, place.String()))
	found, err := os.ReadFile(file)
	isKnown := err == nil
	if isKnown && wasEmpty && len(found) == 0 {
		found = []byte(s.now().UTC().Format(time.RFC3339))
		_ = os.WriteFile(file, found, 0o600) // this run warns anyway
	}
	if errors.Is(err, os.ErrNotExist) && (rotates || !wasEmpty) && os.MkdirAll(filepath.Dir(file), 0o700) == nil {
		_ = os.WriteFile(file, nil, 0o600) // a job's home may be read-only
	}
	if len(found) == 0 {
		return nil
	}
	_, _ = fmt.Fprintf(s.err, "warning: %s was found empty at %s, although this user had backed up the cluster there. "+
		"Check that the right share is mounted, and that the earlier backups exist; then confirm with rm -- %s\n", place, found, shell.Quote(file))
	return []output.Field{output.Text("found_empty", string(found))}
}
