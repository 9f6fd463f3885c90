// Package record defines the bytes of an event on disk and on the network. They
// have two parts, each with its own checksum.
//
//	record = node part · client part
//
// The client encodes the client part ([AppendDraft], [ParseDraft]) once. The
// same bytes go over the network, into the Raft log and onto the disk. The node
// part ([AppendNode], [Parse]) is put before it when the event is applied,
// because its position and revision are only known then.
//
// An event takes at most 64 bytes besides type, data and metadata, as long as
// its optional fields are not used.
//
// The formats are described above the code in draft.go and node.go. testdata
// has vectors that other languages can read.
//
// This package may change in any release.
package record
