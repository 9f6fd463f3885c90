package server

import (
	"errors"
	"os"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/raftlog"
)

// A damaged Raft log is replaced once the cluster has revoked the node's vote
// (replication/resign.go). Each step is durable before the next one begins:
//
//  1. raft.draft/ is written and closed.
//  2. It is renamed to raft.new/. From here on the old log is not read again.
//  3. Whenever a replica is opened and raft.new/ exists, raft/ is removed and
//     raft.new/ is renamed to raft/.
const (
	draftLogDir = "raft.draft"
	newLogDir   = "raft.new"
)

// renewLog creates a new log that continues after the last entry in the store.
// No replica may be open.
func (n *Node) renewLog() error {
	resigned, err := replication.Resign(n.ctx, n.peer, n.config.ID)
	if err != nil {
		return err
	}
	// A received image is only valid together with the log that records it.
	if err := engine.DropImage(n.dir.fs, n.dir.sub(engineDir)); err != nil {
		return err
	}
	var held engine.ImageInfo
	if data := engine.DataDir(n.dir.fs, n.dir.sub(engineDir)); exists(n.dir, data) {
		if held, _, err = engine.LookInto(n.dir.fs, data); err != nil {
			n.log.Warn("cannot read the store either", "error", err)
			held = engine.ImageInfo{}
		}
	}
	if err := n.dir.newLog(&resigned, held, raftlog.Options{Logger: n.log, SegmentBytes: n.env.LogFile}); err != nil {
		return err
	}
	n.log.Info("started a new Raft log", "behind", held.Index, "term", resigned.Term)
	return nil
}

// newLog writes the new log and puts it in place.
func (d *dataDir) newLog(resigned *replication.Resigned, held engine.ImageInfo, o raftlog.Options) error {
	draft := d.sub(draftLogDir)
	if err := d.fs.RemoveAll(draft); err != nil {
		return err
	}
	o.FS, o.OnFatal = d.fs, func(error) {} // the writer gets the error
	log, err := raftlog.Open(draft, o)
	if err != nil {
		return err
	}
	if err := errors.Join(resigned.Begin(log, held.Index, held.Term), log.Close()); err != nil {
		return err
	}
	if err := d.fs.Rename(draft, d.sub(newLogDir)); err != nil {
		return err
	}
	if err := d.sync(); err != nil {
		return err
	}
	return d.placeLog()
}

func exists(d *dataDir, path string) bool {
	_, err := d.fs.Stat(path)
	return err == nil
}

// placeLog replaces the old Raft log with the new one, if there is one.
func (d *dataDir) placeLog() error {
	if _, err := d.fs.Stat(d.sub(newLogDir)); errors.Is(err, os.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if err := d.fs.RemoveAll(d.sub(raftDir)); err != nil {
		return err
	}
	if err := d.fs.Rename(d.sub(newLogDir), d.sub(raftDir)); err != nil {
		return err
	}
	return d.sync()
}
