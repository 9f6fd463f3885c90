//go:build integration && released

package check_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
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
	"github.com/firndb/firn/server/wire"
)

// TestReleaseIsUpgraded follows docs/guides/upgrading.md, node by node: from the newest release to these
// sources under a hold, back to the release, and forward again without the hold. Meanwhile clients append
// and read, subscribers follow, groups are consumed, and the log goes to a bucket. After the rollback and
// in the end, all that the clients were told is held against the log, and so are views and states.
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

// countingRules let a view and a fold count the events of each stream in the category a.
const countingRules = "category: a\ninitial: {events: 0}\non: {\"*\": .events += 1}\n"

func upgradeUnderLoad(t *testing.T, end func(p *servertest.Processes, node int)) {
	seed := testenv.Seed(t)
	release := filepath.Join(testenv.Released(t), "firn")
	servertest.Binary(t) // which takes its time, and not from the middle of the upgrade
	bucket := "file://" + t.TempDir()
	flags := []string{"--bucket", bucket, "--bucket-every", "100ms"}
	p := servertest.SpawnRelease(t, release, 3, flags...)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	db := p.Dial()
	followers := startFollowers(ctx, seed, p.Dial())
	groups := startGroups(ctx, t, seed, p.Dial)
	var history check.History
	var users []*user
	for i := range 4 {
		users = append(users, &user{t: t, number: i, db: p.Dial(), random: dice(seed, uint64(10+i)), history: &history, last: map[string]firn.Expectation{}})
	}
	// underLoad returns the log, which it has checked.
	underLoad := func(steps func()) []firn.Event {
		appending, enough := context.WithCancel(ctx)
		defer enough()
		var load sync.WaitGroup
		for _, u := range users {
			load.Go(func() { u.run(appending) })
		}
		steps()
		enough()
		load.Wait()
		log := servertest.Agree(t, db, p.Nodes()...)
		if err := history.Check(log); err != nil {
			t.Errorf("what the clients were told:\n%v", err)
		}
		checkCounts(ctx, t, p, log)
		return log
	}
	replace := func(node int, program string, more ...string) { // "": of these sources
		for before := history.Ledger.Count(check.Done); history.Ledger.Count(check.Done) < before+20 && ctx.Err() == nil; {
			wait(ctx, 10*time.Millisecond)
		}
		end(p, node)
		p.Use(program)
		runAgain(ctx, t, p, node, slices.Concat(flags, more)...)
	}

	servertest.Run(t, release, "view: old\ncategory: old\ncolumns: {n: integer}", "view", "create", "-", "--addr", p.Addresses).Want(t, 0)
	servertest.Run(t, release, "view: counts\ncolumns: {events: integer}\n"+countingRules, "view", "create", "-", "--addr", p.Addresses).Want(t, 0)
	order, hold := dice(seed, 1).Perm(3), fmt.Sprint("--hold-version=", command.VersionMin)
	rolledBack := underLoad(func() {
		replace(order[0], "", hold)
		replace(order[1], "", hold)
		replace(order[2], "") // where the operator has forgotten the hold
		if _, err := db.Define(ctx, firn.FoldDefinition, "count", []byte("fold: count\n"+countingRules), firn.None); err != nil {
			t.Fatal(err)
		}
		wait(ctx, 2500*time.Millisecond) // two exchanges, after which a leader would raise the version
		held := fmt.Sprintf("cluster version %d is held by n%d, n%d;", command.VersionMin, min(order[0], order[1])+1, max(order[0], order[1])+1)
		servertest.Firn(t, "", "status", "-o", "table", "--addr", p.Addresses).Want(t, 0, held)
		for _, node := range order {
			replace(node, release)
		}
	})
	checkBucket(ctx, t, db, release, bucket, rolledBack)

	log := check.Log{Events: underLoad(func() {
		for _, node := range order {
			replace(node, "")
		}
		awaitNewestVersion(ctx, t, db)
		for node := range 3 { // the rules of the new version apply to a start, too
			end(p, node)
			runAgain(ctx, t, p, node, flags...)
		}
	})}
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

// checkCounts holds each node's view and states against the log; see [countingRules].
func checkCounts(ctx context.Context, t *testing.T, p *servertest.Processes, log []firn.Event) {
	t.Helper()
	counts := map[string]int{}
	for _, e := range log {
		if strings.HasPrefix(e.Stream, "a-") {
			counts[e.Stream]++
		}
	}
	own := firn.Consistency{AtLeast: log[len(log)-1].Position}
	for _, address := range p.Nodes() {
		db := servertest.Dial(t, address, client.Options{Timeout: time.Minute})
		for stream, count := range counts {
			view, err := db.SQL(ctx, firn.SQLQuery{SQL: "SELECT events FROM counts WHERE _key = ?", Args: []any{stream}, Consistency: own})
			if err != nil || fmt.Sprint(view.Rows) != fmt.Sprintf("[[%d]]", count) {
				t.Errorf("%s has %d events, and the view at %s has %v: %v", stream, count, address, view.Rows, err)
			}
			state, err := db.State(ctx, firn.StateQuery{Stream: stream, Consistency: own})
			if err != nil || string(state.State) != fmt.Sprintf(`{"events":%d}`, count) {
				t.Errorf("%s has %d events, and its state at %s is %s: %v", stream, count, address, state.State, err)
			}
		}
	}
}

// checkBucket has a program restore the whole log from the bucket.
func checkBucket(ctx context.Context, t *testing.T, db *client.Client, program, bucket string, log []firn.Event) {
	t.Helper()
	head := log[len(log)-1].Position
	testenv.Await(t, "the upload of the log", func() bool {
		s, err := db.Status(ctx, "")
		return err == nil && s.Bucket != nil && slices.ContainsFunc(s.Bucket.Spans, func(span wire.BucketSpan) bool { return span.To >= head })
	})
	servertest.Run(t, program, "", "restore", bucket, "--to", t.TempDir(), "--at", fmt.Sprint(head)).Want(t, 0, fmt.Sprintf(`"position":%d,`, head))
}

func awaitNewestVersion(ctx context.Context, t *testing.T, db *client.Client) {
	t.Helper()
	testenv.Await(t, "the newest cluster version", func() bool {
		s, err := db.Status(ctx, "")
		return err == nil && s.Version == command.VersionNow
	})
}

// runAgain starts a node, and waits until it has applied all that is committed.
func runAgain(ctx context.Context, t *testing.T, p *servertest.Processes, node int, flags ...string) {
	t.Helper()
	p.Run(node, flags...)
	p.AwaitServing(node)
	head, _, err := p.Dial().Head(ctx, firn.Consistency{})
	if err == nil {
		_, _, err = servertest.Dial(t, p.Address(node), client.Options{}).Head(ctx, firn.Consistency{AtLeast: head})
	}
	if err != nil {
		t.Fatalf("node n%d does not catch up: %v", node+1, err)
	}
}
