package peer

import (
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// A connection for entries carries Raft's AppendEntries in the frames of a call
// (call.go), whose kind is Raft's protocol version. The bodies:
//
//	request: term | previous index | previous term | commit | id | address | count | entry …
//	entry:   term | type u8 | appended i64 | extensions | data
//	answer:  term | last index | flags u8 (1: success, 2: retry without a pause)
//
// id, address, extensions and data are a uvarint length and bytes; other fields
// without a size are uvarints. The entries follow the previous index without a
// gap. appended is in nanoseconds since 1970, 0 if unknown.
//
// Unlike the library's msgpack, this has a checksum and limits, and is read
// without copying the entries.
const (
	entriesBytesMax = 80 << 20 // a request may have four entries of 16 MiB
	entriesMax      = 1024

	flagSuccess = 1
	flagNoPause = 2
)

// appendEntriesFrame appends the frame of a request to an empty buffer.
func appendEntriesFrame(b []byte, a *raft.AppendEntriesRequest) []byte {
	b = beginCall(b, byte(a.ProtocolVersion), 0)
	for _, n := range [...]uint64{a.Term, a.PrevLogEntry, a.PrevLogTerm, a.LeaderCommitIndex} {
		b = binary.AppendUvarint(b, n)
	}
	b = codec.AppendBytes(codec.AppendBytes(b, a.ID), a.Addr)
	b = binary.AppendUvarint(b, uint64(len(a.Entries)))
	for _, e := range a.Entries {
		var appended int64
		if !e.AppendedAt.IsZero() {
			appended = e.AppendedAt.UnixNano()
		}
		b = append(binary.AppendUvarint(b, e.Term), byte(e.Type))
		b = binary.BigEndian.AppendUint64(b, uint64(appended))
		b = codec.AppendBytes(codec.AppendBytes(b, e.Extensions), e.Data)
	}
	return endCall(b)
}

// parseEntries returns a request that points into body.
func parseEntries(protocol byte, body []byte) (*raft.AppendEntriesRequest, error) {
	r := codec.Reader{Rest: body}
	a := &raft.AppendEntriesRequest{
		Term: r.Uvarint(), PrevLogEntry: r.Uvarint(), PrevLogTerm: r.Uvarint(), LeaderCommitIndex: r.Uvarint(),
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersion(protocol), ID: r.Bytes(), Addr: r.Bytes()},
	}
	count := r.Count()
	if count > entriesMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "a request with %d entries; the limit is %d", count, entriesMax)
	}
	a.Entries = make([]*raft.Log, count)
	for i := range a.Entries {
		e := &raft.Log{Index: a.PrevLogEntry + 1 + uint64(i), Term: r.Uvarint(), Type: raft.LogType(r.Byte())}
		if e.Type > raft.LogConfiguration { // Raft would panic
			return nil, firn.Errorf(firn.ErrUnsupported, "entry %d has the unknown type %d", e.Index, e.Type)
		}
		if appended := int64(r.Uint64()); appended != 0 {
			e.AppendedAt = time.Unix(0, appended).UTC()
		}
		e.Extensions, e.Data = r.Bytes(), r.Bytes()
		a.Entries[i] = e
	}
	if !r.Done() {
		return nil, firn.Errorf(firn.ErrInvalid, "a request with entries: its lengths do not add up")
	}
	return a, nil
}

// appendStoredFrame appends the frame of an answer to an empty buffer.
func appendStoredFrame(b []byte, a *raft.AppendEntriesResponse) []byte {
	var flags byte
	if a.Success {
		flags |= flagSuccess
	}
	if a.NoRetryBackoff {
		flags |= flagNoPause
	}
	b = binary.AppendUvarint(beginCall(b, statusDone, 0), a.Term)
	return endCall(append(binary.AppendUvarint(b, a.LastLog), flags))
}

func parseStored(body []byte, a *raft.AppendEntriesResponse) error {
	r := codec.Reader{Rest: body}
	term, last, flags := r.Uvarint(), r.Uvarint(), r.Byte()
	if !r.Done() || flags > flagSuccess|flagNoPause {
		return firn.Errorf(firn.ErrInvalid, "the answer to a request with entries cannot be read")
	}
	*a = raft.AppendEntriesResponse{Term: term, LastLog: last, Success: flags&flagSuccess != 0, NoRetryBackoff: flags&flagNoPause != 0}
	return nil
}
