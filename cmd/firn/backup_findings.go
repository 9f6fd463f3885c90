package main

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/shell"
)

func backupNamesField(key string, names []string) output.Field {
	texts := make([][]byte, len(names))
	for i, name := range names {
		texts[i] = jsonline.AppendString(nil, name)
	}
	return output.Value(key, strings.Join(names, " "), jsonline.List(texts)).SeparatedBy(" ")
}

// reportRepairs warns of corrupt files, and returns a field for each kind of finding.
func (s *session) reportRepairs(place backupLocation, r backup.Repairs) (fields []output.Field) {
	for _, file := range r.Files {
		fmt.Fprintf(s.err, "warning: %s was corrupt or missing, and was repaired\n", file)
	}
	if len(r.Healed) > 0 {
		_, _ = fmt.Fprintf(s.err, "the repair also applies to the earlier backups %s\n", output.FirstFew(r.Healed))
		fields = append(fields, backupNamesField("repaired", r.Healed))
	}
	if len(r.Broken) > 0 {
		_, _ = fmt.Fprintf(s.err, "warning: the earlier backups %s cannot be restored: a file is corrupt or missing, and the node does not have it\n", output.FirstFew(r.Broken))
		fields = append(fields, backupNamesField("broken", r.Broken))
	}
	if len(r.Files)+len(r.Broken) > 0 {
		fmt.Fprintf(s.err, "the new backup is intact; check the others with firn backup verify %s\n", shell.Quote(place.String()))
	}
	return fields
}

// reportUnproved names the backups that --keep spares, and says how to remove them.
func (s *session) reportUnproved(place backupLocation, m *backup.Manifest, unproved []backup.Unproved) []output.Field {
	if len(unproved) == 0 {
		return nil
	}
	fmt.Fprintf(s.err, "warning: this cluster cannot prove that these backups in %s are its own, so --keep neither counts nor removes them:\n", place)
	var names []string
	for _, b := range unproved {
		removal := "rm -- " + shell.Quote(filepath.Join(place.String(), "backups", b.Name))
		if bucket.IsURL(place.String()) {
			removal = fmt.Sprintf("delete the object %s/%v/bases/%s", strings.TrimSuffix(place.String(), "/"), m.History, b.Name)
		}
		fmt.Fprintf(s.err, "  %s: %s\n    to remove it: %s\n", b.Name, b.Reason, removal)
		names = append(names, b.Name)
	}
	fmt.Fprintln(s.err, "if a cluster started from a disk copy is backed up here, use a separate location for it: firn restore uses the newest backup unless you pass --backup, and reapplies the erasures of both clusters")
	return []output.Field{backupNamesField("unproved", names)}
}
