//go:build integration && linux

package bench

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// A process that fails ends its scope, which stops the others and leaves no directory.
func TestScopeEndsWithAProcess(t *testing.T) {
	t.Parallel()
	r, other := &Runner{Dir: t.TempDir()}, exec.Command("sleep", "600")
	err := r.Scope(t.Context(), "part", func(ctx context.Context, r *Runner) error {
		for _, cmd := range []*exec.Cmd{other, exec.Command("sh", "-c", "echo no $((6 * 7)) >&2; exit 3")} {
			if _, err := r.Start(cmd, os.Interrupt); err != nil {
				return err
			}
		}
		<-ctx.Done()
		return ctx.Err()
	})
	if err == nil || !strings.HasPrefix(err.Error(), "part: ") || !strings.Contains(err.Error(), "exit status 3: no 42") {
		t.Errorf("got %v; want the scope's name, and what the process printed", err)
	}
	if left, err := os.ReadDir(r.Dir); err != nil || len(left) > 0 || other.ProcessState == nil {
		t.Errorf("it left %v (error: %v), and the other process is %v", left, err, other.ProcessState)
	}
}
