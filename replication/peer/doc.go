// Package peer is the port on which the nodes of a cluster talk to each other.
// It carries the connections of Raft, and short calls such as "what is your
// status". Clients use another port.
//
//	port, err := peer.Listen(peer.Options{
//		Addr: "10.0.0.1:7410", Node: "n1", Security: certificates,
//		Identity: func() peer.Identity { return peer.Identity{Cluster: …, History: …} },
//	})
//	port.Handle(kindStatus, func(ctx context.Context, from string, body []byte) ([]byte, error) { … })
//	transport := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
//		Stream: port.Raft(takeEntries), MaxRPCsInFlight: 1, …})
//	answer, err := port.Call(ctx, "n2", "10.0.0.2:7410", kindStatus, nil)
//	port.Close()
//
// Except for [Network], which the configuration of a node mentions, this package may change in any release.
//
// # The handshake
//
// The side that connects sends the version, the purpose, its cluster and
// history, its id, and the id of the node that it wants to reach, if it knows
// it. The other side accepts, or refuses with a reason: another version,
// cluster or history, or another node than the wanted one. The handshake must
// end within Options.HandshakeMax. docs/internals/formats/peer.md describes the bytes.
//
// With Options.Security every connection starts with TLS. The certificate must
// belong to a member, and the ids in the handshake must be those in the
// certificates.
//
// A cluster or history of zero means "none yet": a new node must be reachable
// before it learns which cluster it belongs to.
//
// # Raft's connections
//
// [Port.Raft] returns a raft.StreamLayer. The transport closes it, which leaves
// the port open. So a replica can be closed and opened again, with a new stream
// layer, while the process keeps its port.
//
// Raft reads a snapshot on its main goroutine. So a sender that stops in the
// middle of a snapshot would block the receiver's Raft forever, including its
// votes. To prevent this, a request that has started must make progress: 64
// KiB, or its end, must arrive within Options.StallMax, counting only the time
// spent waiting for bytes. Between requests a connection may be idle for any
// time, because Raft pools connections, and a closed one costs it an RPC.
// Requests must not be pipelined (MaxRPCsInFlight: 1), because the port could
// not see where one ends.
//
// The receiver reports its progress to the sender, whose deadline then starts
// again. So a slow link delays a request, but does not fail it (outgoing.go).
//
// Entries have connections and frames of their own (entries.go), under the same
// rules.
//
// # Calls
//
// A call has one request and one answer of at most 1 MiB each, with a CRC.
// Connections are pooled by address. If a pooled connection turns out to be
// dead before any of the answer has arrived, the call is sent once more on a
// new one. **So a handler may run twice for one call.**
//
// An *firn.Error of a handler arrives with the same kind, message and leader. A
// call that was never sent returns [firn.ErrUnavailable], a call whose answer
// was lost [firn.ErrUnknown].
//
// # Goroutines
//
// One goroutine accepts connections, and each accepted connection has one.
// Close ends them all and waits for them. Idle connections that this side has
// opened need no goroutine.
package peer
