//go:build integration

package web_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/web"
)

// batchTaker is a user that has taken three deliveries, whose lease outlasts the test.
type batchTaker struct {
	*door
	t           *testing.T
	admin, user string
	answers     string
}

func takeBatch(t *testing.T) *batchTaker {
	d := newDoor(t, web.Options{})
	d.fill("a-1", 3)
	d.send("POST /v1/groups", `{"name":"g","category":"a","ordered":false,"lease":"1h"}`).wants(t, 200)
	b := &batchTaker{door: d, t: t, admin: addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})}
	b.user = addUser(t, d.store, "w", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"a-"}})
	var answers []string
	testenv.Await(t, "a batch of three", func() bool {
		answers = nil
		for _, token := range tokens.FindAllStringSubmatch(d.send("POST /v1/groups/g/take?prefetch=2&wait=1m", "", b.user).body, -1) {
			answers = append(answers, `{"outcome":"release","token":`+token[1]+`}`)
		}
		b.answers = `{"answers":[` + strings.Join(answers, ",") + `]}`
		if len(answers) < 3 {
			d.send("POST /v1/groups/g/answer", b.answers, b.user)
		}
		return len(answers) == 3
	})
	return b
}

func (b *batchTaker) change(c firn.UserChange) {
	if _, err := b.store.Define(b.t.Context(), firn.UserDefinition, "w", c.Source(), firn.Any); err != nil {
		b.t.Fatal(err)
	}
}

func TestDeliveriesComeBackOnceTheyCannotBeAnswered(t *testing.T) {
	t.Parallel()
	soon := func() time.Time { return time.Now().Add(2 * time.Second) }
	for name, cut := range map[string]func(*batchTaker){
		"suspended": func(b *batchTaker) { b.change(firn.UserChange{Suspended: new(true)}) },
		"role":      func(b *batchTaker) { b.change(firn.UserChange{Role: firn.RoleRead}) },
		"rotated":   func(b *batchTaker) { b.change(firn.UserChange{Token: new(firn.TokenHash(firn.NewToken()))}) },
		"end date":  func(b *batchTaker) { b.change(firn.UserChange{Until: new(soon())}) },
		"token expired": func(b *batchTaker) {
			token := strings.TrimPrefix(b.user, "Authorization: Bearer ")
			b.change(firn.UserChange{Token: new(firn.TokenHash(token)), TokenUntil: soon()})
		},
		"deleted": func(b *batchTaker) {
			if _, err := b.store.Define(b.t.Context(), firn.UserDefinition, "w", nil, firn.Any); err != nil {
				b.t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := takeBatch(t)
			cut(b)
			var got string
			for strings.Count(got, `"attempt":`) < 3 {
				got += b.send("POST /v1/groups/g/take?limit=3&wait=1m", "", b.admin).wants(t, 200, `"attempt":`).body
			}
			if attempts := fmt.Sprint(strings.Count(got, `"attempt":1,`), strings.Count(got, `"attempt":2,`)); attempts != "2 1" {
				t.Errorf("only the oldest should lose an attempt: %s", got)
			}
		})
	}
}

func TestDeliveriesStayWhileTheyCanBeAnswered(t *testing.T) {
	t.Parallel()
	b, token := takeBatch(t), firn.NewToken()
	b.change(firn.UserChange{Streams: &[]string{"a-", "b-"}})
	b.change(firn.UserChange{Token: new(firn.TokenHash(token)), Overlap: time.Second})
	testenv.Await(t, "the end of the overlap", func() bool { return b.send("GET /v1/whoami", "", b.user).status == 401 })
	b.send("POST /v1/groups/g/take?wait=200ms", "", b.admin).wants(t, 200, `"deliveries":[]`)
	b.send("POST /v1/groups/g/answer", b.answers, "Authorization: Bearer "+token).wants(t, 200)
}
