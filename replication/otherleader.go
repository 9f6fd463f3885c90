package replication

import "github.com/firndb/firn/engine/command"

// OtherLeader returns the id of the leader that calls can be passed on to. It returns "" if this node
// leads, or has not heard from a leader lately. It also does below command.VersionMin, where the leader
// may run an older release, which would ignore a part of a call.
func (n *Node) OtherLeader() string {
	id := n.otherLeader()
	if id == "" || n.o.Machine.ClusterVersion() >= command.VersionMin {
		return id
	}
	if n.exchange.peer(id).report.Cluster >= command.VersionMin { // this node lags, or its store is damaged
		return id
	}
	return ""
}
