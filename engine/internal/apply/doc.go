// Package apply turns the entries of the Raft log into events and keys.
//
// What it writes and answers depends only on the entries and on the replicated part of the store.
// It uses no clock and no random numbers. It has only a [store.Local], so it cannot reach the bucket:
// what an item needs to know of archived events comes with the item (findings.go).
//
// It adds to the open layer and seals it. It never changes a sealed layer. A scavenge or an erasure
// only records what is to change, and package rewrite does that later, on each node by itself.
//
// Start with the switch in apply.go. An append then passes check.go, repeat.go, expectation.go,
// condition.go and checked.go, in the order that append.go gives.
package apply
