package server

import (
	"encoding/json"
	"errors"
	"os"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/raftlog"
)

// restoredStore is the content of the file "restored", which a restored store
// has until its Raft log is created: the last entry in the store.
type restoredStore struct {
	Format int    `json:"format"`
	Index  uint64 `json:"index"`
	Term   uint64 `json:"term"`
}

// restored reads the file "restored". ok is false if there is none.
func (d *dataDir) restored() (r restoredStore, ok bool, err error) {
	f, err := d.fs.Open(d.sub(restoredFile))
	if errors.Is(err, os.ErrNotExist) {
		return r, false, nil
	}
	if err != nil {
		return r, false, err
	}
	defer f.Close()
	if err := json.NewDecoder(f).Decode(&r); err != nil || r.Index == 0 || r.Term == 0 {
		return r, false, firn.Errorf(firn.ErrDamaged, "%s is not a valid description of a restored store (%v); restore it again", d.sub(restoredFile), err)
	}
	if r.Format != dirFormat {
		return r, false, firn.Errorf(firn.ErrUnsupported, "the restored store in %s has format %d; this release supports format %d: use the release that restored it, or a later one", d.path, r.Format, dirFormat)
	}
	return r, true, nil
}

// beginRestored makes the Raft log of a restored store continue after the
// store's last entry, with this node as the only member. If a start is
// interrupted, the next one does it again, since nothing was added to the log.
func (d *dataDir) beginRestored(log *raftlog.Log, only replication.Server) error {
	r, ok, err := d.restored()
	if err != nil || !ok {
		return err
	}
	if err := replication.Restart(log, r.Index, r.Term, only); err != nil {
		return err
	}
	if err := d.fs.Remove(d.sub(restoredFile)); err != nil {
		return err
	}
	return d.sync()
}
