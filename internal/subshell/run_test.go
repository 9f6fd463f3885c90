//go:build integration

package subshell_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/subshell"
)

const childVariable = "SHELL_TEST_CHILD"

// As a child, the test's program prints its arguments, and then waits if the variable says so.
func TestMain(m *testing.M) {
	if pause, err := time.ParseDuration(os.Getenv(childVariable)); err == nil {
		fmt.Println(strings.Join(os.Args[1:], "|"))
		time.Sleep(pause)
		return
	}
	m.Run()
}

// childLine is the same for the shells of all systems. Because of its second command, the shell stays the parent.
func childLine(t *testing.T, pause string) string {
	t.Helper()
	t.Setenv(childVariable, pause)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return `"` + self + `" "two words" three && exit 0`
}

func TestQuotesReachTheShell(t *testing.T) {
	if out, err := subshell.Foreground(childLine(t, "0s")).CombinedOutput(); err != nil || string(out) != "two words|three\n" {
		t.Errorf("got %q, %v", out, err)
	}
}

func TestBackgroundEndsWithItsChildren(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cmd := subshell.Background(ctx, childLine(t, "10m"))
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(stdout).ReadString('\n'); line != "two words|three\n" {
		t.Fatalf("got %q, %v", line, err)
	}
	cancel()
	defer time.AfterFunc(time.Minute, func() { _ = stdout.Close() }).Stop()
	if _, err := io.Copy(io.Discard, stdout); err != nil {
		t.Errorf("the child still holds its output open: %v", err)
	}
	if err := cmd.Wait(); err == nil {
		t.Error("the killed command has succeeded")
	}
}
