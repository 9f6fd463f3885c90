//go:build integration

package servertest_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// company is one node with an admin, which several tests share.
type company struct {
	*servertest.Cluster
	boss *client.Client
}

func (c company) user(t *testing.T, name, source string) *client.Client {
	t.Helper()
	return as(t, c.Addresses, userWith(t, c.boss, name, source))
}

// succeeds takes the results of a call, and ends the test if it failed.
func succeeds[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func TestAccess(t *testing.T) {
	t.Parallel()
	c := company{Cluster: servertest.StartWith(t, 1, func(_ int, c *server.Config) {
		if err := os.Mkdir(c.Dir, 0o755); err != nil {
			t.Fatal(err)
		}
	})}
	c.boss = as(t, c.Addresses, firstAdmin(t, c.Dial()))
	t.Run("a role changes", c.roleChanges)
	t.Run("exceptions and limits", c.exceptions)
	t.Run("made-up snapshots", c.madeUpSnapshots)
	t.Run("removing snapshots", c.removingSnapshots)
	t.Run("file modes", func(t *testing.T) {
		c.Stop(0)
		filepath.Walk(c.Dir(0), func(path string, info fs.FileInfo, err error) error {
			if succeeds(info, err)(t).Mode().Perm()&0o077 != 0 {
				t.Errorf("%s has the mode %v", path, info.Mode())
			}
			return nil
		})
	})
}

// firstAdmin has several callers add the first user at once. Only one may succeed.
func firstAdmin(t *testing.T, open *client.Client) (token string) {
	const callers = 8
	added := make(chan string)
	for i := range callers {
		go func() {
			token := firn.NewToken()
			change := firn.UserChange{Role: firn.RoleAdmin, Token: new(firn.TokenHash(token))}
			if _, err := open.Define(t.Context(), firn.UserDefinition, fmt.Sprint("boss", i), change.Source(), firn.None); err != nil {
				token = ""
			}
			added <- token
		}()
	}
	for range callers {
		token += <-added
	}
	if n := len(token) / len(firn.NewToken()); n != 1 {
		t.Fatalf("%d first admins were added", n)
	}
	return token
}

func (c company) roleChanges(t *testing.T) {
	define(t, c.boss, firn.RoleDefinition, "team", `{"allow":["read:team-"]}`)
	ann := c.user(t, "ann", `{"roles":["team"]}`)
	f := follow(t, ann, firn.Query{All: true})
	define(t, c.boss, firn.RoleDefinition, "team", `{"allow":["read:other-"]}`)
	put(t, c.boss, "team-1")
	for {
		select {
		case err := <-f.ended:
			if len(f.messages) > 0 {
				f.ended <- err
				continue
			}
			wantKind(t, "the subscription", err, firn.ErrForbidden)
			return
		case m := <-f.messages:
			if m.Mark == nil {
				t.Fatalf("rights: an event of %s came after the right was taken away", m.Event.Stream)
			}
		}
	}
}

// exceptions: what is hidden does not count for a limit, and does not show in marks.
func (c company) exceptions(t *testing.T) {
	d := &doing{ctx: t.Context(), db: c.user(t, "bob", `{"allow":["read:hr-"],"deny":["all:hr-pay"]}`)}
	f := follow(t, d.db, firn.Query{Category: "hr"})
	put(t, c.boss, "hr-pay1", "hr-a", "hr-pay2", "hr-x", "hr-y", "hr-pay3")
	succeeds(c.boss.Change(d.ctx, "hr-pay3", firn.Any, firn.Delete{}))(t)
	for _, category := range []string{"hr", "secret"} {
		succeeds(c.boss.Change(d.ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: category, MaxCount: 9}))(t)
	}
	put(t, c.boss, "hr-z")
	for _, test := range []struct {
		do   func(*doing) ([]string, error)
		want []string
	}{
		{reading(firn.Query{Category: "hr", Limit: 2}), []string{"hr-a", "hr-x"}},
		{naming(firn.StreamQuery{Limit: 2}), []string{"hr-a", "hr-x"}},
		{reading(firn.Query{Stream: firn.CategoriesStream}), []string{firn.CategoriesStream}},
		{subscribing(firn.Query{Stream: firn.CategoriesStream}), []string{firn.CategoriesStream}},
	} {
		if got := succeeds(test.do(d))(t); !slices.Equal(got, test.want) {
			t.Errorf("rights: got %v, want %v", got, test.want)
		}
	}
	var followed []string
	for !slices.Contains(followed, "hr-z") {
		select {
		case err := <-f.ended:
			t.Fatal(err)
		case m := <-f.messages:
			if m.Mark == nil {
				followed = append(followed, m.Event.Stream)
			} else if m.Mark.Kind == firn.LifeMark {
				followed = append(followed, m.Mark.Stream)
			}
		}
	}
	if want := []string{"hr-a", "hr-x", "hr-y", firn.CategoriesStream, "hr-z"}; !slices.Equal(followed, want) {
		t.Errorf("rights: followed %v, want %v", followed, want)
	}
}
