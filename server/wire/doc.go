// Package wire implements the TCP protocol between Firn's clients and nodes:
// frames, messages and their numbers. Clients and nodes both use it. The
// specification for other languages is docs/internals/formats/protocol.md; the vectors in
// testdata test both.
//
// Only what the manual shows, and the types that it mentions, is promised. The rest of this
// package may change in any release.
//
// # Frames
//
// A connection starts with [Magic]. After that both sides send frames:
//
//	length   4 bytes, big endian: of all that follows
//	version  1 byte: FrameVersion
//	kind     1 byte: a Kind of kind.go
//	call     8 bytes, big endian: the call it belongs to; 0 is the connection itself
//	body     one MessagePack array, its fields in fixed order
//
// [AppendFrame] writes a frame; [ReadHeader] and [Parse] read one. A [Sender]
// writes the frames of many goroutines to a connection, and joins those that
// wait into one write.
//
// # Messages
//
// kind.go lists all messages, and has an [Operation] for each request. A question
// and its answer share a file. A message is sent as its struct declares it; see
// [Layout]. Appends, reads, deliveries and rows are too frequent for reflection,
// and a few other layouts have no struct of their shape. These list their fields
// by hand, for a codec (codec.go) that either writes or reads them, and draw them
// in their comments. The specification's tables are generated from both.
//
// # Growth
//
// A new field comes at the end of its array, and zero must mean what its absence
// meant. Three rules then let releases work together:
//
//   - A missing field is zero, so writers leave out new fields that are zero.
//   - A client skips further fields in an answer.
//   - A node refuses further fields in a request. It could otherwise ignore a dry run.
//
// So a client need not ask what a node knows, and only a call that uses something
// new fails on an older one.
//
// # MessagePack
//
// encode.go writes values in their shortest form. decode.go reads every form, and
// trusts nothing, because anybody can connect to a port: it compares each count
// and length with the bytes that are left before memory is allocated, and no
// input makes it recurse. Bytes point into the body instead of being copied.
package wire
