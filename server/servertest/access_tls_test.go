//go:build integration

package servertest_test

import (
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/certificate"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// TestWithdrawal has a voter and a read replica with TLS. The replica keeps an audit.
func TestWithdrawal(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, a, _ := secured(t, 1)
	asBoss := client.Options{TLS: a.User("boss")}
	boss := servertest.Dial(t, c.Addresses, asBoss)
	token := defineUser(t, boss, "boss", firn.RoleAdmin)
	userWith(t, boss, "ann", `{"allow":["read:$audit"]}`)
	a.Node("r1")
	at := server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t)}
	join := func(token string) *server.Node {
		testenv.AwaitClosed(t, at.Client, at.Peer)
		n := succeeds(server.Start(server.Config{
			ID: "r1", Dir: t.TempDir(), Listen: at, Join: c.Address(0), JoinToken: token, Replica: true, TLS: a.Dir, Audit: true,
			CacheBytes: 8 << 20, Logger: slog.New(slog.DiscardHandler),
		}))(t)
		t.Cleanup(func() { n.Close() })
		testenv.Await(t, "r1 joins or gives up", func() bool { return n.Err() != nil || n.Ready(ctx) == nil })
		return n
	}
	replica := join("")

	asAnn := client.Options{TLS: a.User("ann")}
	ann := servertest.Dial(t, at.Client, asAnn)
	audit := follow(t, ann, firn.Query{Stream: firn.AuditStream})
	local := firn.Query{Stream: "pay-1", Consistency: firn.Consistency{Local: true}}
	eventStreams(ann.Read(ctx, local))
	eventStreams(servertest.Dial(t, at.Client, asBoss).Read(ctx, local))
	awaitAudit(t, audit, "SignedIn ann certificate", "Refused ann the user ann may not read", "Read boss stream pay-1")
	_, err := boss.Append(ctx, firn.To(firn.AuditStream, firn.Any, draft()))
	wantKind(t, "an append to the audit", err, firn.ErrInvalid)

	connected := succeeds(boss.Connections(ctx, at.Client))(t)
	i := slices.IndexFunc(connected, func(c wire.Connection) bool { return c.User == "ann" && c.Door == "client" })
	if i < 0 {
		t.Fatalf("ann is not among %+v", connected)
	}
	authority := succeeds(certificate.OpenAuthority(a.Dir))(t)
	if err := authority.Revoke(a.Dir, succeeds(authority.Serial(connected[i].Serial))(t), time.Now()); err != nil {
		t.Fatal(err)
	}
	audit.wantEnd(t, firn.ErrUnauthenticated)
	if err := knock(t, at.Client, client.Options{TLS: a.User("ann")}); err != nil {
		t.Errorf("another certificate of the same user: %v", err)
	}

	a.Issue(certificate.Subject{Kind: certificate.User, Name: "ann"}, time.Now().Add(-time.Minute)) // asAnn reads its files again
	removeUser(t, boss, "ann")
	defineUser(t, boss, "ann", firn.RoleRead)
	wantKind(t, "the certificate of an earlier ann", knock(t, c.Addresses, asAnn), firn.ErrUnauthenticated)
	if err := knock(t, c.Addresses, client.Options{TLS: a.User("ann")}); err != nil {
		t.Errorf("the certificate of the new ann: %v", err)
	}

	if err := boss.RemoveNode(ctx, "r1"); err != nil {
		t.Fatal(err)
	}
	awaitRemoved(t, at.Client, asBoss)
	replica.Close()
	replica = join("")
	wantKind(t, "a removed node that adds itself", replica.Err(), firn.ErrForbidden)
	replica.Close()
	if err := join(token).Err(); err != nil {
		t.Errorf("a removed node with an admin's token: %v", err)
	}
}

// awaitAudit follows the audit until it has had events that begin with each type, user
// and detail.
func awaitAudit(t *testing.T, f *following, want ...string) {
	t.Helper()
	for len(want) > 0 {
		e := f.event(t)
		var entry struct{ User, Address, Door, Detail, Node string }
		if err := json.Unmarshal(e.Data, &entry); err != nil || !strings.HasPrefix(entry.Address, "127.0.0.1:") || entry.Node != "r1" {
			t.Fatalf("%s: %v", e.Data, err)
		}
		want = slices.DeleteFunc(want, func(w string) bool { return strings.HasPrefix(e.Type+" "+entry.User+" "+entry.Detail, w) })
	}
}
