//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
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

// TestAccessAcrossAnUpgrade runs in virtual time. Nothing that an older node would
// misread is accepted while one is a member, and a state that was made up then is found.
func TestAccessAcrossAnUpgrade(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		u := &upgraded{t: t, net: peertest.NewSim(), disks: map[string]*vfs.MemFS{}, nodes: map[string]*server.Node{}}
		for id, knows := range map[string]uint64{"n1": command.Version3, "n2": command.Version3, "n3": command.Version3 - 1} {
			succeeds(u.start(id, "", knows))(t)
			defer u.stop(id)
		}
		u.awaitReady()
		dial := func(addresses, token string) *client.Client {
			return servertest.Dial(t, addresses, client.Options{Token: token, Dial: u.net.Host("client").Dial})
		}
		token := defineUser(t, dial("n1:7400", ""), "boss", firn.RoleAdmin)
		boss := dial("n1:7400,n2:7400", token)
		for _, source := range []string{`{"role":"read","deny":["read:pay-"]}`, `{"role":"read","suspended":true}`, `{"role":"read","until":"2099-01-01T00:00:00Z"}`} {
			_, err := boss.Define(ctx, firn.UserDefinition, "ann", []byte(source), firn.Any)
			wantKind(t, source, err, firn.ErrUnsupported)
		}
		_, err := boss.Define(ctx, firn.RoleDefinition, "team", []byte("{}"), firn.Any)
		wantKind(t, "a role", err, firn.ErrUnsupported)
		put(t, boss, "order-1")
		saveMadeUp(t, boss, "order-1", "own", firn.FoldVersion{1}, 0)
		saveMadeUp(t, boss, "order-1", "count", succeeds(snapshot.Parse([]byte(countFold)))(t).Version(nil), 0)
		define(t, boss, firn.FoldDefinition, "count", countFold)

		u.stop("n3")
		succeeds(u.start("n3", "", command.Version3))(t)
		testenv.Await(t, "the upgrade", func() bool { return succeeds(boss.Status(ctx, ""))(t).Version == command.Version3 })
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

		intern := userWith(t, boss, "intern", fmt.Sprintf(`{"role":"read","until":%q}`, time.Now().Add(3*time.Second).Format(time.RFC3339)))
		follow(t, dial("n2:7400", intern), firn.Query{All: true}).wantEnd(t, firn.ErrUnauthenticated)

		// A node that was away when it was removed learns it from the others.
		u.stop("n3")
		if err := boss.RemoveNode(ctx, "n3"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(15 * time.Second) // the leader has stopped sending it entries
		succeeds(u.start("n3", "", command.Version3))(t)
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
