// Package enginetest opens, crashes and verifies engines in tests. All tests
// use it to get an engine:
//
//	s := enginetest.Open(t, enginetest.Options{})
//	s.Append(ctx, firn.To("order-1", firn.None, draft))
//	s.Crash(50) // half of what was not synced is lost; entries are replayed
//
// The store is on a disk in memory, which can be put into any state that a
// crash may leave. At the end of the test, every invariant of the store is
// verified.
//
// [Store] is a firn.Store, so package storetest can run on it. It numbers and
// keeps commands, as Raft would.
//
// This package may change in any release.
package enginetest
