// Package servertest runs clusters for tests, on loopback, in two ways.
//
// This package may change in any release.
//
// [Start] runs the nodes in the test's process: they start quickly, and the
// race detector sees them. [Spawn] runs each node as a process of its own, so
// that it can be killed like a user's node. Its binary is built once per test
// run.
//
// Both keep their data in the test's temporary directory, and stop everything
// when the test ends.
//
// In real time a busy machine can cause an election at any moment. A test that
// needs its leader to stay, or a call to end within a time limit, runs in [Virtual].
package servertest
