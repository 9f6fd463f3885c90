//go:build integration

package servertest_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// losingConn breaks instead of passing on the next bytes that arrive while lose is set.
type losingConn struct {
	net.Conn
	lose *atomic.Bool
}

func (c losingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 && c.lose.Swap(false) {
		return 0, errors.Join(io.ErrUnexpectedEOF, c.Close())
	}
	return n, err
}

// atOnce appends over one connection to the leader, which is what the Go client's appends share.
func (p *scenarioPlayer) atOnce(s *scenarioStep) (any, error) {
	var lose atomic.Bool
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		return losingConn{c, &lose}, err
	}
	db := servertest.Dial(p.t, p.cluster.Address(p.cluster.Leader(p.ctx, p.db)), client.Options{Timeout: time.Minute, Dial: dial})
	lose.Store(s.LoseResponse)
	failures := make([]error, s.Times)
	var all sync.WaitGroup
	for i := range s.Times {
		all.Go(func() {
			failures[i] = appendOwn(p.ctx, db, bytes.ReplaceAll(s.Step, []byte("{i}"), fmt.Append(nil, i)))
		})
	}
	all.Wait()
	if lose.Load() {
		return nil, errors.New("no response was lost")
	}
	refused := []jsonObject{}
	for i, err := range failures {
		if e, ok := errors.AsType[*firn.Error](err); ok {
			refused = append(refused, jsonObject{"i": i, "kind": e.Kind.String()})
		} else if err != nil {
			return nil, err
		}
	}
	return jsonObject{"ok": s.Times - len(refused), "errors": refused}, nil
}

// appendOwn runs an append step, and checks that the result is that of its stream.
func appendOwn(ctx context.Context, db *client.Client, text []byte) error {
	var step scenarioStep
	if err := json.Unmarshal(text, &step); err != nil {
		return err
	}
	writes := step.writes()
	done, err := db.Append(ctx, writes...)
	if err == nil && done.Writes[0].Stream != writes[0].Stream {
		return fmt.Errorf("the append to %s has the result of %s", writes[0].Stream, done.Writes[0].Stream)
	}
	return err
}
