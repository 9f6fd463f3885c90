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
// This package may change in any release.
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
//
// # Settings of the tests
//
//	FIRN_SIM_FOR=10m             how long one simulation is
//	FIRN_SIM_THINK=30ms          a client's pause between two calls
//	FIRN_SIM_SPARSE=1            few calls, for 20 minutes
//	FIRN_SIM_TCP=1               clients speak TCP
//	FIRN_SIM_FAULTS=crash,clock  only these faults
//	FIRN_SIM_ARCHIVE=1           layers move to a faulty bucket, and leadership changes while they do;
//	                             also in the simulations of deadlines and erasures
//	FIRN_SIM_TRACE=1             prints what happens
//
// # An operator's mistakes
//
// The faults above leave each node its own disk and address. In TestOperator, each cluster suffers two
// mistakes, mixed with crashes and cut links. Every node has a client that appends, including the nodes that
// must refuse. The operator does this:
//
//   - foreign node: starts nodes of a trial cluster, with the same names and a higher term, at members'
//     addresses
//   - wiped disk, wiped majority: starts one node, or a majority with --bootstrap, on empty disks
//   - older disk: rolls a node back to a copy or a snapshot, while the nodes with the newest events are
//     down
//   - unseen older disk: the same, but no running node has seen the newer disk
//   - image from newcomers: the same, and the nodes that continued are replaced by some that start from images
//   - older majority: rolls a majority back while the other nodes run
//   - replaced disk: replaces a node, and starts it with its previous disk
//   - all rolled back: rolls every node back, to snapshots of one moment or of several, and resumes from
//     a later checkpoint
//   - moved nodes, original returns: moves nodes to new addresses; starts the old directory again
//   - twin, stale twin: starts a copy of a disk beside its original; starts an old copy while the original
//     is down
//   - copied majority: starts copies of a majority with their own --bootstrap, and then production
//   - recover, recovered copy: runs firn cluster recover, and starts the lost nodes again; runs it on a
//     copy
//   - wrong member, missed members: removes or promotes the wrong node, or replaces members, while a node
//     is down
//   - one-way link, large packets: drops what one node sends another; gives the leader links that lose
//     large packets
//   - list beside data, join with data: grows a single node with a --bootstrap list; points it at production
//   - two histories: recovers a node at a new address, and gives a client that address and the old ones
//   - unfinished recovery: starts a node whose recovery has failed midway
//   - unmounted share: starts a node with an empty bucket in the place of its own
//   - any disk anywhere: starts copies and empty disks at random. Only kept is checked, and the run ends
//
// The test checks:
//
//   - kept: a disk keeps every event that its node has applied, in its store or its Raft log. Every
//     acknowledged event is on some disk, unless its disks were destroyed.
//   - agree: the ready nodes of one history have the same events. This is not checked while copies form a
//     majority of their own.
//   - acknowledged: a ready node has every acknowledged event, unless no running node could know of it.
//   - fenced: a foreign, wiped, removed or outdated node is not ready, and acknowledges nothing.
//   - warned: the status warns of a node that has other events, that is heard at an address it has left,
//     or whose flags lead to another cluster. It does not warn of honest work.
//   - node: no node stops unless the mistake concerns it.
//   - alive: appends continue while a majority is healthy. Once the mistake is undone, every node becomes
//     ready.
//
// A node that crashes may not have recorded its last commits, so "kept" exempts what it applied in its last
// three seconds. To undo a mistake, the operator only starts nodes, replaces those that have stopped, and
// recovers the survivor of a lost majority. A new mistake needs a method of site, and a row in the table
// mistakes in operator_test.go.
//
// # A ledger under faults
//
// In TestLedger, eight clients move money between four accounts with a constraint against overdrafts. Their
// appends have exact revisions, failing conditions, several transfers, holds that expire, and scheduled
// transfers. The money is conserved, together with that of a vault in another fold. Some transfers do not
// balance, or go to a misspelt category.
//
// The same clients give names from a pool of six to five members and five shops, in two folds with a unique
// constraint. They claim, change, release and swap names, schedule that for shops, and delete members. One
// more client claims a name just before and just after a transfer of leadership.
//
// Clients retry with the same ids, at times twice at once. Meanwhile deployments change the folds, their
// constraints and two upcasters, which rebuilds the indexes and leaves stored duplicates. Leaders crash,
// hang or are cut off.
//
// Then plain Go, which shares no code with folds, replays the log and checks:
//
//   - overdrawn: no event breaks the constraint that is in force at its position.
//   - money: no append changes the total of the folds that conserve it, and each hold is released once.
//   - duplicated: no append gives a stream a unique value that another holds afterwards.
//   - acknowledged, once, repeat, torn: an acknowledged append is stored once and whole, and each retry
//     gets the same position.
//   - refused: an append is not stored if all its attempts have failed for certain.
//   - deadline: a schedule ends once. It fails only if a constraint refuses it, and is skipped only if its
//     condition fails. For a unique value, it is enough that it was taken at some time since the schedule
//     was set.
//   - linearizable: Porcupine finds a moment during each refused call at which the states call for
//     that refusal, with its holder or difference, and the append is not stored yet.
//   - replicas: all nodes have the same log.
//
// The test counts its cases, such as a swap or a retry that a constraint would refuse, and runs further seeds
// until each has occurred. Computing takes no virtual time, so no evaluation counts as slow, and an index is
// built at once. The test also evicts no states, erases nothing, and has one currency.
package sim
