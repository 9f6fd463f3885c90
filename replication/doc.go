// Package replication gives all nodes of a cluster the same order of commands.
// It uses hashicorp/raft v1.8.0, and works around that library's defects.
//
// This package may change in any release.
//
// # Opening
//
// Open the parts that a node needs before it, in this order, and close them
// after it:
//
//	log, err := raftlog.Open(dir, …)       // Raft's disk
//	machine := …                           // the engine; it puts a received image in place
//	port, err := peer.Listen(…)            // connections between nodes
//	node, err := replication.Open(replication.Options{
//		ID: "n1", Log: log, Machine: machine, Port: port,
//		Bootstrap: first,                  // only used if the log is empty
//		Self:      replication.Self{Client: "10.0.0.1:7400", …},
//		OnFatal:   func(err error) { … },  // this replica must not continue
//		OnRestart: func(why string) { … }, // close node, machine and log, and open them again
//	})
//	…
//	node.Close(); port.Close(); machine.Close(); log.Close()
//
// OnFatal and OnRestart are called on goroutines of their own, so they may
// close the node.
//
// # Writing
//
// [Node.Propose] has one item of package command applied; it works only on the
// leader. Items that arrive while entries are being replicated form the next
// entry (coalescer.go). Each item gets its own result. An error says whether
// anything was done; see firn.Error.Retry. The leader syncs an entry while its
// followers do (leadersync.go).
//
// # Reading
//
// Callers read the machine directly. To make a read linearizable, on any node,
// call [Node.ReadIndex] first. Without it the read is local and may lag.
// docs/reference/consistency.md says what each call may see.
//
// # The library's defects
//
// This package works around each open defect of the library, without changing
// the library:
//
//	where                     what would happen otherwise
//	transport.go, heartbeats  a deposed leader writes in the term of its successor
//	transport.go, in flight   a follower whose disk failed briefly is never reached again
//	rules.go, request size    many entries delay heartbeats, and leaders lose their leadership
//	deliver.go                so do large ones
//	fill.go                   a follower far away gets four entries for each round trip,
//	                          and never catches up
//	reads.go                  a deposed leader serves a stale "linearizable" read
//	watch.go                  a leader whose disk or machine hangs leads forever;
//	                          one whose transfer was interrupted refuses writes forever
//	stepdown.go               a leader whose heartbeats arrive, but not its entries,
//	                          leads forever
//	start.go                  a replica with a divergent log never recovers from an
//	                          image; a log and a store that do not match go unnoticed
//	matched.go                a follower commits an entry that the leader does not have
//	cover.go                  a follower that started from an image hangs after a lost
//	                          answer
//	transport.go, identify    a node that has moved to another one's address is given
//	                          the vote that was for that one
//	removal.go                a cluster stops if its leader is lost while it removes
//	                          another node
//	vet_admission.go          a member that lost its disk votes twice
//	flight.go, members.go     a caller waits forever for a lost future
//	package raftlog           a crash during a vote elects a stale leader
//	package peer              a sender that stops during an image blocks votes
//
// A test for each defect shows the library's own behaviour, and that the defect
// is gone here. rules.go has the switches for these tests.
//
// # When a node does not take part
//
// A node takes no part in Raft while the gate of its transport is closed:
// because its disk is too full (space.go), because a majority has not seen its
// directory yet (vet_admission.go), or because it failed. It has failed if its disk
// hangs, an entry cannot be applied, or the hash chain differs from that of a
// majority (judge.go). Raft continues to run behind the gate, and the machine
// can still be read.
//
// # Whom a node works with
//
// A member's id proves little: the node may be of another cluster, or run on an
// empty, older or copied disk. Package internal/trust has the rules for that.
// The vetter (vet.go) keeps their records, and acts on their decisions.
//
// # Damage
//
// A machine with damaged data gets an image from the leader, and its node does
// not lead until then (repair.go). A damaged log is replaced once the cluster
// has revoked the node's vote (resign.go). So if the log cannot be opened, the
// caller must call [Resign].
//
// # Goroutines
//
// Besides Raft's own, one goroutine each sends entries, runs rounds of
// linearizable reads, asks the other nodes for their status every second and
// acts on it, follows leadership, saves its records, truncates the log, sends
// images to the nodes that have asked for one, and watches the commit index,
// outages or the disk. There is also one for each entry that is being
// replicated (at most two), and one while a leader writes an entry.
package replication
