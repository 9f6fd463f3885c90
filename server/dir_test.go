//go:build integration

package server

import (
	"errors"
	"io"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// A node that was set up in a new directory still has it after a power loss. (Its
// files were synced, and the directory's own name was not: everything that had
// been acknowledged was gone with it.)
func TestNewDirectoryIsDurable(t *testing.T) {
	for _, made := range []bool{false, true} {
		disk := vfs.NewCrashableMem()
		if made { // by an earlier start, which ended at once
			if err := diskfs.MakeDir(disk, "a/b"); err != nil {
				t.Fatal(err)
			}
			if err := disk.MkdirAll("a/b/c", 0o755); err != nil {
				t.Fatal(err)
			}
		}
		d, err := openDir(disk, "a/b/c", "n1")
		if err != nil || !d.fresh {
			t.Fatalf("a new directory is not fresh: %v", err)
		}
		if err := d.claim("n1", made); err != nil {
			t.Fatal(err)
		}
		again, err := openDir(disk.CrashClone(vfs.CrashCloneCfg{}), "a/b/c", "n1")
		if err != nil || again.fresh {
			t.Errorf("after the power loss the directory is fresh, or not opened: %v", err)
		} else if again.replica != made {
			t.Errorf("after the power loss it is of a replica: %t", again.replica)
		}
		if err == nil {
			err = again.close()
		}
		if err != nil {
			t.Error(err)
		}
	}
}

// Whichever bit of a directory's identity is flipped, it stays the node's own. (A
// flipped bit once made it another node's, or a later release's.)
func TestFlippedIdentity(t *testing.T) {
	for _, name := range []string{identityFile, identityCopy} {
		for bit := 0; ; bit++ {
			disk := vfs.NewMem()
			d, err := openDir(disk, "data", "n1")
			if err != nil {
				t.Fatal(err)
			}
			if err := d.claim("n1", true); err != nil {
				t.Fatal(err)
			}
			b := readFile(t, disk, d.sub(name))
			if bit == 8*len(b) {
				break
			}
			b[bit/8] ^= 1 << (bit % 8)
			if err := errors.Join(d.write(name, b), d.close()); err != nil {
				t.Fatal(err)
			}
			again, err := openDir(disk, "data", "n1")
			if err != nil || again.fresh || !again.replica {
				t.Fatalf("with bit %d of %s flipped the directory is another one: %v", bit, name, err)
			}
		}
	}
}

func readFile(t *testing.T, disk vfs.FS, path string) []byte {
	t.Helper()
	f, err := disk.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// The ballast is asked for and not written, unless the file system refuses that.
func TestBallast(t *testing.T) {
	disk, dir := vfs.Default, t.TempDir()
	d, err := openDir(disk, dir, "n1")
	if err != nil {
		t.Fatal(err)
	}
	defer d.close()
	if err := d.takeBallast(0); err != nil {
		t.Fatal(err)
	}
	if info, err := disk.Stat(d.sub(ballastFile)); err != nil || info.Size() != ballastBytes {
		t.Errorf("the ballast: %v, %v; want %d bytes", info, err, ballastBytes)
	}
	d.dropBallast()
	if _, err := disk.Stat(d.sub(ballastFile)); err == nil {
		t.Error("the ballast is still there")
	}

	for _, refused := range []error{nil, errors.ErrUnsupported} {
		f := &countingFile{refused: refused}
		if err := fillBallast(f); err != nil {
			t.Fatal(err)
		}
		want := [2]int{0, ballastBytes} // preallocated, written
		if refused == nil && runtime.GOOS == "linux" {
			want = [2]int{ballastBytes, 1}
		}
		if got := [2]int{f.preallocated, f.written}; got != want {
			t.Errorf("where Preallocate returns %v: %v bytes preallocated and written, want %v", refused, got, want)
		}
	}
}

// countingFile counts what is asked of a file.
type countingFile struct {
	vfs.File
	refused               error
	preallocated, written int
}

func (f *countingFile) Preallocate(_, n int64) error {
	if f.refused == nil {
		f.preallocated += int(n)
	}
	return f.refused
}

func (f *countingFile) Write(b []byte) (int, error) {
	f.written += len(b)
	return len(b), nil
}

func (f *countingFile) WriteAt(b []byte, _ int64) (int, error) { return f.Write(b) }

type deniesLocks struct{ vfs.FS }

func (deniesLocks) Lock(name string) (io.Closer, error) {
	return nil, &os.PathError{Op: "open", Path: name, Err: os.ErrPermission}
}

func TestDirectoryOfAnotherUser(t *testing.T) {
	if _, err := openDir(deniesLocks{vfs.NewMem()}, "data", "n1"); err == nil || !strings.Contains(err.Error(), "chown") {
		t.Errorf("got %v", err)
	}
}
