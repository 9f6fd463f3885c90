//go:build integration && released

package check_test

import (
	"context"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// TestReleaseIsUpgraded replaces the nodes of a cluster of the newest release one
// after the other by nodes of these sources, as docs/guides/upgrading.md says, and takes
// the first of them back once. Meanwhile clients append and read, subscribers
// follow, and groups are consumed. In the end all that any of them was told is held
// against the log, the replicas against each other, and each is verified.
func TestReleaseIsUpgraded(t *testing.T) {
	upgradeUnderLoad(t, func(p *servertest.Processes, node int) {
		if status, log := p.Stop(node); status != 0 {
			t.Fatalf("node n%d has ended with status %d:\n%s", node+1, status, log)
		}
	})
}

// TestReleaseIsUpgradedAfterKill ends each node with kill -9 instead. The cluster is so young that
// no engine has flushed, so all that a node knows, even its cluster's id, is only in its Raft log.
func TestReleaseIsUpgradedAfterKill(t *testing.T) {
	upgradeUnderLoad(t, (*servertest.Processes).Kill)
}

func upgradeUnderLoad(t *testing.T, end func(p *servertest.Processes, node int)) {
	seed := testenv.Seed(t)
	release := filepath.Join(testenv.Released(t), "firn")
	servertest.Binary(t) // which takes its time, and not from the middle of the upgrade
	p := servertest.SpawnRelease(t, release, 3)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	followers := startFollowers(ctx, seed, p.Dial())
	groups := startGroups(ctx, t, seed, p.Dial)
	var history check.History
	appending, enough := context.WithCancel(ctx)
	defer enough()
	var load sync.WaitGroup
	for i := range 4 {
		u := &user{t: t, number: i, db: p.Dial(), random: dice(seed, uint64(10+i)), history: &history, last: map[string]firn.Expectation{}}
		load.Go(func() { u.run(appending) })
	}

	order := dice(seed, 1).Perm(3)
	servertest.Run(t, release, "view: old\ncategory: old\ncolumns: {n: integer}", "view", "create", "-", "--addr", p.Addresses).Want(t, 0)
	for _, step := range []struct {
		node    int
		program string // "": of these sources
	}{{order[0], ""}, {order[0], release}, {order[0], ""}, {order[1], ""}, {order[2], ""}} {
		for before := history.Ledger.Count(check.Done); history.Ledger.Count(check.Done) < before+20 && ctx.Err() == nil; {
			wait(ctx, 10*time.Millisecond)
		}
		end(p, step.node)
		p.Use(step.program)
		runAgain(ctx, t, p, step.node)
	}
	awaitNewestVersion(ctx, t, p.Dial())
	for node := range 3 { // the rules of the new version apply to a start, too
		end(p, node)
		runAgain(ctx, t, p, node)
	}
	enough()
	load.Wait()

	db := p.Dial()
	log := check.Log{Events: servertest.Agree(t, db, p.Nodes()...)}
	if err := history.Check(log.Events); err != nil {
		t.Errorf("what the clients were told:\n%v", err)
	}
	followers.check(ctx, t, &log)
	for _, g := range groups {
		if err := settleAll(t, g.history.Watch(db), g.history, g.crowd, g.crowd.group.Name, db); err != nil {
			t.Errorf("the group %s:\n%v", g.crowd.group.Name, err)
		}
	}

	// The release's own client still finds all that it needs.
	servertest.Run(t, release, "", "append", "old-1", "--type", "T", "--expect", "none", "--addr", p.Addresses).Want(t, 0)
	servertest.Run(t, release, "", "append", "old-1", "--type", "T", "--expect", "none", "--addr", p.Addresses).Want(t, 3)
	servertest.Run(t, release, "", "sql", "SELECT _key FROM old", "--addr", p.Addresses).Want(t, 0, `"old-1"`)
	exported := servertest.Run(t, release, "", "export", "--addr", p.Addresses)
	exported.Want(t, 0, `"subject":"old-1"`)
	events := 1
	for _, e := range log.Events {
		if !firn.IsSystem(e.Stream) {
			events++
		}
	}
	if lines := strings.Count(exported.Out, "\n"); lines != events {
		t.Errorf("the release exports %d events of %d", lines, events)
	}
	for i := range 3 {
		p.Stop(i)
		servertest.Firn(t, "", "verify", "--dir", p.Dir(i)).Want(t, 0, `"ok":true`)
	}
	t.Logf("%d events; %d calls, of which %d appends were done and %d were not", len(log.Events), history.Len(), history.Ledger.Count(check.Done), history.Ledger.Count(check.NotDone))
}

func awaitNewestVersion(ctx context.Context, t *testing.T, db *client.Client) {
	t.Helper()
	testenv.Await(t, "the newest cluster version", func() bool {
		s, err := db.Status(ctx, "")
		return err == nil && s.Version == command.VersionNow
	})
}

// runAgain starts a node, and waits until it has applied all that is committed.
func runAgain(ctx context.Context, t *testing.T, p *servertest.Processes, node int) {
	t.Helper()
	p.Run(node)
	p.AwaitServing(node)
	head, _, err := p.Dial().Head(ctx, firn.Consistency{})
	if err == nil {
		_, _, err = servertest.Dial(t, p.Address(node), client.Options{}).Head(ctx, firn.Consistency{AtLeast: head})
	}
	if err != nil {
		t.Fatalf("node n%d does not catch up: %v", node+1, err)
	}
}
