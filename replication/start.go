package replication

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/raftlog"
)

// adoptImage resets the log to begin after a received image, which the machine
// has put in place when it was opened. Raft itself would keep entries after the
// image that differ from the leader's, and would then refuse the leader's
// entries forever.
func adoptImage(log *raftlog.Log, machine Machine) error {
	_, meta, ok := log.Received()
	if !ok {
		return nil
	}
	if done, _ := machine.Applied(); done < meta.Index && !planted.Is(planted.ImageNotInPlace) {
		return firn.Errorf(firn.ErrDamaged, "a full copy at index %d was received, but the store opened holds the log only up to %d; the full copy is not where it was put", meta.Index, done)
	}
	return log.Adopt()
}

// ErrLogEnd is wrapped by the error of Open if the log has lost entries, not
// the machine.
var ErrLogEnd = errors.New("the end of the Raft log is missing")

// shortLog is such an error.
type shortLog struct{ fault *firn.Error }

func (e shortLog) Error() string   { return e.fault.Error() }
func (e shortLog) Unwrap() []error { return []error{e.fault, ErrLogEnd} }

// checkStart compares the log with the machine's durable data. Raft trusts its
// own record of a snapshot. But the machine's data is stored elsewhere and may
// be older than the record says, for example after a directory was copied back
// or a file was lost.
func checkStart(log *raftlog.Log, machine Machine) error {
	if planted.Is(planted.ImageNotInPlace) { // the record of a snapshot is trusted
		return nil
	}
	const remedy = "a node in a cluster repairs itself from the other nodes, but a single node must be restored from a backup"
	done, _ := machine.Applied()
	snapshot, _ := log.Snapshot()
	first, last, err := bounds(log)
	if err != nil {
		return err
	}
	switch {
	case snapshot.Index > done:
		return firn.Errorf(firn.ErrDamaged, "the log was shortened because the store held everything up to index %d, but the store holds it only up to %d; %s", snapshot.Index, done, remedy)
	case last > 0 && first > done+1:
		return firn.Errorf(firn.ErrDamaged, "the store holds the log up to index %d, and the log begins at %d: the entries in between are lost; %s", done, first, remedy)
	case done > max(last, snapshot.Index):
		return shortLog{firn.Errorf(firn.ErrDamaged, "the store holds the log up to index %d, but the log ends at %d: its end is lost, and with it this node's vote; %s", done, max(last, snapshot.Index), remedy)}
	}
	return nil
}

// bootstrap writes the first configuration to an empty log. The library writes
// term 1 and then entry 1. If the power fails in between, the library treats
// the log as used, and the node would wait forever to be added to a cluster
// that does not exist. So bootstrap writes the missing entry.
func (n *Node) bootstrap(config *raft.Config, snapshots raft.SnapshotStore) error {
	if len(n.o.Bootstrap) == 0 {
		return nil
	}
	used, err := raft.HasExistingState(n.o.Log, n.o.Log, snapshots)
	if err != nil {
		return err
	}
	var first raft.Configuration
	for _, s := range n.o.Bootstrap {
		first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(s.ID), Address: raft.ServerAddress(s.Peer)})
	}
	if !used {
		err = raft.BootstrapCluster(config, n.o.Log, n.o.Log, snapshots, n.transport, first)
	} else if half, halfErr := halfBootstrapped(n.o.Log); halfErr != nil {
		return halfErr
	} else if half {
		err = n.o.Log.StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(first)})
	}
	if err != nil {
		return fmt.Errorf("replication: bootstrap: %w", err)
	}
	return nil
}

// halfBootstrapped reports whether Raft has written only term 1. No leader is
// elected in that term, because every election begins a later one.
func halfBootstrapped(log *raftlog.Log) (bool, error) {
	last, err := log.LastIndex()
	if err != nil {
		return false, err
	}
	term, err := log.GetUint64([]byte("CurrentTerm"))
	_, snapshot := log.Snapshot()
	return last == 0 && !snapshot && term == 1, err
}

// collect reads the configurations that were committed before this start.
func (c *configurations) collect(log *raftlog.Log, applied uint64) error {
	snapshot, ok := log.Snapshot()
	if ok {
		c.add(snapshot.ConfigurationIndex, snapshot.Configuration)
	}
	_, last, err := bounds(log)
	if err != nil {
		return err
	}
	err = eachEntry(log, snapshot.Index+1, min(applied, last), func(e *raft.Log) error {
		if e.Type == raft.LogConfiguration {
			c.add(e.Index, raft.DecodeConfiguration(e.Data))
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("replication: %w", err)
	}
	return nil
}

// bounds returns the indexes of the first and the last entry, or 0, 0 if there
// is none.
func bounds(log *raftlog.Log) (first, last uint64, err error) {
	if first, err = log.FirstIndex(); err == nil {
		last, err = log.LastIndex()
	}
	return first, last, err
}

// eachEntry reads the entries from first to last, both included, in order.
func eachEntry(log *raftlog.Log, first, last uint64, see func(*raft.Log) error) error {
	for i := first; i <= last; i++ {
		e, err := log.Entry(i)
		if err != nil {
			return fmt.Errorf("entry %d of the log: %w", i, err)
		}
		if err := see(e); err != nil {
			return err
		}
	}
	return nil
}
