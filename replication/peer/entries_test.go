package peer

import (
	"bytes"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func entriesVectors() []vector {
	request := func(entries ...*raft.Log) []byte {
		return appendEntriesFrame(nil, &raft.AppendEntriesRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: 3, ID: []byte("n1"), Addr: []byte("h:7410")},
			Term:      5, PrevLogEntry: 300, PrevLogTerm: 4, LeaderCommitIndex: 299, Entries: entries,
		})
	}
	two := request(&raft.Log{Term: 4, Data: []byte("data"), Extensions: []byte("x"), AppendedAt: time.Unix(1, 2)}, &raft.Log{Term: 5, Type: raft.LogNoop})
	return []vector{
		{"entries", "hello", frame(hello{4, Identity{}, "n1", "n2"}.append(nil))},
		{"two entries", "entries", two},
		{"only a commit index", "entries", request()},
		{"stored", "stored", appendStoredFrame(nil, &raft.AppendEntriesResponse{Term: 5, LastLog: 300, Success: true})},
		{"the logs differ", "stored", appendStoredFrame(nil, &raft.AppendEntriesResponse{Term: 5, LastLog: 7, NoRetryBackoff: true})},

		{"entries with a flipped bit", "entries", bytes.Replace(two, []byte("data"), []byte("dat`"), 1)},
		{"entries of 80 MiB and a byte", "entries", []byte{1, 3, 0, 0, 0, 0, 5, 0, 0, 1}},
		{"1,025 entries", "entries", callFrame(3, 0, append([]byte{0, 0, 0, 0, 0, 0, 0x81, 8}, make([]byte, 1025)...))},
		{"an entry that is cut off", "entries", callFrame(3, 0, two[callHeaderBytes:len(two)-crcBytes-1])},
		{"an entry of an unknown type", "entries", request(&raft.Log{Type: 6})},
		{"an unknown flag", "stored", callFrame(statusDone, 0, []byte{5, 7, 4})},
	}
}

// describeEntries reads a message of a connection for entries.
func describeEntries(what string, r io.Reader) (string, error) {
	tag, _, body, err := readCall(r, entriesBytesMax, func() {})
	if err != nil {
		return "", err
	}
	if what == "stored" {
		var a raft.AppendEntriesResponse
		err := parseStored(body, &a)
		return fmt.Sprintf("term=%d last=%d success=%t no-pause=%t", a.Term, a.LastLog, a.Success, a.NoRetryBackoff), err
	}
	a, err := parseEntries(tag, body)
	if err != nil {
		return "", err
	}
	says := fmt.Sprintf("protocol=%d term=%d previous=%d/%d commit=%d id=%s address=%s", a.ProtocolVersion, a.Term, a.PrevLogEntry, a.PrevLogTerm, a.LeaderCommitIndex, a.ID, a.Addr)
	for _, e := range a.Entries {
		says += fmt.Sprintf(" [%d/%d type=%d appended=%s extensions=%x data=%x]", e.Index, e.Term, e.Type, e.AppendedAt.Format(time.RFC3339Nano), e.Extensions, e.Data)
	}
	return says, nil
}

// A body is refused, or is written back as it was.
func FuzzEntries(f *testing.F) {
	for _, v := range entriesVectors() {
		f.Add(v.bytes[callHeaderBytes:max(callHeaderBytes, len(v.bytes)-crcBytes)])
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		if a, err := parseEntries(3, body); err == nil && !bytes.Equal(appendEntriesFrame(nil, a), callFrame(3, 0, body)) {
			t.Errorf("the request %x is written back as %x", body, appendEntriesFrame(nil, a))
		}
		var a raft.AppendEntriesResponse
		if parseStored(body, &a) == nil && !bytes.Equal(appendStoredFrame(nil, &a), callFrame(statusDone, 0, body)) {
			t.Errorf("the answer %x is written back as %x", body, appendStoredFrame(nil, &a))
		}
	})
}
