//go:build integration

package servertest_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// TestKilledWorkerLosesNoEvent kills a worker that takes batches three times, and the leader once.
func TestKilledWorkerLosesNoEvent(t *testing.T) {
	t.Parallel()
	const streams, revisions, perRun = 200, 20, 700
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	cluster := servertest.SpawnWith(t, 3, func(c *server.Config) { c.Heartbeat = time.Second })
	db := servertest.Dial(t, cluster.Addresses, client.Options{Timeout: time.Minute})
	writes := make([]firn.Write, streams)
	for i := range writes {
		writes[i] = firn.To(fmt.Sprint("job-", i), firn.None)
		for range revisions {
			writes[i].Drafts = append(writes[i].Drafts, firn.Draft{Type: "Asked"})
		}
	}
	if _, err := db.Append(ctx, writes...); err != nil {
		t.Fatal(err)
	}
	if _, err := db.CreateGroup(ctx, firn.Group{Name: "jobs", Category: "job"}); err != nil {
		t.Fatal(err)
	}

	next, distinct := map[string]firn.Revision{}, 0
	work := func(after func(handled int, kill func())) {
		running, kill := context.WithCancel(ctx)
		defer kill()
		worker := exec.CommandContext(running, servertest.Binary(t), "consume", "jobs", "--batch", "256", "--addr", cluster.Addresses)
		out, err := worker.StdoutPipe()
		if err == nil {
			err = worker.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		for lines, handled := bufio.NewScanner(out), 1; lines.Scan(); handled++ {
			var e struct {
				Stream   string
				Revision firn.Revision
			}
			if err := json.Unmarshal(lines.Bytes(), &e); err != nil || e.Revision > next[e.Stream] {
				t.Fatalf("%s comes where revision %d is next: %v", lines.Bytes(), next[e.Stream], err)
			}
			if e.Revision == next[e.Stream] {
				next[e.Stream]++
				distinct++
			}
			after(handled, kill)
		}
		if err := worker.Wait(); running.Err() == nil {
			t.Fatalf("the worker has ended by itself: %v", err)
		}
	}
	for range 3 {
		work(func(handled int, kill func()) {
			if handled == perRun {
				kill()
			}
		})
	}
	work(func(handled int, kill func()) {
		if handled == 100 {
			cluster.Kill(cluster.Leader(ctx, db))
		}
		if distinct == streams*revisions {
			kill()
		}
	})
	if distinct != streams*revisions {
		t.Errorf("%d of %d events were handled", distinct, streams*revisions)
	}
}
