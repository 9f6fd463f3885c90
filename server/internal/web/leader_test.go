//go:build integration

package web_test

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/servertest"
)

// cluster is three nodes with their own HTTP ports, for tests in virtual time.
type cluster struct {
	t       *testing.T
	network *peertest.Sim
	nodes   map[string]*server.Node
}

var memberIDs = []string{"n1", "n2", "n3"}

func startCluster(t *testing.T, set func(*server.Config)) *cluster {
	c := &cluster{t, peertest.NewSim(), map[string]*server.Node{}}
	t.Cleanup(func() { time.Sleep(time.Minute) }) // for the timers of closed connections
	for _, id := range memberIDs {
		c.nodes[id] = startMember(t, c.network, id, memberIDs, func(config *server.Config, _ *server.Surroundings) {
			if config.Listen.HTTP = id + ":3"; set != nil {
				set(config)
			}
		})
	}
	time.Sleep(5 * time.Second)
	return c
}

func (c *cluster) roles() (leader, follower, other string) {
	leader = cmp.Or(guardOf(c.nodes["n1"]).OtherLeader(), "n1")
	i := slices.Index(memberIDs, leader)
	return leader, memberIDs[(i+1)%3], memberIDs[(i+2)%3]
}

// client returns a door that sends its requests to a node's port, and gives up after a while.
func (c *cluster) client(id string, config *tls.Config, patience time.Duration) *door {
	to := &url.URL{Scheme: "http", Host: "localhost"}
	if config != nil {
		to.Scheme = "https"
	}
	host := c.network.Host("client")
	return &door{t: c.t, handler: &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(to) }, ErrorLog: log.New(io.Discard, "", 0),
		Transport: &http.Transport{
			TLSClientConfig: config, DisableKeepAlives: true, ResponseHeaderTimeout: patience,
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return host.Dial(ctx, id+":3") },
		},
	}}
}

func eventFor(stream string) string {
	return `{"events":[{"stream":"` + stream + `","type":"T","data":1}]}`
}

func (d *door) inBackground(request, body string) <-chan answer {
	answered := make(chan answer, 1)
	go func() { answered <- d.send(request, body) }()
	return answered
}

// take returns the token of the next delivery of the group g, which must hold the words.
func (d *door) take(t *testing.T, words ...string) string {
	t.Helper()
	a := d.send("POST /v1/groups/g/take", "").wants(t, 200, words...)
	token := tokens.FindStringSubmatch(a.body)
	if token == nil {
		t.Fatalf("no delivery: %s", a.body)
	}
	return token[1]
}

func (d *door) ack(token string) answer {
	return d.send("POST /v1/groups/g/answer", `{"answers":[{"outcome":"ack","token":`+token+`}]}`)
}

func TestWorkersOnAnyNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		leader, follower, other := c.roles()
		a, b := c.client(follower, nil, 0), c.client(other, nil, 0)
		a.send("POST /v1/groups", `{"name":"g","category":"a","lease":"3s"}`).wants(t, 200)

		// A poll whose client has gone takes nothing.
		c.client(follower, nil, time.Second).send("POST /v1/groups/g/take", "").wants(t, http.StatusBadGateway)
		time.Sleep(100 * time.Millisecond)
		a.get("/v1/groups/g").wants(t, 200, `"consumers":0`)
		a.send("POST /v1/append", eventFor("a-1")).wants(t, 200)
		first := a.take(t, `"attempt":1`)

		// The connection is closed. The hold lasts while it is extended, and ends with its lease.
		for range 3 {
			b.send("POST /v1/groups/g/take?wait=2s", "").wants(t, 200, `"deliveries":[]`)
			b.send("POST /v1/groups/g/extend", `{"tokens":[`+first+`]}`).wants(t, 200)
		}
		second := a.take(t, `"attempt":2`)
		b.ack(first).wants(t, 409, `"kind":"stale"`)
		b.ack(second).wants(t, 200)

		// What a Go consumer holds is its own.
		a.send("POST /v1/append", eventFor("a-2")).wants(t, 200)
		a.send("POST /v1/append", eventFor("a-3")).wants(t, 200)
		consumer, err := c.nodes[leader].Store().Consume(t.Context(), "g", 1)
		if err != nil {
			t.Fatal(err)
		}
		defer consumer.Close()
		var held string
		for d, err := range consumer.Deliveries(t.Context()) {
			held = a.take(t, `"stream":"a-3"`)
			a.ack(fmt.Sprintf(`"%d-%d"`, d.Token.Epoch, d.Token.Number)).wants(t, 409)
			if err := cmp.Or(err, consumer.Settle(t.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Ack})); err != nil {
				t.Fatal(err)
			}
			break
		}

		// After a change of leaders a token is stale, and a poll that was waiting gets its event.
		waiting := a.inBackground("POST /v1/groups/g/take?timeout=50ms", "")
		time.Sleep(100 * time.Millisecond)
		c.nodes[leader].Close()
		b.ack(held).wants(t, 409, `"kind":"stale"`)
		(<-waiting).wants(t, 200, `"stream":"a-3"`)
	})
}

