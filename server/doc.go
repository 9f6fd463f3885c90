// Package server runs a node of a Firn cluster: as a process of its own
// ([Start]) or embedded in another program ([Embed]). It also has the functions
// that work on the data directory of a stopped node, such as [VerifyDir],
// [Restore] and [Recover].
//
// Only what the manual shows, and the types that it mentions, is promised. The rest of this
// package may change in any release.
//
// # What a node is made of
//
// Read start.go from top to bottom: it opens these parts in this order, and
// close.go closes them.
//
//	configuration     config.go
//	data directory    dir.go, identity.go    locked while the node runs
//	certificates      secure.go              package server/internal/certs
//	peer port         secure.go              package replication/peer: connections to other nodes
//	replica           replica.go             this node's copy of the store, see below
//	service           start.go               package server/internal/service: what each request means
//	doors             start.go               packages server/internal/tcp and server/internal/web:
//	                                         a port for callers each, and both ask the service
//	tasks             join.go, warnings.go, scrub.go
//
// The replica consists of
//
//   - the Raft log (package replication/raftlog),
//   - the storage engine (package engine), which applies the entries of the log,
//   - the Raft node (package replication), which drives both. machine.go connects
//     it with the engine: the two packages do not know each other.
//
// It can be closed and opened again while the ports stay open. That happens after
// the node has received an image of the store, or when a part of its data is
// damaged.
//
// # What else is here
//
//	node.go                        the running node: is it ready, which replica is in use, has it failed
//	host.go                        what the service asks of the node
//	figures.go                     what the metrics are read from
//	damage.go, scrub.go,           how damage is found,
//	verify.go, checklog.go
//	repair.go, mend.go, renew.go   and how it is replaced from the other members
//	purge.go, backup.go            two calls that concern files, not only the store
//	restore.go, restored.go,       offline: [Restore], [Recover] and [DumpDir]
//	recover.go, dump.go
//	embed.go                       a node in the caller's process, without ports
//	simulated.go                   a node on a simulated machine, for tests
package server
