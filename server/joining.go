package server

import (
	"errors"
	"os"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/service"
)

// joiningOf returns nil if a replica's store can say who may call. It must be called before Raft
// writes to the log, so that no crash leaves a part of the cluster's past without joiningFile.
func (n *Node) joiningOf(r *replica) (*service.Joining, error) {
	if n.isolated() || r.lost != nil { // neither has callers
		return nil, nil
	}
	last, err := r.log.LastIndex()
	if err != nil {
		return nil, err
	}
	founder := len(n.config.Bootstrap) > 0 && last <= 1 // entry 1 lists the first members
	joining := &service.Joining{Founder: founder, Finish: n.dir.forgetJoining}
	if _, err := n.dir.fs.Stat(n.dir.sub(joiningFile)); !errors.Is(err, os.ErrNotExist) {
		return joining, err
	}
	applied, _ := r.engine.Applied()
	isEmpty := applied == 0 && last == 0
	if !isEmpty && !r.mayLackFirstUser(applied, last) {
		return nil, nil
	}
	if err := n.dir.write(joiningFile, nil); err != nil {
		return nil, err
	}
	return joining, n.dir.sync()
}

// mayLackFirstUser reports whether the store has no users, but the entries that it has yet to apply
// define one, or cannot be read.
func (r *replica) mayLackFirstUser(applied, last uint64) bool {
	if users, _ := r.engine.Definitions(command.ClassUser); len(users) > 0 {
		return false
	}
	for i := applied + 1; i <= last; i++ {
		logged, err := r.log.Entry(i)
		if err != nil {
			return true
		}
		if logged.Type != raft.LogCommand {
			continue
		}
		entry, err := command.ParseEntry(logged.Data)
		if err != nil || slices.ContainsFunc(entry.Items, definesUser) {
			return true
		}
	}
	return false
}

func definesUser(item command.Item) bool {
	d, ok := item.(*command.Define)
	return ok && d.Class == command.ClassUser
}

func (d *dataDir) forgetJoining() error {
	if err := d.fs.Remove(d.sub(joiningFile)); err != nil {
		return err
	}
	return d.sync()
}
