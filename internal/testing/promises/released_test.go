//go:build integration

package promises

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

const released = "../../../testdata/released"

// withOldViewsFile has the releases 0.3 to 0.5, whose views a node builds again.
var withOldViewsFile = []string{"767a59a9", "30f3e266", "cafe226f"}

// TestReleased opens what each release has stored: it is whole, holds what the
// release said that it held, and takes further events.
func TestReleased(t *testing.T) {
	all, err := os.ReadDir(released)
	if err != nil || len(all) == 0 {
		t.Fatalf("%s has no releases: %v", released, err)
	}
	for _, release := range all {
		kept := filepath.Join(released, release.Name())
		_, err := os.Stat(filepath.Join(kept, "stopped-bucket.tar.gz"))
		version4 := err == nil
		for _, how := range []string{"stopped", "killed"} {
			t.Run(release.Name()+"/"+how, func(t *testing.T) {
				t.Parallel()
				if slices.Contains(withOldViewsFile, release.Name()) {
					testenv.AllowRepairs(t, testenv.RepairViews)
				}
				dir := t.TempDir()
				unpack(t, filepath.Join(kept, how+".tar.gz"), dir)
				verify(t, dir)
				store := keptStore{dir: dir, listed: filepath.Join(kept, how+".txt"), version4: version4}
				if version4 {
					store.bucket = unpackBucket(t, filepath.Join(kept, how+"-bucket.tar.gz"))
				}
				opens(t, store)
				verify(t, dir)
			})
		}
		t.Run(release.Name()+"/backup", func(t *testing.T) {
			t.Parallel()
			dir := restoreBackup(t, filepath.Join(kept, "backup.tar.gz"))
			opens(t, keptStore{dir: dir, listed: filepath.Join(kept, "stopped.txt"), version4: version4})
		})
		if version4 {
			t.Run(release.Name()+"/bucket", func(t *testing.T) {
				t.Parallel()
				dir := restoreBucket(t, unpackBucket(t, filepath.Join(kept, "killed-bucket.tar.gz")))
				opens(t, keptStore{dir: dir, listed: filepath.Join(kept, "killed.txt"), version4: true})
			})
		}
		t.Run(release.Name()+"/backup with a later erasure", func(t *testing.T) {
			t.Parallel()
			restoreBackup(t, filepath.Join(kept, "backup.tar.gz"), firn.Erasure{ID: firn.ID{1}, Stream: "order-1"})
		})
	}
}

func verify(t *testing.T, dir string) {
	t.Helper()
	report, err := server.VerifyDir(t.Context(), dir, func(done, total uint64) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range report.Faults {
		t.Errorf("invariant %d is broken: %s", f.Invariant, f.Text)
	}
	if report.Events == 0 {
		t.Error("there is nothing to verify")
	}
}

// restoreBackup verifies the one backup of an archive, and makes a data directory of it.
func restoreBackup(t *testing.T, archive string, erasures ...firn.Erasure) (dir string) {
	t.Helper()
	in, dir := t.TempDir(), filepath.Join(t.TempDir(), "restored")
	unpack(t, archive, in)
	place, err := backup.Open(vfs.Default, in)
	if err != nil {
		t.Fatal(err)
	}
	list, faults, err := place.Verify(t.Context(), func(done, total int64) {})
	if err != nil || len(list) != 1 || len(faults) > 0 {
		t.Fatalf("%d backups, %q, %v", len(list), faults, err)
	}
	done, err := restore.Run(t.Context(), restore.Source{Dir: in}, restore.Options{To: dir, Erasures: erasures})
	if err != nil || done.Store.ErasedAgain != uint64(len(erasures)) {
		t.Fatalf("%+v, %v", done, err)
	}
	return dir
}

// unpackBucket returns the URL of a bucket with the files of an archive.
func unpackBucket(t *testing.T, archive string) string {
	t.Helper()
	dir := t.TempDir()
	unpack(t, archive, dir)
	return "file://" + dir
}

// restoreBucket makes a data directory of a bucket's base, log and archived layers.
func restoreBucket(t *testing.T, url string) (dir string) {
	t.Helper()
	ctx, dir := t.Context(), filepath.Join(t.TempDir(), "restored")
	b, err := bucket.Open(bucket.Options{URL: url})
	if err != nil {
		t.Fatal(err)
	}
	done, err := restore.Run(ctx, restore.Source{Bucket: b}, restore.Options{To: dir, Layers: restore.CopyLayers})
	if err != nil || len(done.Erasures.Repeated) == 0 {
		t.Fatalf("the bucket lists %d erasures: %v", len(done.Erasures.Repeated), err)
	}
	return dir
}

// keptStore is a data directory with what a release has stored.
type keptStore struct {
	dir      string
	listed   string // the file with its listing
	version4 bool   // it has what [listingVersion4] lists
	bucket   string // the URL of its archive; "": all layers are in dir
}

// opens starts a node of these sources on a directory, and checks it.
func opens(t *testing.T, kept keptStore) {
	t.Helper()
	place := server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t)}
	n, err := server.Start(server.Config{
		ID: "n1", Dir: kept.dir, Listen: place, Bootstrap: []server.Member{{ID: "n1", Peer: place.Peer}},
		CacheBytes: 16 << 20, Scavenge: server.Scavenge{Off: true}, Logger: testenv.NodeLogger(t),
		Bucket:      server.Bucket{URL: kept.bucket},
		PurgeWithin: math.MaxInt64, // a purge that is overdue would add events to the listing
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}()
	for n.Ready(t.Context()) != nil {
		select {
		case <-n.Failed():
			t.Fatal(n.Err())
		case <-time.After(5 * time.Millisecond):
		}
	}
	checkNode(t, kept, place.Client, n.Store(), n.Scheduler())
}

