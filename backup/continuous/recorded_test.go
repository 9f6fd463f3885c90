//go:build integration

package continuous_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/testing/testenv"
)

var record = flag.String("record", "", "record a bucket of these sources as testdata/NAME; those that are there never change")

// TestRecordedBuckets restores what earlier releases have uploaded. The hash chain proves that their
// entries are applied as they were then.
func TestRecordedBuckets(t *testing.T) {
	if *record != "" {
		t.Run("record", recordBucket)
		t.Run("record an archive", recordArchive)
	}
	wanted := must(filepath.Glob("testdata/*.txt"))
	if len(wanted) == 0 {
		t.Fatal("no bucket is recorded")
	}
	for _, file := range wanted {
		dir, done, err := restoreAt(t, recordedBucket(file[:len(file)-len(".txt")]), "", end, "")
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		if got, want := restoredHash(t, dir, done.Position)+"\n", must(os.ReadFile(file)); got != string(want) {
			t.Errorf("%s: got %swant %s", file, got, want)
		}
	}
}

func recordedBucket(dir string) bucket.Bucket {
	return must(bucket.Open(bucket.Options{URL: "file://" + filepath.ToSlash(must(filepath.Abs(dir)))}))
}

func recordBucket(t *testing.T) {
	c, ctx := newWorld(t).start(1), t.Context()
	c.rounds(3)
	c.nextBase()
	for class, source := range map[firn.DefinitionClass]string{
		firn.FoldDefinition:     "fold: d\ncategory: s\non: {T: .n += 1}",
		firn.ViewDefinition:     "view: d\ncategory: s\nfold: merge\ncolumns: {n: integer}",
		firn.UpcasterDefinition: "upcaster: d\ncategory: s\nsteps: [{type: Old, from: 1, to: 1, renameType: T}]",
	} {
		must(c.db.Define(ctx, class, "d", []byte(source), firn.None))
	}
	must(c.db.CreateGroup(ctx, firn.Group{Name: "g", Category: "s"}))
	booked := firn.To("room-1", firn.None, firn.Draft{Type: "Booked", Tags: []string{"room:1"}})
	must(c.db.Append(ctx, booked, firn.ScheduleIn("room-1/expiry", time.Hour, firn.To("room-1", firn.Any, firn.Draft{Type: "Expired"}))))
	for i, change := range []firn.Life{firn.Delete{}, firn.Tombstone{}, firn.Truncate{Before: 2}, firn.Limits{MaxCount: 3}} {
		must(c.db.Change(ctx, fmt.Sprint("s-", i), firn.Any, change))
	}
	must(c.db.Scavenge(ctx, firn.ID{}, nil))
	last := must(c.db.Append(ctx, firn.To("s-4", firn.Exists, firn.Draft{Type: "T"}))).Position
	c.awaitBackup()
	c.save(*record, eventsHash(ctx, c.db, last))
}

// recordArchive records a base with archived layers, and a log that archives and rewrites some.
func recordArchive(t *testing.T) {
	w := newWorld(t)
	w.archives = true
	c, _ := w.withArchive(1)
	must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil))
	c.append(40, "x")
	c.awaitArchived(3)
	must(c.db.Change(t.Context(), "s-0", firn.Any, firn.Delete{}))
	must(c.db.Scavenge(t.Context(), firn.ID{}, nil))
	testenv.Await(c.t, "new objects", func() bool { return c.archiveStatus().Retired >= 2 })
	c.save(*record+"-archive", c.backedUp().hash)
}

func (c *cluster) save(name, want string) {
	c.stopAll()
	dir := filepath.Join("testdata", name)
	check(os.MkdirAll("testdata", 0o755))
	check(os.Mkdir(dir, 0o755))
	for _, name := range c.names("") {
		content := c.content(name)
		check(recordedBucket(dir).Put(c.t.Context(), name, bytes.NewReader(content), int64(len(content))))
	}
	check(os.WriteFile(dir+".txt", []byte(want+"\n"), 0o644))
}