// TestALostAnswerOfTheLeader is asked for again, and the events are stored once.
func TestALostAnswerOfTheLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		leader, follower, other := c.roles()
		a := c.client(follower, nil, 0)
		a.send("POST /v1/append", eventFor("a-1")).wants(t, 200)
		c.network.Cut(leader, follower)
		patient, hasty := a.inBackground("POST /v1/append", eventFor("a-2")), a.inBackground("POST /v1/append?timeout=100ms", eventFor("a-3"))
		unknown := <-hasty
		stored := decoded[jsonapi.EventPage](t, c.client(other, nil, 0).get("/v1/events?stream=a-3"))
		unknown.wants(t, 504, `"ids":["`+stored.Events[0].ID.String())
		c.network.Part(leader, other)
		c.network.Part(leader, follower)
		(<-patient).wants(t, 200, `"last_revision":0`, `"repeated":true`)
		a.get("/v1/head").wants(t, 200, `"position":3`)
		c.client(leader, nil, 0).send("POST /v1/append?timeout=1s", eventFor("a-4")).wants(t, 503, `"retry":"safe"`)
		c.network.Heal()
	})
}

// TestCallersArePassedOn to a leader that has no HTTP port itself.
func TestCallersArePassedOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		authority, operator := servertest.NewAuthority(t), firn.NewToken()
		c := startCluster(t, func(config *server.Config) {
			authority.Node(config.ID)
			config.TLS, config.Insecure = authority.Dir, false
			if config.AdminToken = operator; config.ID != "n1" {
				config.Listen.HTTP = ""
			}
		})
		leader, _, _ := c.roles()
		store := c.nodes[leader].Store()
		boss := addUser(t, store, "boss", firn.UserChange{Role: firn.RoleAdmin})
		addUser(t, store, "ann", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"a-"}})
		if leader == "n1" {
			ctx := security.WithCaller(t.Context(), security.NewCaller(security.Presented{Token: operator}))
			if err := guardOf(c.nodes[leader]).Transfer(ctx, "n2"); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Second)
		certified := authority.User("ann")
		ann, nobody := c.client("n1", certified, 0), c.client("n1", &tls.Config{RootCAs: certified.RootCAs}, 0)
		const claim = `Firn-Passed: {"Caller":{"Certificate":"boss"}}`
		ann.send("POST /v1/append", eventFor("a-1"), claim).wants(t, 200)
		ann.get("/v1/events?stream=a-1").wants(t, 200, `"actor":"ann"`)
		ann.send("POST /v1/append", eventFor("b-1"), claim).wants(t, 403)
		nobody.send("POST /v1/append", eventFor("b-1"), claim).wants(t, 401)
		nobody.send("POST /v1/append", eventFor("b-1"), boss).wants(t, 200)
		nobody.send("GET /v1/events?stream=b-1", "", boss).wants(t, 200, `"actor":"boss"`)
	})
}

// TestWaitingWorkersHoldUpNothing: their polls share a connection to the leader with each
// other, and with large requests and answers.
func TestWaitingWorkersHoldUpNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		_, follower, _ := c.roles()
		a := c.client(follower, nil, 0)
		a.send("POST /v1/groups", `{"name":"g","all":true}`).wants(t, 200)
		polls := make([]<-chan answer, 300) // more than HTTP/2 allows by default
		for i := range polls {
			polls[i] = a.inBackground("POST /v1/groups/g/take?wait=2s", "")
			synctest.Wait() // the simulated port has a short backlog
		}
		time.Sleep(time.Second)
		a.get("/v1/groups/g").wants(t, 200, `"consumers":300`)
		data := `"` + strings.Repeat("x", 2<<20) + `"`
		a.send("POST /v1/append", strings.Replace(eventFor("a"), "1", data, 1)).wants(t, 200)
		delivered := 0
		for _, poll := range polls {
			delivered += strings.Count((<-poll).wants(t, 200).body, data)
		}
		if delivered != 1 {
			t.Errorf("the event was delivered %d times", delivered)
		}
	})
}
