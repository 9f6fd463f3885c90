//go:build integration

package servertest_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// impatient is a client that soon says what it does not know, so that its
// caller has to deal with it.
var impatient = client.Options{Timeout: 400 * time.Millisecond, KeepAlive: 200 * time.Millisecond}

// someAppends is how many appends a test waits for between two faults.
var someAppends = testenv.Rounds(25, 100)

// loaded starts eight clients on a cluster of processes: four on one patient
// client, four on one that gives up soon.
func loaded(t *testing.T, p *servertest.Processes) *servertest.Load {
	return servertest.StartLoad(t, 8, p.DialWith(impatient), firn.Store(p.Dial()))
}

// TestNodesAreKilled kills the leader, then nodes at random, while clients
// append, and starts each again.
func TestNodesAreKilled(t *testing.T) {
	t.Parallel()
	p := servertest.Spawn(t, 3)
	db := p.Dial()
	load := loaded(t, p)
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for round := range testenv.Rounds(2, 40) {
		load.Await(someAppends)
		victim := random.IntN(3)
		if round%2 == 0 {
			victim = p.Leader(t.Context(), db)
		}
		p.Kill(victim)
		load.Await(someAppends)
		p.Run(victim)
	}
	load.Await(someAppends)
	load.Stop()
	load.Check(servertest.Agree(t, db, p.Nodes()...))
}

// TestPowerCut kills all nodes at once while clients append.
func TestPowerCut(t *testing.T) {
	t.Parallel()
	p := servertest.Spawn(t, 3)
	db := p.Dial()
	load := loaded(t, p)
	for range testenv.Rounds(1, 20) {
		load.Await(someAppends)
		p.KillAll()
		for i := range 3 {
			p.Run(i)
		}
	}
	load.Await(someAppends)
	load.Stop()
	load.Check(servertest.Agree(t, db, p.Nodes()...))
}
