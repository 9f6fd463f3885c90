//go:build integration

package tcp_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
	"github.com/firndb/firn/server/wire"
)

// changingCluster is doors over one store, whose members change. Each takes appends.
type changingCluster struct {
	t       *testing.T
	network *peertest.Sim
	store   firn.Store
	members atomic.Pointer[[]string]
}

func withChangingCluster(t *testing.T, test func(*testing.T, *changingCluster)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, &changingCluster{t: t, network: peertest.NewSim(), store: firn.Memory()})
	})
}

func (c *changingCluster) setMembers(hosts ...string) { c.members.Store(&hosts) }

func (c *changingCluster) start(host string, adjust ...func(*tcptest.Backend)) {
	b := tcptest.New(c.store)
	b.Is.Node = host
	b.OnStatus = func() wire.ClusterStatus {
		status := wire.ClusterStatus{Leader: host, Cluster: b.Is.Cluster, History: b.Is.History}
		for _, id := range *c.members.Load() {
			status.Nodes = append(status.Nodes, wire.NodeStatus{ID: id, Address: id + ":7400"})
		}
		return status
	}
	for _, f := range adjust {
		f(b)
	}
	l, err := c.network.Host(host).Listen(host + ":7400")
	if err != nil {
		c.t.Fatal(err)
	}
	tcptest.ServeOn(c.t, l, b, tcp.Options{})
}

func (c *changingCluster) dial(address string) *client.Client {
	return dial(c.t, address, client.Options{Dial: c.network.Host("client").Dial})
}

// appendWithin appends an event through a client.
func (c *changingCluster) appendWithin(db *client.Client, limit time.Duration) {
	c.t.Helper()
	began := time.Now()
	_, err := db.Append(c.t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T"}))
	if took := time.Since(began); err != nil || took > limit {
		c.t.Fatalf("append: %v after %v", err, took)
	}
}

func TestClientsOutlastAllNodes(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a")
		c.start("a")
		idle, subscriber := c.dial("a:7400"), c.dial("a:7400")
		got := make(chan error, 1)
		go func() {
			for m, err := range subscriber.Subscribe(t.Context(), firn.Query{All: true}) {
				if m.Mark == nil {
					got <- err
					return
				}
			}
		}()
		old := "a"
		for _, next := range []string{"b", "c", "d"} {
			c.start(next)
			c.setMembers(old, next)
			time.Sleep(3 * time.Second)
			c.setMembers(next)
			c.network.Crash(old)
			c.network.Part(old, "client")
			old = next
		}
		time.Sleep(5 * time.Second)
		c.appendWithin(idle, 0)
		if err := <-got; err != nil {
			t.Error(err)
		}
	})
}

func TestUnreachableMembersCostNothing(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a", "b", "c")
		c.network.Part("client", "a", "b", "c")
		c.start("proxy")
		db := c.dial("proxy:7400")
		time.Sleep(3 * time.Second)
		c.appendWithin(db, 0)

		c.network.Crash("proxy")
		time.AfterFunc(time.Second, func() { c.start("proxy") })
		c.appendWithin(db, 1500*time.Millisecond)
	})
}

func TestAnotherClusterIsNotUsed(t *testing.T) {
	for name, differ := range map[string]func(*tcptest.Backend){
		"cluster": func(b *tcptest.Backend) { b.Is.Cluster[0]++ },
		"history": func(b *tcptest.Backend) { b.Is.History[0]++ },
	} {
		t.Run(name, func(t *testing.T) {
			withChangingCluster(t, func(t *testing.T, c *changingCluster) {
				c.setMembers("a", "stranger")
				c.start("a", func(b *tcptest.Backend) { b.Is.Leader = "stranger:7400" })
				other := firn.Memory()
				c.start("stranger", differ, func(b *tcptest.Backend) { b.Store = other })
				db := c.dial("a:7400")
				c.appendWithin(db, time.Second) // it is named as the leader
				time.Sleep(3 * time.Second)

				c.network.Crash("a") // it is the only other member
				if _, err := db.Append(t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T"})); err == nil {
					t.Error("an append has succeeded without a node")
				}
				for e, err := range other.Read(t.Context(), firn.Query{All: true}) {
					t.Errorf("the other cluster has %v, %v", e, err)
				}
			})
		})
	}
}

func TestSlowNodeIsNotSilent(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a")
		c.start("a")
		db := c.dial("a:7400")
		large := []byte(`"` + strings.Repeat("x", 400_000) + `"`)
		if _, err := db.Append(t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T", Data: large})); err != nil {
			t.Fatal(err)
		}
		c.network.Throttle("a", "client", 50_000) // eight seconds for one frame
		for e, err := range db.Read(t.Context(), firn.Query{Stream: "s"}) {
			if err != nil || len(e.Data) != len(large) {
				t.Errorf("%d bytes, %v", len(e.Data), err)
			}
		}
	})
}
