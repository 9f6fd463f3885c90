// Package dirkind tells Firn's kinds of directories apart, so that a command that is given the
// wrong one can name the right command.
package dirkind

import (
	"fmt"
	"slices"
	"strings"
)

// Restoring is the work directory of a restore, or the suffix of its name.
const Restoring = ".restoring"

// IsIncidental reports whether the system creates such an entry by itself: in the root of a new
// volume, or in a directory that a file manager has shown. A directory with only these is empty.
func IsIncidental(name string) bool {
	switch name {
	case "lost+found", // Linux
		".DS_Store", ".fseventsd", ".Spotlight-V100", ".TemporaryItems", ".Trashes", // macOS
		"desktop.ini", "Thumbs.db", "$RECYCLE.BIN", "System Volume Information": // Windows
		return true
	}
	return strings.HasPrefix(name, "._") // macOS keeps a file's attributes there on other systems' volumes
}

// Kind is what a directory holds.
type Kind uint8

// The kinds of directories.
const (
	Other      Kind = iota // nothing of Firn
	Node                   // of firn serve
	Restored               // of firn restore, before its first start
	Cluster                // of firn up
	Backups                // of firn backup create
	Bucket                 // a file:// bucket
	Unfinished             // a restore runs there, or was interrupted
)

// Of returns the kind of a directory with these entries.
func Of(names []string) Kind {
	has := func(name string) bool { return slices.Contains(names, name) }
	switch {
	case has("restored") && has("engine"):
		return Restored
	case has("firn.json.copy"), has("firn.json") && has("engine"):
		return Node
	case has("nodes") && has("n1"):
		return Cluster
	case has("FIRN-BACKUPS"):
		return Backups
	case has("histories"):
		return Bucket
	case has(Restoring):
		return Unfinished
	}
	return Other
}

// Advice says what a directory holds, and how to serve that; "" for Other.
func (k Kind) Advice(dir string) string {
	switch k {
	case Node:
		return fmt.Sprintf("%s is the data directory of one node; start it with firn serve --dir %[1]s", dir)
	case Restored:
		return fmt.Sprintf("%s holds a restored store; start it with firn serve --dir %[1]s, or move it to DIR/n1 for firn up --dir DIR --nodes 1; firn up --from BACKUP serves a copy in one step", dir)
	case Cluster:
		return fmt.Sprintf("%s holds a cluster of firn up, with a directory for each node; start it with firn up --dir %[1]s", dir)
	case Backups:
		return fmt.Sprintf("%s holds backups; restore one with firn restore %[1]s --to DIR", dir)
	case Bucket:
		return fmt.Sprintf("%s is a backup bucket; restore from it with firn restore file://PATH --to DIR", dir)
	case Unfinished:
		return fmt.Sprintf("%s holds an unfinished restore; run firn restore again", dir)
	}
	return ""
}
