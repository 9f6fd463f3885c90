//go:build integration && released

package check_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/servertest"
)

// TestUpgradeWithAllNodesStopped upgrades a cluster of each release in FIRN_OLDER_RELEASES, which
// the step "upgrades" of .ci/long fills. The release's own command writes, since today's clients
// refuse the older ones.
func TestUpgradeWithAllNodesStopped(t *testing.T) {
	kept, err := os.ReadDir("../../../testdata/released")
	if err != nil || os.Getenv("FIRN_OLDER_RELEASES") == "" {
		t.Fatalf("run .ci/long upgrades (%v)", err)
	}
	for _, dir := range kept {
		release := filepath.Join(os.Getenv("FIRN_OLDER_RELEASES"), dir.Name())
		t.Run(dir.Name()+"/whole", func(t *testing.T) { upgradeWhole(t, release) })
		t.Run(dir.Name()+"/one_lost", func(t *testing.T) { upgradeWithoutOne(t, release) })
	}
}

// oldCluster has three nodes of a release, and the events that it has acknowledged.
type oldCluster struct {
	*servertest.Processes
	t       *testing.T
	release string
	events  []string // stream and data
}

func startOld(t *testing.T, release string) *oldCluster {
	c := &oldCluster{Processes: servertest.SpawnRelease(t, release, 3), t: t, release: release}
	c.append(release, 20)
	return c
}

// append has a program append some events, each with a call of its own.
func (c *oldCluster) append(program string, events int) {
	for range events {
		n := len(c.events)
		stream, data := fmt.Sprint("order-", n%3), fmt.Sprintf(`{"n":%d}`, n)
		servertest.Run(c.t, program, "", "append", stream, "--type", "T", "--data", data, "--addr", c.Addresses, "--timeout", "1m").Want(c.t, 0)
		c.events = append(c.events, stream+" "+data)
	}
}

// wantAll checks that the running nodes are at the minimum or above, and have exactly the acknowledged events.
func (c *oldCluster) wantAll(without ...int) {
	c.t.Helper()
	db := c.Dial()
	if s, err := db.Status(c.t.Context(), ""); err != nil || s.Version < command.VersionMin {
		c.t.Fatalf("the cluster is at version %d: %v", s.Version, err)
	}
	var got []string
	for _, e := range servertest.Agree(c.t, db, c.Nodes(without...)...) {
		if !firn.IsSystem(e.Stream) {
			got = append(got, e.Stream+" "+string(e.Data))
		}
	}
	if got, want := strings.Join(got, "\n"), strings.Join(c.events, "\n"); got != want {
		c.t.Errorf("the store has\n%s\nwant\n%s", got, want)
	}
}

func (c *oldCluster) isTooOld() bool {
	status := servertest.Firn(c.t, "", "status", "-o", "json", "--addr", c.Addresses) // the one command that works with any release
	status.Want(c.t, 0, `"cluster_version":`)
	return !strings.Contains(status.Out, fmt.Sprintf(`"cluster_version":%d`, command.VersionMin))
}

func (c *oldCluster) upgrade(nodes ...int) {
	c.Use("")
	for _, i := range nodes {
		c.Run(i)
		c.AwaitServing(i)
	}
}

func (c *oldCluster) stopAndVerify(nodes ...int) {
	for _, i := range nodes {
		c.Stop(i)
		servertest.Firn(c.t, "", "verify", "--dir", c.Dir(i)).Want(c.t, 0, `"ok":true`)
	}
}

func upgradeWhole(t *testing.T, release string) {
	c := startOld(t, release)
	for i := range 3 {
		if status, log := c.Stop(i); status != 0 {
			t.Fatalf("node n%d has ended with status %d:\n%s", i+1, status, log)
		}
	}
	c.upgrade(0, 1, 2)
	c.append(servertest.Binary(t), 3)
	c.wantAll()
	c.stopAndVerify(0, 1, 2)
}

// The nodes are killed, so their events are only in the Raft log, and are applied by today's release.
func upgradeWithoutOne(t *testing.T, release string) {
	c := startOld(t, release)
	isTooOld := c.isTooOld()
	c.Kill(2)
	c.append(release, 5)
	c.KillAll()
	c.upgrade(0, 1)
	c.append(servertest.Binary(t), 3)
	c.wantAll(2)

	if isTooOld {
		c.Use(release)
		c.Run(2)
		if status, log := c.Outcome(2); status == 0 || !strings.Contains(log, fmt.Sprint("version ", command.VersionMin)) {
			t.Errorf("the older node returns, and ends with status %d:\n%s", status, log)
		}
	}
	servertest.Firn(t, "", "cluster", "remove", "n3", "--addr", c.Addresses).Want(t, 0)
	c.append(servertest.Binary(t), 3)
	c.wantAll(2)
	c.stopAndVerify(0, 1)
}
