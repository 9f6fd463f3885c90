//go:build integration

package servertest_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// wantOnlyHealth asks each door of a node, without a token.
func wantOnlyHealth(t *testing.T, at server.Addresses) {
	t.Helper()
	for _, path := range []string{"/all?local=true", "/v1/follow?local=true", "/v1/sql/watch?local=true&sql=x", "/metrics", "/console/streams"} {
		answer, text := ask(t, "GET", "http://"+at.HTTP+path, "", "")
		if answer.StatusCode != http.StatusServiceUnavailable || !strings.Contains(text, "cannot authenticate callers") {
			t.Errorf("%s: %s %.300s", path, answer.Status, text)
		}
	}
	if answer, text := ask(t, "POST", "http://"+at.KurrentDB+"/admin/node/resign", "", ""); !strings.Contains(text, "cannot authenticate callers") {
		t.Errorf("KurrentDB's port: %s %s", answer.Status, text)
	}
	if answer, text := ask(t, "GET", "http://"+at.HTTP+"/health/live", "", ""); answer.StatusCode != http.StatusOK {
		t.Errorf("health: %s %s", answer.Status, text)
	}
	db, err := client.Dial(t.Context(), at.Client, client.Options{Timeout: 100 * time.Millisecond})
	if err == nil {
		defer db.Close()
		_, _, err = db.Head(t.Context(), firn.Consistency{Local: true})
	}
	wantKind(t, "over TCP", err, firn.ErrUnavailable)
}

func wantLocalRead(t *testing.T, address, head string, status int) {
	t.Helper()
	if answer, text := ask(t, "GET", "http://"+address+"/all?local=true", head, ""); answer.StatusCode != status {
		t.Errorf("a local read: got %s %.300s, want %d", answer.Status, text, status)
	}
}

func TestJoiningNodeServesOnlyHealth(t *testing.T) {
	t.Parallel()
	for _, replica := range []bool{false, true} {
		t.Run(fmt.Sprint("replica=", replica), func(t *testing.T) {
			t.Parallel()
			var config server.Config
			c := servertest.StartWith(t, 1, func(_ int, c *server.Config) { config = *c })
			db := c.Dial()
			for range 3 {
				put(t, db, "order-1")
			}
			token := defineUser(t, db, "boss", firn.RoleAdmin)
			at := server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t), HTTP: servertest.FreeAddress(t), KurrentDB: servertest.FreeAddress(t)}
			config.ID, config.Dir, config.Listen, config.Bootstrap = "n2", t.TempDir(), at, nil
			config.Join, config.JoinToken, config.Replica = c.Address(0), token, replica
			config.AdminToken = strings.Repeat("operator", 4)

			var applying atomic.Bool
			resumed := make(chan struct{})
			resume := sync.OnceFunc(func() { close(resumed) })
			in := server.Surroundings{Stall: time.Hour, BeforeApply: func() {
				applying.Store(true)
				<-resumed
			}}
			n := succeeds(server.StartIn(config, in))(t)
			defer n.Close()
			defer resume()
			testenv.Await(t, "the first entries", applying.Load)
			wantOnlyHealth(t, at)
			operator := "Authorization: Bearer " + config.AdminToken
			if answer, text := ask(t, "GET", "http://"+at.HTTP+"/metrics", operator, ""); answer.StatusCode != http.StatusOK {
				t.Errorf("the operator gets %s %.300s", answer.Status, text)
			}
			wantLocalRead(t, at.HTTP, operator, http.StatusServiceUnavailable) // not an empty answer

			resume()
			testenv.Await(t, "n2 is ready", func() bool { return n.Ready(t.Context()) == nil })
			wantLocalRead(t, at.HTTP, "", http.StatusUnauthorized)
			wantLocalRead(t, at.HTTP, "Authorization: Bearer "+token, http.StatusOK)
		})
	}
}

// Without a quorum, a node answers local reads unless it has lost what it knew of users.
func TestRestartWithoutQuorum(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		users bool
		lost  []string
	}{
		"open":              {},
		"users":             {users: true},
		"new disk":          {users: true, lost: []string{"."}},
		"no log, no store":  {users: true, lost: []string{"raft", "engine"}},
		"replaying the log": {users: true, lost: []string{"engine"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var at server.Addresses // of the node that was started last
			c := servertest.StartWith(t, 2, func(_ int, c *server.Config) {
				c.Heartbeat = time.Second // of two voters, a pause of either deposes the leader
				c.Listen.KurrentDB = servertest.FreeAddress(t)
				at = c.Listen
			})
			db, head := c.Dial(), ""
			put(t, db, "order-1")
			if test.users {
				head = "Authorization: Bearer " + defineUser(t, db, "boss", firn.RoleAdmin)
			}
			c.AwaitReady()
			c.Stop(0)
			c.Stop(1)
			for _, part := range test.lost {
				if err := os.RemoveAll(filepath.Join(c.Dir(1), part)); err != nil {
					t.Fatal(err)
				}
			}
			for range 2 { // the second start finds the directory in use
				c.Run(1)
				if test.lost == nil {
					wantLocalRead(t, at.HTTP, head, http.StatusOK)
				} else {
					wantOnlyHealth(t, at)
				}
				c.Stop(1)
			}
		})
	}
}