// checkNode holds what the node at an address answers against a listing, and uses it.
func checkNode(t *testing.T, kept keptStore, address string, store server.Store, scheduler firn.Scheduler) {
	t.Helper()
	want, err := os.ReadFile(kept.listed)
	if err != nil {
		t.Fatal(err)
	}
	db := servertest.Dial(t, address, client.Options{Token: adminToken, Timeout: time.Minute})
	listed := listing(t, store, scheduler)
	if kept.version4 {
		listed += listingVersion4(t, db)
	}
	version5 := strings.Contains(string(want), "\n"+version5Heading+"\n")
	if version5 {
		listed += listingVersion5(t, db)
	}
	version6 := strings.Contains(string(want), "\n"+version6Heading+"\n")
	if version6 {
		listed += listingVersion6(t, db)
	}
	version7 := strings.Contains(string(want), "\n"+version7Heading+"\n")
	if version7 {
		listed += listingVersion7(t, db)
	}
	got, lines := strings.Split(listed, "\n"), strings.Split(string(want), "\n")
	for i := range max(len(got), len(lines)) {
		if i >= min(len(got), len(lines)) || got[i] != lines[i] {
			t.Errorf("%s has %d lines, and the node lists %d. From line %d on they differ:\n%s\nhere\n%s", kept.listed, len(lines), len(got), i+1,
				strings.Join(lines[i:min(i+3, len(lines))], "\n"), strings.Join(got[i:min(i+3, len(got))], "\n"))
			break
		}
	}
	uses(t, store, address)
	firesDeadlines(t, store, scheduler)
	if kept.bucket != "" {
		verifyArchive(t, db)
	}
	if kept.version4 {
		usesVersion4(t, db)
	}
	if version5 {
		usesVersion5(t, db)
	} else if kept.version4 {
		keepsBinaryNumbers(t, db)
	}
	if version6 {
		usesVersion6(t, db)
	}
	if version7 {
		usesVersion7(t, db)
	}
}

// firesDeadlines shows that a payment stops a deadline of the release, if it has some, even
// when it is truncated after the upgrade.
func firesDeadlines(t *testing.T, db server.Store, scheduler firn.Scheduler) {
	t.Helper()
	ctx := t.Context()
	if _, err := scheduler.Schedule(ctx, "paid/1"); errors.Is(err, firn.ErrNotFound) {
		return
	}
	_, upgraded := db.Append(ctx, firn.UnlessHas("unpaid-1", "Paid")) // waits for the cluster version
	_, truncated := db.Change(ctx, "paid-1", firn.Any, firn.Truncate{Before: 2})
	_, moved := db.Append(ctx, firn.RescheduleIn("paid/1", 0), firn.RescheduleIn("unpaid/1", 0))
	if err := errors.Join(upgraded, truncated, moved, scheduler.ResumeSchedules(ctx)); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]firn.ScheduleState{"paid/1": firn.ScheduleSkipped, "unpaid/1": firn.ScheduleFired} {
		info, err := scheduler.Schedule(ctx, key)
		for ; info.State == firn.SchedulePending; info, err = scheduler.Schedule(ctx, key) {
			time.Sleep(5 * time.Millisecond)
		}
		if info.State != want {
			t.Errorf("the schedule %s is %v (%v), want %v", key, info.State, err, want)
		}
	}
}

// uses has a store that a release has filled do what that release would have done.
func uses(t *testing.T, db server.Store, address string) {
	t.Helper()
	for e, err := range db.Read(t.Context(), firn.Query{Stream: "order-0", Raw: true, Limit: 1}) {
		if err != nil {
			t.Fatal(err)
		}
		again := firn.Draft{ID: e.ID, Type: e.Type, Schema: e.Schema, ContentType: e.ContentType, Data: e.Data, Metadata: e.Metadata}
		if done, err := db.Append(t.Context(), firn.To(e.Stream, firn.Any, again)); err != nil || !done.Repeated || done.Position != e.Position {
			t.Errorf("an append of the release, repeated: %+v, %v", done, err)
		}
	}
	done, err := db.Append(t.Context(), firn.To("order-0", firn.Exists, firn.Draft{Type: "After"}), firn.To("order-9", firn.None, firn.Draft{Type: "After"}))
	if err != nil {
		t.Fatal(err)
	}
	if head, _, err := db.Head(t.Context(), firn.Consistency{}); err != nil || head < done.Position {
		t.Errorf("after an append up to %d the head is %d: %v", done.Position, head, err)
	}
	for stream, refusal := range map[string]error{"order-4": firn.ErrTombstoned, "invoice-1": firn.ErrInvalid} {
		if _, err := db.Append(t.Context(), firn.To(stream, firn.Any, unfit)); !errors.Is(err, refusal) {
			t.Errorf("appending to %s: %v, want %v", stream, err, refusal)
		}
	}
	consumer, err := db.Consume(t.Context(), "mail", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	for d, err := range consumer.Deliveries(t.Context()) {
		if err == nil {
			err = consumer.Settle(t.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Ack})
		}
		if err != nil {
			t.Error(err)
		}
		break
	}
	for token, access := range map[string]error{adminToken: nil, "": firn.ErrUnauthenticated} {
		c, err := client.Dial(t.Context(), address, client.Options{Token: token})
		if err == nil {
			_, _, err = c.Head(t.Context(), firn.Consistency{})
			c.Close()
		}
		if !errors.Is(err, access) {
			t.Errorf("with the token %q: %v, want %v", token, err, access)
		}
	}
}
