package main

import (
	"fmt"
	"path/filepath"
	"slices"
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

// reportFurther says that a restore will not take the new backup.
func (s *session) reportFurther(m *backup.Manifest, further []string) []output.Field {
	if len(further) == 0 {
		return nil
	}
	_, _ = fmt.Fprintf(s.err, "the new backup ends at position %d; %s continues it, and firn restore takes the furthest\n", m.Position, further[len(further)-1])
	return []output.Field{backupNamesField("further", further)}
}

// reportUnproved names the backups that --keep spares. It says how to remove one only if that loses no event.
func (s *session) reportUnproved(place backupLocation, m *backup.Manifest, unproved []backup.Unproved) []output.Field {
	if len(unproved) == 0 {
		return nil
	}
	var text strings.Builder
	fmt.Fprintf(&text, "warning: this cluster cannot prove that these backups in %s are its own, so --keep neither counts nor removes them:\n", place)
	var names []string
	for _, b := range unproved {
		fmt.Fprintf(&text, "  %s: %s\n", b.Name, b.Reason)
		if b.IsContained {
			fmt.Fprintf(&text, "    the new backup has all its events; to remove it: %s\n", removalOf(place, m, b.Name))
		}
		names = append(names, b.Name)
	}
	if slices.ContainsFunc(unproved, func(b backup.Unproved) bool { return !b.IsContained }) {
		text.WriteString("they may have events that this cluster lacks; to see those, restore one with --copy --backup NAME, and see firn docs reference/backups#rotation\n")
	}
	text.WriteString("if a cluster started from a disk copy is backed up here, use a separate location for it: firn restore takes the furthest backup unless you pass --backup, and reapplies the erasures of both clusters\n")
	_, _ = fmt.Fprint(s.err, text.String())
	return []output.Field{backupNamesField("unproved", names)}
}

func removalOf(place backupLocation, m *backup.Manifest, name string) string {
	if bucket.IsURL(place.String()) {
		return fmt.Sprintf("delete the object %s/%v/bases/%s", strings.TrimSuffix(place.String(), "/"), m.History, name)
	}
	return "rm -- " + shell.Quote(filepath.Join(place.String(), "backups", name))
}
