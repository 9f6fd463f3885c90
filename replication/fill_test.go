//go:build integration

package replication

import (
	"testing"

	"github.com/hashicorp/raft"
)

func TestLimitBytes(t *testing.T) {
	data := make([]byte, requestBytes+1)
	for want, sizes := range [][]int{{}, {requestBytes + 1, 1}, {requestBytes - 1, 1, 1}, {1, 2, 3}} {
		var request raft.AppendEntriesRequest
		for _, size := range sizes {
			request.Entries = append(request.Entries, &raft.Log{Data: data[:size]})
		}
		if limitBytes(&request); len(request.Entries) != want {
			t.Errorf("of entries with %v bytes, %d are sent, want %d", sizes, len(request.Entries), want)
		}
	}
}
