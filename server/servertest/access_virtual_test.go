//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
	"github.com/firndb/firn/snapshot"
)

// Below cluster version 3, a client could save a state under the version of a fold of the cluster.
func TestAMadeUpStateOfTheFirstReleaseIsFound(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, network := t.Context(), peertest.NewSim()
		host, disk := network.Host("n1"), vfs.NewMem()
		start := func() (*server.Node, *client.Client) {
			n := succeeds(server.StartIn(server.Config{
				ID: "n1", Dir: "/data", Insecure: true, Listen: server.Addresses{Client: "n1:7400", Peer: "n1:7410"}, Bootstrap: []server.Member{{ID: "n1", Peer: "n1:7410"}},
				CacheBytes: 8 << 20, DiskFree: func() (uint64, error) { return 100 << 30, nil }, Logger: slog.New(slog.DiscardHandler),
				HoldVersion: command.VersionMin, // a fold that is not lenient would not use the snapshot
			}, server.Surroundings{FS: disk, Peers: host, Clients: host, LogFile: 256 << 10}))(t)
			return n, servertest.Dial(t, "n1:7400", client.Options{Dial: network.Host("client").Dial})
		}
		n, db := start()
		put(t, db, "order-1")
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		saved := func(fold string, version firn.FoldVersion) command.Item {
			return &command.Snapshot{Stream: []byte("order-1"), Fold: []byte(fold), Version: version, State: []byte(madeUp)}
		}
		servertest.AppendToLog(t, disk, "/data", saved("own", firn.FoldVersion{1}), saved("count", succeeds(snapshot.Parse([]byte(countFold), firn.BinaryNumbers))(t).Version(nil)))
		n, boss := start()
		defer n.Close()
		succeeds(boss.DefineWithOptions(ctx, firn.NewID(), firn.FoldDefinition, "count", []byte(countFold), firn.Any, firn.DefineOptions{Numbers: firn.BinaryNumbers}))(t)
		if faults := succeeds(boss.Verify(ctx, "", nil))(t).Faults; len(faults) != 1 || faults[0].Stream != "order-1" {
			t.Errorf("the faults are %v, want the made-up snapshot", faults)
		}
		succeeds(boss.RemoveSnapshots(ctx, wire.RemoveSnapshots{Stream: "order-1", Fold: "count"}))(t)
		if s := succeeds(boss.State(ctx, firn.StateQuery{Stream: "order-1"}))(t); string(s.State) != `{"n":1}` {
			t.Errorf("the state is %s", s.State)
		}
		if succeeds(boss.Load(ctx, firn.LoadQuery{Stream: "order-1", Fold: "own", Version: firn.FoldVersion{1}}))(t).Snapshot == nil {
			t.Error("the client's own snapshot is lost")
		}
	})
}

func TestAccessEndsInVirtualTime(t *testing.T) {
	withReleases(t, []uint64{0, 0, 0}, func(t *testing.T, u *upgraded) {
		ctx := t.Context()
		dial := func(addresses, token string) *client.Client {
			return servertest.Dial(t, addresses, client.Options{Token: token, Dial: u.net.Host("client").Dial})
		}
		token := defineUser(t, dial("n1:7400", ""), "boss", firn.RoleAdmin)
		boss := dial("n1:7400,n2:7400", token)
		intern := userWith(t, boss, "intern", fmt.Sprintf(`{"role":"read","until":%q}`, time.Now().Add(3*time.Second).Format(time.RFC3339)))
		follow(t, dial("n2:7400", intern), firn.Query{All: true}).wantEnd(t, firn.ErrUnauthenticated)

		// A node that was away when it was removed learns it from the others.
		u.stop("n3")
		if err := boss.RemoveNode(ctx, "n3"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(15 * time.Second) // the leader has stopped sending it entries
		succeeds(u.start("n3", "", 0))(t)
		awaitRemoved(t, "n3:7400", client.Options{Token: token, Dial: u.net.Host("client").Dial})
	})
}

// awaitRemoved returns once a node tells callers that it was removed.
func awaitRemoved(t *testing.T, address string, o client.Options) {
	t.Helper()
	o.Timeout = time.Second
	testenv.Await(t, "the removed node refuses callers", func() bool {
		db, err := client.Dial(t.Context(), address, o)
		if err == nil {
			db.Close()
		}
		return errors.Is(err, firn.ErrUnavailable) && strings.Contains(err.Error(), "was removed from the cluster")
	})
}
