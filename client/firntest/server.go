// Package firntest runs a temporary Firn for a test. It starts the firn command, from FIRN_BIN or the
// PATH, so a test that imports it does not compile the server.
//
//	server := firntest.Start(t, firntest.Options{Definitions: "definitions", TestClock: true})
//	… // append through server.DB, and start the workers
//	server.Advance(14*24*time.Hour, "payouts")
//
// A method that fails ends the test, so call it from the test's goroutine.
package firntest

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// Options configure a server. The zero value gives one node without definitions.
type Options struct {
	Binary      string   // default: FIRN_BIN, or firn in the PATH
	Definitions string   // a directory for firn apply
	TestClock   bool     // enables Advance, Jump and Now
	Nodes       int      // default 1
	Args        []string // more flags for firn up
}

// Server is a running firn up --temp.
type Server struct {
	// DB talks to no other cluster. The methods use it, so a test that creates users replaces it with
	// a client that has a token.
	DB *client.Client

	Addr string   // for client.Dial and --addr
	URLs []string // of the nodes' HTTP ports

	IdleTimeout time.Duration // of WaitUntilIdle; initially 20 seconds

	t       testing.TB
	process *process
	own     *client.Client
}

// Start starts a store without events on loopback. It is stopped and removed when the test ends.
func Start(t testing.TB, o Options) *Server {
	t.Helper()
	p, err := startProcess(&o)
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{IdleTimeout: 20 * time.Second, t: t, process: p}
	t.Cleanup(s.Stop)
	var addresses []string
	for _, n := range p.nodes {
		addresses, s.URLs = append(addresses, n.Address), append(s.URLs, "http://"+n.HTTP)
	}
	s.Addr = strings.Join(addresses, ",")
	cluster, err := clusterID(t.Context(), s.Addr)
	s.check(err)
	s.own, err = client.Dial(t.Context(), s.Addr, client.Options{ClusterID: cluster})
	s.check(err)
	s.DB = s.own
	if o.Definitions != "" {
		apply := o.command("apply", "--addr="+s.Addr, "--cluster-id="+cluster.String(), "--yes", "--", o.Definitions)
		if out, err := apply.CombinedOutput(); err != nil {
			t.Fatalf("firn apply failed: %v\n%s", err, out)
		}
	}
	return s
}

func clusterID(ctx context.Context, addr string) (firn.ID, error) {
	db, err := client.Dial(ctx, addr, client.Options{})
	if err != nil {
		return firn.ID{}, err
	}
	defer db.Close()
	status, err := db.Status(ctx, "")
	return status.Cluster, err
}

// Stop stops the server before the test ends.
func (s *Server) Stop() {
	if s.own != nil {
		_ = s.own.Close() // its server is about to end
		s.own = nil
	}
	s.process.stop()
}

// Now returns the time of the test clock.
func (s *Server) Now() time.Time {
	s.t.Helper()
	status, err := s.DB.Clock(s.t.Context())
	s.check(err)
	return status.Now
}

// Advance moves the test clock forward, fires each schedule on the way at its due time, and returns
// the new time. The named groups keep up with the clock; see [firn.Advance].
func (s *Server) Advance(by time.Duration, groups ...string) time.Time {
	s.t.Helper()
	return s.advance(firn.Advance{By: by, Groups: groups})
}

// Jump is like Advance, but moves in one step, as if the store had been down.
func (s *Server) Jump(by time.Duration, groups ...string) time.Time {
	s.t.Helper()
	return s.advance(firn.Advance{By: by, Groups: groups, Jump: true})
}

func (s *Server) advance(a firn.Advance) time.Time {
	s.t.Helper()
	status, err := s.DB.AdvanceClock(s.t.Context(), a)
	s.check(err)
	return status.Now
}

// WaitUntilIdle is [client.Client.WaitUntilIdle].
func (s *Server) WaitUntilIdle(groups ...string) firn.Idle {
	s.t.Helper()
	left, err := s.DB.WaitUntilIdle(s.t.Context(), s.IdleTimeout, groups...)
	s.check(err)
	return left
}

func (s *Server) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}
