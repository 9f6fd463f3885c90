//go:build released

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
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testenv"
	"github.com/firndb/firn/server/servertest"
)

var keepName = flag.String("keep", "", "the release whose directory in testdata/released is to be made, such as v1.2.0")

// TestReleaseIsKept has the binary of a release fill a directory of testdata/released: where
// none is named, one that is thrown away, so that the next release finds this whole.
func TestReleaseIsKept(t *testing.T) {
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
	program := filepath.Join(testenv.Released(t), "firn")
	kurrent := servertest.FreeAddress(t)
	p := servertest.SpawnRelease(t, program, 1, "--kurrentdb", kurrent)
	fill(t, p.Dial())
	asAdmin := client.Options{Token: adminToken}
	db := p.DialWith(asAdmin)
	fillMore(t, db)
	fillVersion3(t, db, kurrent, "1")
	write(t, filepath.Join(kept, "stopped.txt"), []byte(listing(t, db, db)))
	place := t.TempDir()
	servertest.Run(t, program, "", "backup", place, "--addr", p.Addresses, "--token", adminToken).Want(t, 0)
	pack(t, place, filepath.Join(kept, "backup.tar.gz"))
	if status, log := p.Stop(0); status != 0 {
		t.Fatalf("the node ended with exit status %d:\n%s", status, log)
	}
	pack(t, p.Dir(0), filepath.Join(kept, "stopped.tar.gz"))

	p.Run(0, "--kurrentdb", kurrent)
	p.AwaitServing(0)
	db = p.DialWith(asAdmin)
	fillMore(t, db)
	fillVersion3(t, db, kurrent, "2")
	write(t, filepath.Join(kept, "killed.txt"), []byte(listing(t, db, db)))
	p.Kill(0)
	pack(t, p.Dir(0), filepath.Join(kept, "killed.tar.gz"))
	holdsEveryKind(t, servertest.Run(t, program, "", "dump", p.Dir(0)).Out)
}

// holdsEveryKind holds the dump of a node against the kinds of keys and of commands
// that the release's pages list.
func holdsEveryKind(t *testing.T, dump string) {
	t.Helper()
	for _, kinds := range []struct{ page, row, shown string }{
		{"keys.md", "(?m)^\\| `([a-z])` ", `(?m)^engine .*key="%x`},
		{"command.md", `(?m)^\| [0-9]+ ([a-z ]+) \|`, `(?m)^raft item .*command="%s"`},
	} {
		page, err := os.ReadFile(filepath.Join(testenv.Released(t), "docs/formats", kinds.page))
		rows := regexp.MustCompile(kinds.row).FindAllStringSubmatch(string(page), -1)
		if err != nil || len(rows) == 0 {
			t.Fatalf("docs/internals/formats/%s lists no kinds: %v", kinds.page, err)
		}
		for _, row := range rows {
			kind := strings.ReplaceAll(row[1], " ", "-")
			if kind == "scavenge" { // since cluster version 3 nodes write "scavenge at"
				continue
			}
			if !regexp.MustCompile(fmt.Sprintf(kinds.shown, kind)).MatchString(dump) {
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
