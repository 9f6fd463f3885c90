// Package storetest is the conformance suite for every [firn.Store]: the model
// in memory, the engine, an embedded node, and a node and a cluster over TCP.
// It is for tests only.
//
// This package may change in any release.
//
// [Run] tests one topic after the other, each with an empty store:
//
//	func TestStore(t *testing.T) {
//		storetest.Run(t, func(t *testing.T) firn.Store { return openEmpty(t) })
//	}
//
// [Random] runs the same random operations on the store and on [firn.Memory],
// and compares every answer. It prints its seed and the command that repeats
// the test. [Compare] does the same but returns the first difference as an
// error, so that a test can show that planted bugs are found.
//
// # What the suite requires of the store
//
// Each call of open returns an empty store, which the test's clean-up closes.
// The store's clock must run like that of the test: tests of moments and ages
// let a few microseconds pass between two calls, so that events get different
// times, and need nothing finer. Random and Compare also run in a synctest
// bubble. Run does not, because a bubble allows no subtests.
//
// Tests that share a store use different names for their streams.
package storetest
