//go:build integration

package kurrent_test

import (
	"crypto/tls"
	"encoding/base64"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/userspb"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// as returns the session with further headers.
func (s session) as(user, token string, headers ...string) *session {
	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+token))
	s.ctx = metadata.NewOutgoingContext(s.ctx, metadata.Pairs(append(headers, "authorization", basic)...))
	return &s
}

// TestSecureCluster has a leader and a read replica, whose roles cannot change on a slow machine.
func TestSecureCluster(t *testing.T) {
	t.Parallel()
	authority := servertest.NewAuthority(t)
	var configs []server.Config
	var nodes []*server.Node
	for _, id := range []string{"n1", "n2"} {
		authority.Node(id)
		at := server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t), KurrentDB: servertest.FreeAddress(t)}
		c := server.Config{ID: id, Dir: t.TempDir(), Listen: at, TLS: authority.Dir, DiskReserve: 16 << 20, Logger: slog.New(slog.DiscardHandler)}
		if id == "n1" {
			c.Bootstrap = []server.Member{{ID: id, Peer: at.Peer}}
		} else {
			c.Join, c.Replica, c.Heartbeat = configs[0].Listen.Client, true, time.Minute // it never doubts its leader
		}
		node := must(server.Start(c))
		t.Cleanup(func() { node.Close() })
		configs, nodes = append(configs, c), append(nodes, node)
	}
	certified := authority.User("root")
	anonymous := &tls.Config{RootCAs: certified.RootCAs}
	s := connect(t, configs[1].Listen.KurrentDB, credentials.NewTLS(anonymous))
	for states := ""; states != "LeaderReadOnlyReplica" || nodes[1].Ready(s.ctx) != nil; time.Sleep(20 * time.Millisecond) {
		cluster, _ := pb.NewGossipClient(s.conn).Read(s.ctx, yes)
		if s.ctx.Err() != nil {
			t.Fatal("the members are ", states)
		}
		states = ""
		for _, m := range cluster.GetMembers() {
			states += m.State.String()
		}
	}
	db := servertest.Dial(t, configs[0].Listen.Client, client.Options{TLS: certified})
	define := func(name string, u firn.UserChange) *session {
		u.Token = new(firn.TokenHash(name + "'s"))
		must(db.Define(s.ctx, firn.UserDefinition, name, u.Source(), firn.None))
		must(0, nodes[1].Ready(s.ctx))
		return s.as(name, name+"'s")
	}
	root := define("root", firn.UserChange{Role: firn.RoleAdmin})
	ada := define("ada", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"ada-"}})

	checkForwarding(ada, configs[0].Listen.KurrentDB)
	checkRights(root, ada)
	checkHTTP(s, "https://"+configs[0].Listen.KurrentDB, anonymous)
	checkTLS12(s, configs[0].Listen, anonymous)
	checkListOnFollower(root, connect(t, configs[0].Listen.KurrentDB, credentials.NewTLS(certified)))
	checkAdministration(root, ada)
	s.equal(s.read(whole("ada-1")), codes.Unauthenticated)
	s.equal(connect(t, configs[1].Listen.KurrentDB, credentials.NewTLS(certified)).read(whole("ada-1")), "A")

	following := root.subscribe(whole("ada-1"))
	s.equal(next(following, 2), "A live")
	nodes[1].Close()
	s.equal(next(following, 1), codes.Unavailable)
}

func checkForwarding(s *session, leader string) {
	s.equal(s.append("ada-1", noStream, event("A", "")), "at 0")
	s.equal(s.read(whole("ada-1")), "A")
	var trailer metadata.MD
	request := &pb.DeleteReq{Options: expecting("ada-1", 5)}
	s.streams.Delete(s.ctx, request, grpc.Trailer(&trailer))
	s.equal(trailer["exception"], "[wrong-expected-version]")
	s.streams.Delete(s.as("ada", "ada's", "requires-leader", "True").ctx, request, grpc.Trailer(&trailer))
	s.equal(slices.Concat(trailer["leader-endpoint-host"], trailer["leader-endpoint-port"]), strings.Split(leader, ":"))
}

