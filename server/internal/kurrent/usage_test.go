//go:build integration

package kurrent_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

// Through each door, a user of its own appends a large event and reads it twice.
func TestEveryDoorCountsLoadByUser(t *testing.T) {
	t.Parallel()
	address, provider := servertest.FreeAddress(t), issuerstest.Start(t)
	file := issuerstest.File(t, provider.Entry("[{user: customer, tenant: /org}]"))
	cluster := servertest.StartWith(t, 1, func(_ int, c *server.Config) {
		c.Listen.KurrentDB, c.Issuers = address, file
	})
	store := cluster.Node(0).Store()
	for _, name := range []string{"boss", "tcp", "http", "grpc"} {
		must(store.Define(t.Context(), firn.UserDefinition, name, fmt.Appendf(nil, `{"role":"admin","token_sha256":"%x"}`, firn.TokenHash(name)), firn.None))
	}
	must(store.Define(t.Context(), firn.UserDefinition, "customer", []byte(`{"allow":["all:order-{tenant}/"]}`), firn.None))
	const size = 50_000
	data := `"` + strings.Repeat("x", size) + `"`
	s := connect(t, address, insecure.NewCredentials())
	send := func(token, method, path, body string) []byte {
		r := must(http.NewRequestWithContext(s.ctx, method, "http://"+cluster.HTTP(0)+path, strings.NewReader(body)))
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header.Set("Content-Type", firn.JSON)
		response := must(http.DefaultClient.Do(r))
		defer response.Body.Close()
		s.equal(response.StatusCode, http.StatusOK)
		return must(io.ReadAll(response.Body))
	}

	db, grpc := servertest.Dial(t, cluster.Address(0), client.Options{Token: "tcp"}), s.as("grpc", "grpc")
	must(db.Append(s.ctx, firn.To("a-tcp", firn.Any, firn.Draft{Type: "T", Data: []byte(data)})))
	must(db.SQL(s.ctx, firn.SQLQuery{SQL: "SELECT 1"}))
	send("http", "POST", "/v1/append", `{"events":[{"stream":"a-http","type":"T","data":`+data+`}]}`)
	s.equal(grpc.appendInBatch("a-grpc", anyState, event("T", data)).GetError(), nil)
	for range 2 {
		for _, err := range db.Read(s.ctx, firn.Query{Stream: "a-tcp"}) {
			s.equal(err, nil)
		}
		send("http", "GET", "/v1/events?stream=a-http", "")
		grpc.read(whole("a-grpc"))
	}
	for _, subject := range []string{"ann", "bob"} {
		send(provider.Token(time.Hour, issuerstest.Claims{"org": "acme", "sub": subject}), "GET", "/v1/whoami", "")
	}

	var got jsonapi.Usage
	s.equal(json.Unmarshal(send("boss", "GET", "/v1/usage", ""), &got), nil)
	loads := map[string]jsonapi.Load{}
	for _, u := range got.Users {
		loads[u.User] = u.Load
	}
	for _, name := range []string{"tcp", "http", "grpc"} {
		l := loads[name]
		if l.Requests < 3 || l.ReceivedBytes/size != 1 || l.SentBytes/size != 2 || (l.QuerySeconds > 0) != (name == "tcp") {
			t.Errorf("%s has %+v", name, l)
		}
	}
	s.equal(loads["customer:acme:"].Requests, 2)
}
