//go:build integration && released

package promises

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

var keepName = flag.String("keep", "", "the release whose directory in testdata/released is to be made, such as v1.2.0")

// TestReleaseIsKept has the binary of a release fill a directory of testdata/released: where
// none is named, one that is thrown away, so that the next release finds this whole.
func TestReleaseIsKept(t *testing.T) {
	t.Parallel()
	kept := t.TempDir()
	if *keepName != "" {
		kept = filepath.Join(released, *keepName)
		if err := os.Mkdir(kept, 0o755); err != nil {
			t.Fatalf("what a release has stored never changes: %v", err)
		}
		t.Cleanup(func() {
			if t.Failed() {
				os.RemoveAll(kept)
			}
		})
	}
	keep(t, kept, releasedProgram(t))
}

func releasedProgram(t *testing.T) string { return filepath.Join(testenv.Released(t), "firn") }

// keep has a program fill a node that the release has created, and writes the files that the
// package's comment lists.
func keep(t *testing.T, kept, program string, flags ...string) {
	kurrent, bucket := servertest.FreeAddress(t), plainDirs{t}.TempDir()
	p := spawnWithSmallWindow(t)
	p.Use(program)
	run := func(archive string, o client.Options) *client.Client {
		p.Run(0, append([]string{"--kurrentdb", kurrent, "--scavenge", "off", "--bucket", "file://" + bucket, "--bucket-every", "100ms", archive}, flags...)...)
		p.AwaitServing(0)
		return p.DialWith(o)
	}
	stop := func() {
		if status, log := p.Stop(0); status != 0 {
			t.Fatalf("the node ended with exit status %d:\n%s", status, log)
		}
	}
	const archiving = "--archive-after=1s"
	db := run(archiving, client.Options{})
	fillArchive(t, db)
	awaitArchived(t, db, 1)
	stop()
	awaitArchived(t, run("--archive-off", client.Options{}), 0) // which retires the object
	stop()
	db = run(archiving, client.Options{})
	awaitArchived(t, db, 1)
	fill(t, db)

	fillAndList := func(db *client.Client, round, file string) {
		fillMore(t, db)
		fillVersion3(t, db, kurrent, round)
		fillVersion4(t, db, round)
		fillVersion5(t, db, program, round)
		fillVersion6(t, db, round)
		fillVersion7(t, db, round)
		listed := listing(t, db, db) + listingVersion4(t, db) + listingVersion5(t, db) + listingVersion6(t, db) + listingVersion7(t, db)
		write(t, filepath.Join(kept, file), []byte(listed))
		awaitUploaded(t, db)
	}
	asAdmin := client.Options{Token: adminToken}
	fillAndList(p.DialWith(asAdmin), "1", "stopped.txt")
	place := t.TempDir()
	servertest.Run(t, program, "", "backup", "create", place, "--addr", p.Addresses, "--token", adminToken).Want(t, 0)
	pack(t, place, filepath.Join(kept, "backup.tar.gz"))
	stop()
	pack(t, p.Dir(0), filepath.Join(kept, "stopped.tar.gz"))
	pack(t, bucket, filepath.Join(kept, "stopped-bucket.tar.gz"))

	fillAndList(run(archiving, asAdmin), "2", "killed.txt")
	p.Kill(0)
	pack(t, p.Dir(0), filepath.Join(kept, "killed.tar.gz"))
	pack(t, bucket, filepath.Join(kept, "killed-bucket.tar.gz"))
	holdsEveryKind(t, servertest.Run(t, releasedProgram(t), "", "dump", p.Dir(0)).Out)
}

// plainDirs is a test whose temporary directories are not named after it. A store records its own
// directory and that of its bucket.
type plainDirs struct{ *testing.T }

