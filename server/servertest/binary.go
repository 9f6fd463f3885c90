package servertest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

const mainPackage = "github.com/firndb/firn/cmd/firn"

// binary builds the command once, for all tests of a package's run.
var binary = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "firn-servertest-*")
	if err != nil {
		return "", err
	}
	built.Store(&dir)
	path := filepath.Join(dir, "firn")
	// Unlike go build, go run keeps what it has linked for the next time.
	out, err := exec.Command("go", "run", "-exec", "cp", mainPackage, path).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("go run: %w\n%s", err, out)
	}
	return path, dependOnSources()
})

// dependOnSources reads the directories of the command's packages. go test reuses a result until a
// package that the test imports or a file that it has read changes, and no test can import the command.
func dependOnSources() error {
	dirs, err := exec.Command("go", "list", "-deps", "-f", "{{if and .Module .Module.Main}}{{.Dir}}{{end}}", mainPackage).Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	for dir := range strings.Lines(string(dirs)) {
		if _, err := os.ReadDir(strings.TrimSpace(dir)); err != nil {
			return err
		}
	}
	return nil
}

// built is the directory that binary has made.
var built atomic.Pointer[string]

func removeBinary() {
	if dir := built.Load(); dir != nil {
		os.RemoveAll(*dir)
	}
}

// Binary returns the path of the firn command, built from these sources.
func Binary(t testing.TB) string {
	t.Helper()
	path, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	return path
}
