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
// and its answer share a file. The method fields of a message lists its fields in
// order. A codec (codec.go) goes through that list and either writes the fields
// or reads them; values.go has the values that many messages contain. The layouts in
// the specification are generated from those in the comments.
//
// New fields can be added at the end of a body: readers skip fields that they do
// not know. So a new field must be one that older readers may ignore. Any other
// change needs a new kind or a new protocol version.
//
// # MessagePack
//
// encode.go writes values in their shortest form. decode.go reads every form, and
// trusts nothing, because anybody can connect to a port: it compares each count
// and length with the bytes that are left before memory is allocated, and nothing
// recurses. Bytes point into the body instead of being copied.
package wire