func checkRights(root, s *session) {
	root.write("secret-1", "S")
	root.setMetadata("secret-1", anyState, `{"$acl":{"$r":"$all"}}`)
	for _, stream := range []string{"secret-1", "$$secret-1", "$ce-secret", "$users"} {
		s.equal(s.read(whole(stream)), codes.PermissionDenied)
	}
	s.equal(s.append("secret-1", anyState, event("X", "")), codes.PermissionDenied)
	s.equal(s.setMetadata("secret-1", anyState, `{}`), codes.PermissionDenied)
	s.equal(s.read(whole("$et-S")), "missing")
	s.append("ada-links", anyState, event("$>", "0@secret-1"))
	s.equal(s.read(resolved(all(0, nil))), "A >")
	s.equal(s.as("root", "ada's").read(whole("ada-1")), codes.Unauthenticated)
}

func checkHTTP(s *session, base string, config *tls.Config) {
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: config.Clone(), ForceAttemptHTTP2: true}}
	defer web.CloseIdleConnections()
	call := func(method, path, user string) int {
		r := must(http.NewRequestWithContext(s.ctx, method, base+path, nil))
		r.SetBasicAuth(user, user+"'s")
		answer := must(web.Do(r))
		answer.Body.Close()
		return answer.StatusCode
	}
	for user, want := range map[string]int{"nobody": 401, "ada": 403, "root": 200} {
		s.equal(call("POST", "/admin/shutdown", user), want)
	}
	s.equal(call("GET", "/health/live", ""), 204)
}

func checkTLS12(s *session, node server.Addresses, config *tls.Config) {
	config = config.Clone()
	config.MaxVersion = tls.VersionTLS12
	_, err := pb.NewGossipClient(connect(s.T, node.KurrentDB, credentials.NewTLS(config)).conn).Read(s.ctx, yes)
	s.equal(err, nil)
	_, err = tls.Dial("tcp", node.Client, config)
	s.equal(err, "remote error: tls: protocol version not supported")
}

func checkListOnFollower(s, leader *session) {
	leader.create("ada-1", &persistentpb.Settings{})
	var trailer metadata.MD
	_, err := persistentpb.NewPersistentSubscriptionsClient(s.conn).List(s.ctx, &persistentpb.ListReq{}, grpc.Trailer(&trailer))
	s.fails(err, codes.Unavailable, "Server Is Not Ready")
	s.equal(trailer["exception"], "[not-leader]")
}

func checkAdministration(s, ada *session) {
	operations := pb.NewOperationsClient(s.conn)
	_, err := operations.StartScavenge(ada.ctx, yes)
	s.fails(err, codes.PermissionDenied, "scavenge")
	id := must(operations.StartScavenge(s.ctx, yes)).ScavengeId
	must(operations.StopScavenge(s.ctx, &pb.StopScavengeReq{Options: &pb.StopScavengeReq_Options{ScavengeId: id}}))
	s.equal(s.read(whole(firn.ScavengesStream)), firn.TypeScavenged)
	s.equal(must(must(pb.NewMonitoringClient(s.conn).Stats(s.ctx, &pb.StatsReq{})).Recv()).Stats["firn-streams"], 3)

	users, request := userspb.NewUsersClient(s.conn), &userspb.UserReq{Options: &userspb.UserReq_Options{LoginName: "ada"}}
	must(users.Disable(s.ctx, request))
	s.equal(must(must(users.Details(s.ctx, request)).Recv()).UserDetails.Disabled, true)
	s.equal(ada.read(whole("ada-1")), codes.Unauthenticated)
	must(users.Enable(s.ctx, request))
	s.equal(s.read(whole("$users")), "root ada")
	s.equal(ada.read(whole("ada-1")), "A")
	must(users.Delete(s.ctx, request))
	_, err = users.Delete(s.ctx, request)
	s.fails(err, codes.NotFound, "ada")
}