func (t plainDirs) TempDir() string {
	t.Helper()
	dir, err := os.MkdirTemp("", "firn-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// spawnWithoutDir returns a stopped node of the release, whose directory the caller creates.
func spawnWithoutDir(t *testing.T) *servertest.Processes {
	t.Helper()
	p := servertest.SpawnRelease(plainDirs{t}, releasedProgram(t), 1)
	p.Kill(0)
	if err := os.RemoveAll(p.Dir(0)); err != nil {
		t.Fatal(err)
	}
	return p
}

// spawnWithSmallWindow returns a stopped node of the release, with an empty store that archives all
// but its last [retryWindow] events. No flag sets that, and the default would take millions of events.
func spawnWithSmallWindow(t *testing.T) *servertest.Processes {
	t.Helper()
	p := spawnWithoutDir(t)
	source, err := filepath.Abs("testdata/smallwindow.go")
	if err != nil {
		t.Fatal(err)
	}
	create := exec.CommandContext(t.Context(), "go", "run", source, p.Dir(0), p.Address(0), p.Peer(0), fmt.Sprint(retryWindow))
	create.Dir = testenv.Released(t)
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", create, err, out)
	}
	return p
}

// awaitArchived waits until so many layers are in the archive, and only the others on the disk.
func awaitArchived(t *testing.T, db *client.Client, layers uint64) {
	t.Helper()
	f := filler{db, t}
	testenv.Await(t, fmt.Sprint(layers, " archived layers"), func() bool {
		status, err := db.Status(t.Context(), "")
		f.must(nil, err)
		stats, err := db.Stats(t.Context(), "")
		f.must(nil, err)
		archive := status.Bucket.Archive
		return archive != nil && archive.Layers == layers && archive.LocalLayers+layers == stats.Layers
	})
}

// awaitUploaded waits until all events can be restored from the bucket.
func awaitUploaded(t *testing.T, db *client.Client) {
	t.Helper()
	f := filler{db, t}
	head, _, err := db.Head(t.Context(), firn.Consistency{})
	f.must(nil, err)
	testenv.Await(t, "the upload of the log", func() bool {
		status, err := db.Status(t.Context(), "")
		f.must(nil, err)
		spans := status.Bucket.Spans
		return status.Bucket.Lag == 0 && len(spans) > 0 && spans[len(spans)-1].To >= head
	})
}

// holdsEveryKind holds the dump of a node against the kinds of keys and of commands
// that the release's pages list.
func holdsEveryKind(t *testing.T, dump string) {
	t.Helper()
	for _, kinds := range []struct{ page, row, shown string }{
		{"keys.md", "(?m)^\\| `([a-z])` ", `(?m)^engine .*key="%x`},
		{"command.md", `(?m)^\| [0-9]+ ([a-z ]+) \|`, `(?m)^raft item .*command="%s"`},
	} {
		page, err := os.ReadFile(filepath.Join(testenv.Released(t), "docs/internals/formats", kinds.page))
		rows := regexp.MustCompile(kinds.row).FindAllStringSubmatch(string(page), -1)
		if err != nil || len(rows) == 0 {
			t.Fatalf("docs/internals/formats/%s lists no kinds: %v", kinds.page, err)
		}
		for _, row := range rows {
			kind := strings.ReplaceAll(row[1], " ", "-")
			shown := fmt.Sprintf(kinds.shown, kind)
			switch kind {
			case "scavenge": // since cluster version 3 nodes write "scavenge at"
				continue
			case "forget-objects": // comes only once the backups that need an object are gone
				continue
			case "searched": // is shown as the item that it wraps
				shown = `(?m)^raft item .*findings=`
			case "checked": // likewise
				shown = `(?m)^raft item .*checked_with=`
			case "queued", "ahead", "dropped": // states of an aside, whose table looks the same
				shown = fmt.Sprintf(`(?m)^engine group-aside .*state="%s"`, kind)
			}
			if !regexp.MustCompile(shown).MatchString(dump) {
				t.Errorf("the node has stored no %q of docs/internals/formats/%s; have fill make one", row[1], kinds.page)
			}
		}
	}
}

func write(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := os.WriteFile(path, content, 0o644); err != nil {
		t.Fatal(err)
	}
}

// pack writes the files below a directory into an archive, but for the ballast and
// the locks.
func pack(t *testing.T, dir, path string) {
	t.Helper()
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestCompression)
	w := tar.NewWriter(z)
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == "ballast" || e.Name() == "LOCK" {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if bytes.Contains(content, []byte(t.Name())) { // as the names of its temporary directories do
			return fmt.Errorf("%s holds a path of this machine", name)
		}
		err = w.WriteHeader(&tar.Header{Name: filepath.ToSlash(name), Mode: 0o600, Size: int64(len(content))})
		if err == nil {
			_, err = w.Write(content)
		}
		return err
	})
	if err := errors.Join(err, w.Close(), z.Close()); err != nil {
		t.Fatal(err)
	}
	write(t, path, b.Bytes())
}
