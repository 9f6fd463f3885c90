package server

import (
	"encoding/json"
	"errors"
	"os"
	"time"

	"github.com/firndb/firn/internal/diskfs"
)

// location is the content of [locationFile]: where the directory was at the node's last start.
type location struct {
	diskfs.Identity
	CopiedAt time.Time `json:"copied_at,omitzero"` // the first start after it was last copied
}

// noticeCopy finds out whether the data directory is a copy. A copy has all the ids of its original,
// and must not delete the backups that the original needs.
func (n *Node) noticeCopy() error {
	if !n.realDisk {
		return nil
	}
	id, err := diskfs.Identify(n.dir.path)
	if err != nil {
		return err
	}
	var was location
	text, err := os.ReadFile(n.dir.sub(locationFile))
	if err == nil {
		err = json.Unmarshal(text, &was)
	}
	switch {
	case errors.Is(err, os.ErrNotExist):
		n.dir.copiedAt = n.dir.createdAfterContent(id)
	case err != nil || id.IsCopyOf(was.Identity): // an unreadable file proves nothing
		n.dir.copiedAt = n.env.Now().UTC()
	default:
		n.dir.copiedAt = was.CopiedAt
	}
	if !n.dir.copiedAt.Equal(was.CopiedAt) {
		n.log.Warn("the data directory seems to be a copy, so earlier backups are kept for its original; for staging, use firn restore --copy", "dir", id.Path, "original", was.Path)
	}
	now := location{id, n.dir.copiedAt}
	if now == was {
		return nil
	}
	if text, err = json.Marshal(now); err != nil {
		return err
	}
	if err := n.dir.replace(locationFile, append(text, '\n')); err != nil { // a node must start on a full disk
		n.log.Warn("the location of the data directory could not be saved", "error", err)
	}
	return nil
}

// createdAfterContent recognises the copy of a directory whose location no release has recorded. It
// returns when the directory was created, if the node had run before; otherwise zero.
func (d *dataDir) createdAfterContent(id diskfs.Identity) time.Time {
	born := time.Unix(0, id.Born).UTC()
	if taken := d.lastBackup(); !taken.IsZero() && taken.Before(born) {
		return born
	}
	if info, err := os.Stat(d.sub(identityFile)); err == nil && info.ModTime().Add(time.Second).Before(born) { // some file systems round it
		return born
	}
	return time.Time{}
}
