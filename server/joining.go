package server

import (
	"errors"
	"os"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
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
	switch file, err := n.dir.fs.Stat(n.dir.sub(joiningFile)); {
	case errors.Is(err, os.ErrNotExist):
	case err != nil || file.Size() == 0 || !r.hasUsers():
		return joining, err
	default:
		if err := n.dir.forgetJoining(); err != nil {
			return nil, err
		}
	}
	applied, _ := r.engine.Applied()
	isEmpty := applied == 0 && last == 0
	if !isEmpty && !r.mayLackRevocation(applied, last) {
		return nil, nil
	}
	if err := n.dir.write(joiningFile, nil); err != nil {
		return nil, err
	}
	return joining, n.dir.sync()
}

// firstUserReason in joiningFile says that the file does not apply once the store has a user. Otherwise it is empty.
const firstUserReason = "first user\n"

// awaitFirstUser is [replication.Self.Close].
func (n *Node) awaitFirstUser(r *replica) error {
	if r.hasUsers() {
		return nil
	}
	return n.service.Callers.AwaitFirstUser(func() error {
		if err := n.dir.write(joiningFile, []byte(firstUserReason)); err != nil {
			return err
		}
		return n.dir.sync()
	})
}

func (r *replica) hasUsers() bool {
	users, _ := r.engine.Definitions(command.ClassUser)
	return len(users) > 0
}

// mayLackRevocation reports whether the entries that the store has yet to apply may take permissions
// away, or cannot be read. The log is synced before an entry is applied, so this holds after any crash.
func (r *replica) mayLackRevocation(applied, last uint64) bool {
	hasUsers := r.hasUsers()
	revokes := func(item command.Item) bool { return mayRevoke(item, hasUsers) }
	for i := applied + 1; i <= last; i++ {
		logged, err := r.log.Entry(i)
		if err != nil {
			return true
		}
		if logged.Type != raft.LogCommand {
			continue
		}
		entry, err := command.ParseEntry(logged.Data)
		if err != nil || slices.ContainsFunc(entry.Items, revokes) {
			return true
		}
	}
	return false
}

func mayRevoke(item command.Item, hasUsers bool) bool {
	d, ok := item.(*command.Define)
	switch {
	case !ok:
		return false
	case !hasUsers: // the first one ends everybody else's access
		return d.Class == command.ClassUser
	case d.Class == command.ClassUser:
		return d.Expect != firn.None // a new user only gains
	}
	return d.Class == command.ClassRole
}

func (d *dataDir) forgetJoining() error {
	if err := d.fs.Remove(d.sub(joiningFile)); err != nil {
		return err
	}
	return d.sync()
}
