package peer

import (
	"bufio"
	"context"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
)

// EntriesHandler passes a leader's request to Raft and returns the answer. The context
// ends when the stream layer is closed.
type EntriesHandler func(context.Context, *raft.AppendEntriesRequest) (*raft.AppendEntriesResponse, error)

// entriesConn is a dialled connection for entries.
type entriesConn struct {
	*outgoing
	in    *bufio.Reader
	frame []byte // reused for each request
}

// frameKept is the largest buffer that a connection keeps for its next request.
const frameKept = 4 << 20

// SendEntries sends a request and waits for its answer. to is as for Dial. The timeout
// starts again whenever the receiver reports progress.
func (s *Streams) SendEntries(to raft.ServerAddress, timeout time.Duration, request *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	c := s.swapIdle(to, nil)
	if c == nil {
		out, err := s.dial(to, timeout, purposeEntries)
		if err != nil {
			return err
		}
		c = &entriesConn{outgoing: out, in: bufio.NewReader(out)}
	}
	status, body, err := c.exchange(timeout, request)
	if err != nil {
		_ = c.Close()
		return err
	}
	if spare := s.swapIdle(to, c); spare != nil {
		_ = spare.Close()
	}
	if status != statusDone {
		return parseError(body)
	}
	return parseStored(body, answer)
}

// swapIdle replaces the idle connection to a node; nil means none. One is enough,
// because a leader sends one request at a time.
func (s *Streams) swapIdle(to raft.ServerAddress, c *entriesConn) *entriesConn {
	s.mu.Lock()
	defer s.mu.Unlock()
	c, s.idle[to] = s.idle[to], c
	return c
}

func (c *entriesConn) exchange(timeout time.Duration, request *raft.AppendEntriesRequest) (status byte, body []byte, err error) {
	frame := appendEntriesFrame(c.frame[:0], request)
	if cap(frame) <= frameKept {
		c.frame = frame
	}
	_ = c.SetDeadline(time.Now().Add(timeout))
	if _, err := c.Write(frame); err != nil {
		return 0, nil, err
	}
	status, _, body, err = readCall(c.in, bodyBytesMax, func() {})
	return status, body, err
}

// answerEntries answers the requests on an accepted connection until it ends.
func (s *Streams) answerEntries(conn net.Conn) {
	defer conn.Close()
	in := bufio.NewReaderSize(conn, 16<<10)
	var frame []byte
	for {
		protocol, _, body, err := readCall(in, entriesBytesMax, func() {})
		if err != nil {
			if bad, ok := errors.AsType[*firn.Error](err); ok {
				_, _ = conn.Write(callFrame(statusError, 0, appendError(nil, bad)))
			}
			return
		}
		var answer *raft.AppendEntriesResponse
		request, err := parseEntries(protocol, body)
		if err == nil {
			answer, err = s.entries(s.ctx, request)
		}
		if err == nil {
			frame = appendStoredFrame(frame[:0], answer)
		} else {
			frame = callFrame(statusError, 0, appendError(nil, err))
		}
		if _, err := conn.Write(frame); err != nil {
			return
		}
	}
}
