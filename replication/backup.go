package replication

import (
	"encoding/json"
	"math"
	"time"
)

// Backup is something that copies the log elsewhere, from whichever node leads. Its methods must
// not block.
type Backup interface {
	// KeepFrom returns the first entry that it needs, and whether it is making progress. The log
	// keeps these entries unless the disk is short of space, or for a purge.
	KeepFrom() (index uint64, soon bool)

	// Report returns what the other members get from [Node.BackupMembers].
	Report() json.RawMessage
}

// purgeBackupWait is how long a purge leaves entries in the log that a backup is about to copy.
const purgeBackupWait = 10 * time.Second

// backupFrom returns the first entry to keep for the backup: usually, and during a purge.
func (n *Node) backupFrom() (usually, purging uint64) {
	if n.o.Backup == nil {
		return math.MaxUint64, math.MaxUint64
	}
	from, soon := n.o.Backup.KeepFrom()
	if soon && n.o.Elapsed()-time.Duration(n.purgeBegun.Load()) < purgeBackupWait {
		return from, from + 1
	}
	return from, math.MaxUint64
}

func (o *Options) backupReport() json.RawMessage {
	if o.Backup == nil {
		return nil
	}
	return o.Backup.Report()
}

// BackupMember is another member, as its part in a backup sees it.
type BackupMember struct {
	ID     string
	Up     bool
	Report json.RawMessage // nil: it is down, or has no [Backup]
}

// BackupMembers returns all other members, with or without a vote.
func (n *Node) BackupMembers() (all []BackupMember) {
	for _, m := range n.others() {
		member := BackupMember{ID: m.ID}
		if p := n.exchange.peer(m.ID); p.up {
			member.Up, member.Report = true, p.report.Backup
		}
		all = append(all, member)
	}
	return all
}

// NoteBackup tells the members that this node has sent a full backup, taken at some time.
func (n *Node) NoteBackup(taken time.Time) {
	for {
		known := n.lastBackup.Load()
		if taken.UnixMicro() <= known || n.lastBackup.CompareAndSwap(known, taken.UnixMicro()) {
			return
		}
	}
}

// LastBackup returns the latest time that any member has noted; zero if there is none.
func (n *Node) LastBackup() time.Time {
	for _, m := range n.others() {
		n.NoteBackup(time.UnixMicro(n.exchange.peer(m.ID).report.LastBackup))
	}
	if micros := n.lastBackup.Load(); micros > 0 {
		return time.UnixMicro(micros).UTC()
	}
	return time.Time{}
}
