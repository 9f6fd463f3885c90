// Package usage counts a node's load by user: requests, bytes and query time.
//
// A call adds to its user's [Meter] with atomic operations. The [Table] collects the meters every
// few seconds, and whenever it is read. There can be any number of users, so the table reports a
// fixed number of slots. The heaviest users hold one each, and the others are summed. A slot's
// number says nothing about its holder, so metrics have a bounded number of series and no names.
//
//	meter.go     what calls add to
//	name.go      who counts as one user
//	counts.go    what is counted, and the recent part of it
//	table.go     the meters of a node, and how they are collected
//	slots.go     who holds a slot, and the report
package usage
