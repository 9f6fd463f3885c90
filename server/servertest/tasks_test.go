//go:build integration

package servertest_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// faultyOutbox can refuse n2 the directory that a scrub needs.
type faultyOutbox struct {
	vfs.FS
	broken atomic.Bool
}

func (fs *faultyOutbox) MkdirAll(dir string, mode os.FileMode) error {
	if fs.broken.Load() && strings.HasSuffix(filepath.ToSlash(dir), "n2/outbox") {
		return errors.New("no room for salary-7")
	}
	return fs.FS.MkdirAll(dir, mode)
}

func TestStatusShowsTasks(t *testing.T) {
	t.Parallel()
	fs := &faultyOutbox{FS: vfs.NewMem()}
	c := servertest.StartIn(t, 2, server.Surroundings{FS: fs, LogFile: 1 << 20}, func(_ int, c *server.Config) {
		c.DiskFree = func() (uint64, error) { return 1 << 40, nil }
		c.Scrub = server.Scrub{Rate: 1 << 30, First: 200 * time.Millisecond, Every: 200 * time.Millisecond}
	})
	boss := as(t, c.Addresses, defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	operator, tenant := userWith(t, boss, "ops", `{"allow":["operate"]}`), defineUser(t, boss, "shop", firn.RoleWrite, "order-")
	find := func(db *client.Client, asked int, node, name string) wire.TaskStatus {
		for _, task := range succeeds(db.Status(t.Context(), c.Address(asked)))(t).Tasks {
			if task.Node == node && task.Name == name {
				return task
			}
		}
		return wire.TaskStatus{}
	}

	fs.broken.Store(true)
	testenv.Await(t, "n1 reports the failure on n2", func() bool { return strings.Contains(find(boss, 0, "n2", "scrub").LastError, "salary-7") })
	for token, want := range map[string]string{operator: "no room for salary-7", tenant: "the details need the operate permission"} {
		for asked := range 2 {
			db := as(t, c.Address(asked), token)
			testenv.Await(t, "the status says: "+want, func() bool { return find(db, asked, "n2", "scrub").LastError == want })
		}
		_, body := answered(t, "http://"+c.HTTP(1)+"/v1/cluster", "Authorization: Bearer "+token)
		if !strings.Contains(body, `"last_error":"`+want+`","failed_at":"`) {
			t.Errorf("HTTP lacks %q: %s", want, body)
		}
	}

	fs.broken.Store(false)
	testenv.Await(t, "the scrub recovers", func() bool {
		own := find(boss, 1, "n2", "scrub")
		return own.Failures == 0 && own.LastError != "" && find(boss, 0, "n2", "scrub").Name == ""
	})

	testenv.Await(t, "n1 knows of the scrubs of both nodes", func() bool {
		nodes := succeeds(boss.Status(t.Context(), c.Address(0)))(t).Nodes
		return !nodes[0].LastScrub.IsZero() && !nodes[1].LastScrub.IsZero()
	})

	ids := []string{"n1", "n2"}
	for leader, id := range ids {
		testenv.Await(t, "only "+id+" has the leader's tasks", func() bool {
			if succeeds(boss.Status(t.Context(), c.Address(leader)))(t).Leader != id {
				_ = boss.Transfer(t.Context(), id) // it is repeated until it has worked
				return false
			}
			return find(boss, leader, id, "schedules").Scope == "term" && find(boss, 1-leader, ids[1-leader], "schedules").Name == ""
		})
	}
}

// Work that is stuck must not count as a success.
func TestStatusShowsStuckWork(t *testing.T) {
	t.Parallel()
	var room atomic.Uint64
	room.Store(32 << 20) // enough for appends, but not for views
	c := servertest.StartWith(t, 1, func(_ int, c *server.Config) {
		c.DiskReserve, c.PurgeWithin = 1<<30, time.Second
		c.DiskFree = func() (uint64, error) { return 1<<30 + room.Load(), nil }
	})
	db, ctx := c.Dial(), t.Context()
	failure := func(name string) string {
		for _, task := range succeeds(db.Status(ctx, ""))(t).Tasks {
			if task.Name == name && task.Failures > 0 {
				return task.LastError
			}
		}
		return ""
	}
	succeeds(db.Append(ctx, firn.To("person-1", firn.None, firn.Draft{Type: "T", Data: []byte("{}")})))(t)
	succeeds(db.Define(ctx, firn.ViewDefinition, "people", []byte("view: people\ncategory: person\non: {T: '{n: 1}'}\ncolumns: {n: integer}"), firn.Any))(t)
	testenv.Await(t, "the view is stuck", func() bool { return strings.Contains(failure("views"), "people: the disk is too full") })
	room.Store(1 << 40)
	testenv.Await(t, "the view recovers", func() bool { return failure("views") == "" })

	obstacle := filepath.Join(c.Dir(0), "engine", "data", "purged") // a purge fails if it cannot remove this
	if err := errors.Join(os.RemoveAll(obstacle), os.MkdirAll(filepath.Join(obstacle, "in the way"), 0o700)); err != nil {
		t.Fatal(err)
	}
	succeeds(db.Erase(ctx, firn.EraseRequest{Stream: "person-1"}))(t)
	testenv.Await(t, "the purge fails", func() bool { return strings.Contains(failure("erasures"), "node n1 has not purged") })
}
