//go:build integration

package servertest_test

import (
	"context"
	"encoding/json"
	"net/http"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

// The cluster of TestCrossings, and the steps that an operator takes.

const crossingNodeCount = 3

// providerCrossingUser calls with the token of an identity provider.
const providerCrossingUser = "bank"

type crossingNodes struct {
	*servertest.Cluster
	tokens  map[string]string // by user
	issuers string            // a file
	kurrent [crossingNodeCount]string
	dirs    [crossingNodeCount]string // after a restore

	background sync.WaitGroup // calls of admin that outlast their step

	admin *client.Client
	tcp   map[crossingRoute]*client.Client
	http  *http.Client
	grpc  [crossingNodeCount]*grpc.ClientConn // nil: not connected
}

func startCrossingNodes(t *testing.T) *crossingNodes {
	n := &crossingNodes{tokens: map[string]string{}, tcp: map[crossingRoute]*client.Client{}, http: &http.Client{Transport: &http.Transport{}}}
	for _, user := range crossingUsers {
		n.tokens[user] = firn.NewToken()
	}
	provider := issuerstest.Start(t)
	n.issuers = issuerstest.File(t, provider.Entry("[{user: "+providerCrossingUser+"}]"))
	n.tokens[providerCrossingUser] = provider.Token(24*time.Hour, nil)
	for i := range n.kurrent {
		n.kurrent[i] = servertest.FreeAddress(t)
	}
	smallLayers := server.Surroundings{Store: engine.Settings{LayerEvents: 100}} // so that the leader searches for conditions
	n.Cluster = servertest.StartIn(t, crossingNodeCount, smallLayers, n.configure)
	first := firn.UserChange{Role: firn.RoleAdmin, Token: new(firn.TokenHash(n.tokens["admin"]))}
	operator := as(t, n.Addresses, operatorToken)
	define(t, operator, firn.UserDefinition, "admin", string(first.Source()))
	operator.Close()
	n.admin = as(t, n.Addresses, n.tokens["admin"])
	return n
}

// stop must come before the test's own cleanup, which removes the directories of a restore first.
func (n *crossingNodes) stop() {
	n.hangUp()
	for i := range crossingNodeCount {
		n.Stop(i)
	}
}

func (n *crossingNodes) configure(i int, c *server.Config) {
	c.Listen.KurrentDB, c.Scavenge.Off = n.kurrent[i], true
	c.Issuers, c.AdminToken = n.issuers, operatorToken
	if n.dirs[i] == "" {
		return
	}
	// A restored store begins a cluster of one node, which the others join.
	c.Dir, c.Bootstrap = n.dirs[i], c.Bootstrap[:1]
	if i > 0 {
		c.Bootstrap, c.Join, c.JoinToken = nil, n.Address(0), n.tokens["admin"]
	}
}

// open returns the door of a route.
func (n *crossingNodes) open(ctx context.Context, r crossingRoute) (_ crossingDoor, err error) {
	token := n.tokens[r.user]
	switch r.door {
	case byHTTP:
		return httpDoor{n.http, "http://" + n.HTTP(r.node), token}, nil
	case byKurrent:
		if n.grpc[r.node] == nil {
			n.grpc[r.node], err = grpc.NewClient("passthrough:///"+n.kurrent[r.node], grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
		}
		return kurrentDoor{n.grpc[r.node], token}, err
	}
	if n.tcp[r] == nil {
		db, err := client.Dial(ctx, n.Address(r.node), client.Options{Token: token, Timeout: time.Minute})
		if err != nil {
			return nil, err
		}
		n.tcp[r] = db
	}
	return tcpDoor{n.tcp[r]}, nil
}

func (n *crossingNodes) hangUp() {
	for r, db := range n.tcp {
		db.Close()
		delete(n.tcp, r)
	}
	for i := range n.grpc {
		n.hangUpGRPC(i)
	}
	n.http.CloseIdleConnections()
	n.admin.Close()
	n.background.Wait()
}

func (n *crossingNodes) hangUpGRPC(i int) {
	if n.grpc[i] != nil {
		n.grpc[i].Close()
		n.grpc[i] = nil
	}
}

func (x *crossing) head() firn.Position {
	head, _, err := x.nodes.admin.Head(x.ctx, firn.Consistency{})
	x.expect(err)
	return head
}

// scavenge scavenges or purges. It waits only until that is in the log. The nodes remove
// the events during the following steps, whose results must not depend on how far they are.
func (x *crossing) scavenge() {
	purges, admin := x.oneIn(2), x.nodes.admin
	x.say("a scavenge; with a purge: %t", purges)
	id, ended := firn.NewID(), make(chan error, 1)
	x.nodes.background.Go(func() {
		var err error
		if purges {
			_, err = admin.Purge(x.t.Context(), id, nil)
		} else {
			_, err = admin.Scavenge(x.t.Context(), id, nil)
		}
		ended <- err
	})
	var record struct {
		Kept struct{ Streams map[string]int }
	}
	x.await("the scavenge was in the log", func() bool {
		hasEnded := len(ended) > 0
		for e, err := range admin.Read(x.ctx, firn.Query{Stream: firn.ScavengesStream}) {
			if err == nil && e.ID == id {
				return x.expect(json.Unmarshal(e.Data, &record))
			}
			hasEnded = hasEnded && !isPassing(err)
		}
		if hasEnded {
			x.fail("the scavenge is not in the log: %v", <-ended)
		}
		return false
	})
	x.checkKept(record.Kept.Streams)
	x.model.scavenge(record.Kept.Streams)
}

func (x *crossing) transferLeadership() {
	x.say("another node takes the lead")
	x.repeat(func() error { return x.nodes.admin.Transfer(x.ctx, "") })
}

func (x *crossing) restartNode() {
	i := x.random.IntN(crossingNodeCount)
	x.say("n%d restarts", i+1)
	x.nodes.hangUpGRPC(i) // or it would pause for a second before it connects again
	x.nodes.Stop(i)
	x.nodes.Run(i)
	x.nodes.AwaitReady()
}

type crossingBackup struct {
	dir      string
	manifest *backup.Manifest
	model    *storeModel
}

// backUpOrRestore takes a backup or, if there is one, replaces the cluster with it.
func (x *crossing) backUpOrRestore() {
	if x.backup != nil {
		x.restore()
		return
	}
	i, dir := x.random.IntN(crossingNodeCount), filepath.Join(x.t.TempDir(), "backups")
	x.say("a backup of n%d", i+1)
	x.backup = &crossingBackup{dir, takeBackup(x.t, x.nodes.admin, x.nodes.Address(i), dir), x.model.clone()}
}

func (x *crossing) restore() {
	x.say("the backup is restored")
	x.closeSubscribers()
	for i, s := range x.subscribers {
		switch {
		case s == nil:
		case s.route.door != byKurrent:
			s.restored = true
		case s.next > len(x.backup.model.events) && s.selection.stream != "":
			x.subscribers[i] = nil // a revision is accepted again once the stream has grown past it
		case s.next > len(x.backup.model.events):
			s.restored = true
		}
	}
	n := x.nodes
	n.stop()
	for i := range n.dirs {
		n.dirs[i] = x.t.TempDir()
	}
	n.dirs[0], _ = restoreBackup(x.t, x.backup.dir, x.backup.manifest)
	for i := range n.dirs {
		n.Run(i)
		n.AwaitReady()
	}
	n.admin = as(x.t, n.Addresses, n.tokens["admin"])
	x.model, x.backup = x.backup.model, nil
	x.expect(n.admin.ResumeSchedules(x.ctx))
}
