// Package sim runs whole clusters in virtual time, causes faults, and compares
// what the clients observed with what they were promised.
//
//	report, err := sim.Run(t, seed, sim.Options{})
//	err == nil, or check.Broken(err) says which promises are broken
//
// A run is one testing/synctest bubble. It has 3 or 5 nodes that package server
// builds (service, replication over hashicorp/raft, its log and the engine), on
// disks in memory that lose unsynced data when their node crashes, and on the
// network of replication/peer/peertest. There are clients that append, read and
// change streams (workload.go), subscribers, and a goroutine that causes faults
// (fault.go). When nothing else happens, time jumps, so an hour takes seconds.
//
// Those faults leave each node its own disk and address. TestOperator has clusters
// whose operator mixes them up (operator_test.go, and docs/internals/testing.md). TestLedger has
// accounts under a constraint (ledger_test.go).
//
// # Differences from a real cluster
//
//   - The network has streams, as TCP does. So a connection may stop, or be
//     reset with the data in flight, but single messages are neither lost nor
//     repeated. Clients do repeat requests, with the same ids.
//   - A paused node cannot use its disk and its network, but its timers run. So
//     it may notice that its disk hangs, which a stopped process would not.
//   - A slow disk delays the calls of the Raft log and of apply, not the
//     operations on files: time stops in a bubble while a goroutine waits for a
//     lock, and Pebble holds locks while it writes.
//   - A seed gives the same faults and the same calls at the same times, as far
//     as these depend on the seed. The scheduling of goroutines depends on the
//     machine. So a run that has found something keeps its trace
//     ([Options.Trace]).
package sim
