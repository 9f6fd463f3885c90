//go:build integration && released

package promises

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/servertest"
)

// TestReleaseOpensHeldData is [TestReleased] the other way round. These sources use every stored feature
// while they hold the cluster version. The release must then open each form of that data, answer as
// they did, continue, and verify it. If this fails, store the new thing only from the next cluster version on.
func TestReleaseOpensHeldData(t *testing.T) {
	t.Parallel()
	kept, release := t.TempDir(), releasedProgram(t)
	hold := fmt.Sprint("--hold-version=", command.VersionMin)
	keep(t, kept, servertest.Binary(t), hold)

	unpacked := func(t *testing.T, name string) string {
		dir := t.TempDir()
		unpack(t, filepath.Join(kept, name+".tar.gz"), dir)
		return dir
	}
	restored := func(t *testing.T, program, source string, flags ...string) string {
		dir := filepath.Join(t.TempDir(), "restored")
		servertest.Run(t, program, "", append([]string{"restore", source, "--to", dir}, flags...)...).Want(t, 0)
		return dir
	}
	asAdmin := client.Options{Token: adminToken, Timeout: time.Minute}
	releaseOpens := func(t *testing.T, dir, listed, bucket string) {
		p := spawnOn(t, dir)
		flags := []string{"--scavenge", "off"}
		if bucket != "" {
			flags = append(flags, "--bucket", bucket)
		}
		p.Run(0, flags...)
		p.AwaitServing(0)
		db := p.DialWith(asAdmin)
		checkNode(t, keptStore{listed: filepath.Join(kept, listed+".txt"), version4: true, bucket: bucket}, p.Address(0), db, db)
		p.Stop(0)
		servertest.Run(t, release, "", "verify", "--dir", p.Dir(0)).Want(t, 0, `"ok":true`)
	}

	for _, how := range []string{"stopped", "killed"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			releaseOpens(t, unpacked(t, how), how, "file://"+unpacked(t, how+"-bucket"))
		})
	}
	t.Run("recovered", func(t *testing.T) {
		t.Parallel()
		dir := unpacked(t, "killed")
		servertest.Firn(t, "", "cluster", "recover", "--id", "n1", "--dir", dir, "--yes-i-restored-a-snapshot").Want(t, 0)
		releaseOpens(t, dir, "killed", "file://"+unpacked(t, "killed-bucket"))
	})
	t.Run("image", func(t *testing.T) { // a restored store has no log from which another node could catch up
		t.Parallel()
		p := spawnOn(t, restored(t, servertest.Binary(t), unpacked(t, "backup"), "--copy"))
		p.Use("")
		p.Run(0, hold)
		db := p.DialWith(asAdmin)
		p.Use(release)
		before := servertest.AgreeWith(t, asAdmin, db, p.Address(0))
		joined := p.Join("--token", adminToken)
		p.AwaitServing(joined)
		got := servertest.AgreeWith(t, asAdmin, db, p.Address(joined)) // the join itself appends to the audit stream
		if len(got) < len(before) || !reflect.DeepEqual(got[:len(before)], before) {
			t.Errorf("the release has %d events, which do not begin with the leader's %d", len(got), len(before))
		}
	})
	for by, program := range map[string]string{"the release": release, "these sources": servertest.Binary(t)} {
		t.Run("backup restored by "+by, func(t *testing.T) {
			t.Parallel()
			releaseOpens(t, restored(t, program, unpacked(t, "backup")), "stopped", "")
		})
		t.Run("bucket restored by "+by, func(t *testing.T) {
			t.Parallel()
			releaseOpens(t, restored(t, program, "file://"+unpacked(t, "killed-bucket"), "--unarchive"), "killed", "")
		})
	}
}

// spawnOn returns a stopped node of the release, to which it has moved a data directory.
func spawnOn(t *testing.T, dir string) *servertest.Processes {
	t.Helper()
	p := spawnWithoutDir(t)
	if err := os.Rename(dir, p.Dir(0)); err != nil {
		t.Fatal(err)
	}
	return p
}
