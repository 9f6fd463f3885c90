package strictfs

import (
	"io"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

func TestRules(t *testing.T) {
	var isRefused bool
	refuse := func(string) { isRefused = true }
	for disk, fs := range map[string]vfs.FS{"memory": wrap(vfs.NewMem(), refuse), "disk": onDisk(vfs.Default, refuse)} {
		opens := map[string]func(string) (io.Closer, error){
			"closed": func(string) (io.Closer, error) { return io.NopCloser(nil), nil },
			"read":   func(name string) (io.Closer, error) { return fs.Open(name) },
			"write":  func(name string) (io.Closer, error) { return fs.OpenReadWrite(name, vfs.WriteCategoryUnspecified) },
			"lock":   fs.Lock,
		}
		for _, test := range []struct {
			name          string
			change        func(file string) error
			allowsReaders bool
		}{
			{"remove", fs.Remove, true},
			{"create again", func(file string) error { return diskfs.Write(fs, file, nil) }, true},
			{"rename", func(file string) error { return fs.Rename(file, file+"3") }, true},
			{"rename over", func(file string) error { return fs.Rename(file+"2", file) }, false},
			{"remove the directory", func(file string) error { return fs.RemoveAll(filepath.Dir(file)) }, false},
			{"rename the directory", func(file string) error { return fs.Rename(filepath.Dir(file), filepath.Dir(file)+"2") }, false},
		} {
			for how, open := range opens {
				file := filepath.Join(t.TempDir(), "dir", "file")
				must(t, fs.MkdirAll(filepath.Dir(file), 0o700))
				for _, name := range []string{file, file + "2"} {
					f, err := fs.Create(name, vfs.WriteCategoryUnspecified)
					must(t, err)
					must(t, f.Close())
				}
				f, err := open(file)
				must(t, err)
				isRefused = false
				must(t, test.change(file))
				if isAllowed := how == "closed" || how == "read" && test.allowsReaders; isRefused == isAllowed {
					t.Errorf("%s, %s, %s: refused is %v", disk, how, test.name, isRefused)
				}
				must(t, f.Close())
			}
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
