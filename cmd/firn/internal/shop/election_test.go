//go:build integration

package shop

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

const clientTimeout = 2 * time.Second

// elections moves the leadership after the first request with each marker. The client gets no answer
// to that request, and reaches no node until its timeout has passed.
type elections struct {
	t       *testing.T
	cluster *servertest.Cluster
	admin   *client.Client

	mu      sync.Mutex
	markers []string
	until   time.Time
}

var errElection = errors.New("the test has cut the connection")

func (e *elections) dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := servertest.Network(e.t).Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return electionConn{conn, e}, nil
}

func (e *elections) beginsWith(request []byte) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.markers) == 0 || !bytes.Contains(request, []byte(e.markers[0])) {
		return false
	}
	e.markers, e.until = e.markers[1:], time.Now().Add(2*clientTimeout)
	return true
}

func (e *elections) isRunning() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return time.Now().Before(e.until)
}

func (e *elections) moveLeader() {
	next := (e.cluster.AwaitLeader() + 1) % 3
	if err := e.admin.Transfer(e.t.Context(), fmt.Sprint("n", next+1)); err != nil {
		e.t.Error(err)
	}
}

type electionConn struct {
	net.Conn
	*elections
}

func (c electionConn) Write(p []byte) (int, error) {
	if c.beginsWith(p) {
		time.AfterFunc(clientTimeout/2, c.moveLeader)
	}
	return c.Conn.Write(p)
}

func (c electionConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.isRunning() {
		return 0, errElection
	}
	return n, err
}

func TestFillSurvivesChangesOfLeader(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		cluster := servertest.StartInMemory(t, 3, func(int, *server.Config) {})
		v, ctx := visitor{t, cluster.Dial()}, t.Context()
		e := &elections{t: t, cluster: cluster, admin: v.db,
			markers: []string{"CustomerRegistered", "view: daily_revenue", "ProductRestocked", parkReason, carrierError}}
		v.must(nil, Fill(ctx, servertest.Dial(t, cluster.Addresses, client.Options{Timeout: clientTimeout, Dial: e.dial}), time.Now()))
		if len(e.markers) > 0 {
			t.Errorf("no request contained %q", e.markers[0])
		}

		var got, want []string
		for _, e := range generate().events {
			want = append(want, e.stream+" "+e.draft.Type)
		}
		want = append(want, "product-teapot ProductRestocked")
		for e, err := range v.db.Read(ctx, firn.Query{All: true}) {
			v.must(nil, err)
			if e.Stream[0] != '$' {
				got = append(got, e.Stream+" "+e.Type)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the store has %d events, which differ from the shop's %d", len(got), len(want))
		}
		for _, name := range []string{group, shippingGroup} {
			if info, err := v.db.GroupInfo(ctx, name); err != nil || info.Parked != 1 {
				t.Errorf("the group %s has parked %d events, want 1 (%v)", name, info.Parked, err)
			}
		}
	})
}
