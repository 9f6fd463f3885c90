package replication

import (
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/raftlog"
)

// Restart resets a log so that it begins after an index that the machine has
// applied, in a cluster with this node as the only member. It is for a store
// that was restored, or that continues without its majority. The log's entries,
// members and their disks are removed. Restart may be repeated. Raft must not
// be running.
func Restart(log *raftlog.Log, index, term uint64, only Server) error {
	for _, name := range [][]byte{nameDisks, nameSightings, nameLineage} {
		log.SetLater(name, []byte("{}"))
	}
	if err := log.WriteLater(); err != nil {
		return err
	}
	// The next term must be above that of the last entry.
	current, err := log.GetUint64(nameTerm)
	if err == nil && current < term {
		err = log.SetUint64(nameTerm, term)
	}
	if err != nil {
		return err
	}
	return log.Reset(raft.SnapshotMeta{
		Index: index, Term: term, ConfigurationIndex: index,
		Configuration: raft.Configuration{Servers: []raft.Server{
			{Suffrage: raft.Voter, ID: raft.ServerID(only.ID), Address: raft.ServerAddress(only.Peer)},
		}},
	})
}

// nameTerm is Raft's own name for its term.
var nameTerm = []byte("CurrentTerm")
