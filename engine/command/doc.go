// Package command defines the commands that change a store: the items of the
// Raft log, and the results of applying them.
//
// This package may change in any release.
//
// One Raft entry ([AppendEntry], [ParseEntry]) has the time that the leader
// proposed, and one or more items. Each item is an independent request with its
// own result: a conflict fails one item and does not affect the others.
//
//	entry = version 1 · time uvarint (µs since 1970) · count uvarint · items
//	item  = kind 1 byte · length uvarint · body
//
// The kinds are listed in command.go. The body of each kind is described above
// its type. A number is never reused. A node stops before an item of an unknown
// kind (see [ErrUnknownKind]); it never skips one.
package command
