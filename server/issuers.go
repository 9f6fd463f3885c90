package server

import (
	"fmt"
	"strings"

	"github.com/firndb/firn/replication"
)

// ReloadIssuers reads the file Config.Issuers again, and fetches the providers' keys. It applies at
// once, also to running calls. If the file is unusable, its previous content stays in force, and
// the error says why. So does the status, until a reload succeeds. Without that file it does nothing.
func (n *Node) ReloadIssuers() error {
	if n.issuers == nil {
		return nil
	}
	n.reloadingIssuers.Lock()
	defer n.reloadingIssuers.Unlock()
	if err := n.issuers.Reload(); err != nil {
		n.issuersFailure.Store(new(err.Error()))
		n.log.Error("the issuers were not reloaded; the previous ones stay in force", "error", err)
		return err
	}
	n.issuersFailure.Store(nil)
	n.log.Info("the issuers were reloaded", "file", n.config.Issuers, "digest", n.issuers.Digest())
	return nil
}

// IssuersWarnings returns the warnings about the issuers that are in force. They name issuers and users.
func (n *Node) IssuersWarnings() []string {
	if n.issuers == nil {
		return nil
	}
	return n.issuers.Warnings()
}

// openIssuers waits for no provider, so that a node starts while one is unreachable.
func (n *Node) openIssuers() error {
	if n.issuers == nil {
		return nil
	}
	if err := n.issuers.Reload(); err != nil {
		return err
	}
	n.runTasks(n.issuers.Task())
	return nil
}

// issuersDigest returns "" without issuers.
func (n *Node) issuersDigest() string {
	if n.issuers == nil {
		return ""
	}
	return n.issuers.Digest()
}

// issuersWarnings names the members whose issuers differ from this node's.
func (n *Node) issuersWarnings(members []replication.NodeStatus) []string {
	var differing []string
	for _, m := range members {
		if m.Up && m.ID != n.config.ID && m.Issuers != n.issuersDigest() {
			differing = append(differing, m.ID)
		}
	}
	if differing == nil {
		return nil
	}
	return []string{fmt.Sprintf("the issuers of %s differ from those of %s, so a token may work on one node and not on another; use the same --issuers file on all nodes, and send SIGHUP after a change",
		strings.Join(differing, ", "), n.config.ID)}
}
