package server

import (
	"cmp"
	"crypto/tls"

	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/server/internal/audit"
	"github.com/firndb/firn/server/internal/certs"
)

// openCertificates reads the node's certificates, if it has any, and watches
// them for changes.
func (n *Node) openCertificates() (err error) {
	if n.config.TLS == "" {
		return nil
	}
	if n.secure, err = certs.Open(n.config.TLS, n.config.ID, &n.connections, n.log); err != nil {
		return err
	}
	n.runTasks(n.secure.Task())
	return nil
}

// ReloadCertificates reads the files in Config.TLS again. New connections use
// them, and those whose certificates are no longer valid are closed.
// If they are unusable, the previous ones stay in use, and the error says
// why. Without TLS it does nothing.
func (n *Node) ReloadCertificates() error {
	if n.secure == nil {
		return nil
	}
	return n.secure.Reload()
}

func (n *Node) peerOptions() peer.Options {
	c := &n.config
	o := peer.Options{
		Addr: c.Listen.Peer, Advertise: c.Advertise.Peer, Node: c.ID,
		Identity: n.identity, Member: n.member, Network: n.env.Peers, Logger: n.log, ConnectionsMax: n.files.Peers,
	}
	if n.secure != nil { // a nil *Certificates in the interface would not be nil
		o.Security, o.Network = n.secure, n.connections.Peers(cmp.Or[peer.Network](o.Network, peer.TCP{}))
	}
	return o
}

// identity describes the node in handshakes. It outlasts a replica that is opened again.
func (n *Node) identity() peer.Identity {
	if id := n.knownIdentity.Load(); id != nil {
		return *id
	}
	return peer.Identity{}
}

// member reports whether a node may connect. It is asked about nodes with a
// valid certificate, and about nodes that do not say which history they follow.
//
// A replica that follows a leader knows the members. A replica without a leader
// may have missed that members were added, and would never learn of them if it
// refused their connections: one of them may be the leader. The exception is a
// replica that is the only voter: it can have missed nothing. That is the case
// after a recovery without the majority, before the node has elected itself.
func (n *Node) member(id string) bool {
	r, err := n.current()
	if err != nil {
		return true
	}
	status := r.raft.Status()
	isMember, otherVoters := false, false
	for _, m := range status.Nodes {
		isMember = isMember || m.ID == id
		otherVoters = otherVoters || m.Role == replication.RoleVoter && m.ID != n.config.ID
	}
	knows := status.Leader != "" || len(status.Nodes) > 0 && !otherVoters
	return isMember || !knows
}

// clientTLS returns the TLS configuration of a port for clients; nil: no TLS.
func (n *Node) clientTLS(protocols ...string) *tls.Config {
	if n.secure == nil {
		return nil
	}
	return n.secure.Clients(protocols...)
}

// auditRecorder returns nil unless the node keeps an audit.
func (c *Config) auditRecorder() *audit.Recorder {
	if !c.Audit {
		return nil
	}
	return audit.NewRecorder(c.ID)
}
