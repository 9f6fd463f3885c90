//go:build unix

package dirwatch

import (
	"context"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func shell(t *testing.T, dir, script string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func start(t *testing.T, root string) (_ *Watcher, dir string) {
	t.Helper()
	dir = t.TempDir()
	shell(t, dir, "mkdir -p p/d other; echo 0 >p/d/a.yaml; echo 0 >other/b.txt")
	return New(filepath.Join(dir, root), []string{".yaml", ".sql"}), dir
}

func TestEachStepIsNoticed(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		root  string
		steps []string
	}{
		"in place":       {"p/d", []string{": >p/d/a.yaml", "echo 1 >>p/d/a.yaml", "echo 1 >p/d/Q.SQL", "rm p/d/a.yaml"}},
		"renamed over":   {"p/d", []string{"echo 1 >p/d/a.yaml___jb_tmp___; mv p/d/a.yaml___jb_tmp___ p/d/a.yaml", "echo 2 >p/d/a.yaml"}},
		"subdirectories": {"p/d", []string{"mkdir -p p/d/x/y; echo 1 >p/d/x/y/c.yaml", "mv p/d/x p/d/z", "echo 2 >p/d/z/y/c.yaml", "rm -r p/d/z"}},
		"recreated":      {"p/d", []string{"rm -r p", "mkdir -p p/d", "echo 1 >p/d/a.yaml", "mv p/d p/e; mkdir p/d", "echo 2 >p/d/a.yaml"}},
		"one file":       {"other/b.txt", []string{"echo 1 >other/c; mv other/c other/b.txt", "echo 2 >other/b.txt"}},
		"linked file":    {"p/d", []string{"ln -s ../../other/c.txt p/d/c.yaml", "echo 1 >other/c.txt", "echo 2 >other/c.txt"}},
		"linked tree":    {"p/d", []string{"ln -s .. p/d/up; ln -s ../../other p/d/o; echo 1 >other/c.yaml", "echo 2 >other/c.yaml"}},
		"linked root":    {"link", []string{"ln -s p/d link", "echo 1 >p/d/a.yaml", "rm link; ln -s other link", "echo 1 >other/c.yaml"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, dir := start(t, test.root)
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			for _, step := range test.steps {
				if err := w.Settle(ctx); err != nil || w.Changed() {
					t.Fatalf("not settled before %s: %v", step, err)
				}
				waited := make(chan error, 1)
				go func() { waited <- w.Wait(ctx) }()
				shell(t, dir, step)
				if err := <-waited; err != nil {
					t.Fatalf("%s: %v", step, err)
				}
			}
		})
	}
}

func TestOtherFilesAreNoChange(t *testing.T) {
	t.Parallel()
	w, dir := start(t, "p/d")
	if err := w.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, step := range []string{
		"echo 0 >a.yaml", "cp a.yaml b; mv b a.yaml", "touch 4913 .a.yaml.swp a.yaml~ '#a.yaml#' a.yaml___jb_tmp___ a.yaml___jb_old___",
		"ln -s user@host.1 .#a.yaml", "mkdir empty .git; touch .git/x.yaml", "mkfifo pipe.yaml", "touch ../beside.yaml",
	} {
		if shell(t, filepath.Join(dir, "p/d"), step); w.Changed() {
			t.Fatal(step)
		}
	}
}

// What was read between the two writes must not count as current.
func TestAChangeThatIsUndoneStaysAChange(t *testing.T) {
	t.Parallel()
	w, dir := start(t, "p/d")
	if err := w.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, step := range []string{": >p/d/a.yaml", "echo 0 >p/d/a.yaml"} {
		if shell(t, dir, step); !w.Changed() {
			t.Fatal(step)
		}
	}
}
