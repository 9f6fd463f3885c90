//go:build unix

package subshell

import (
	"context"
	"os/exec"
	"syscall"
)

// Terminal is the file from which a process reads its user's keys.
const Terminal = "/dev/tty"

// Foreground makes a command for the shell that shares the terminal. The shell outlives a Ctrl-C that
// is meant for the command.
func Foreground(line string) *exec.Cmd { return exec.Command("/bin/sh", "-c", "trap : INT; "+line) }

// Background makes a command for the shell, in a process group of its own: a signal
// from the terminal is not for it, and it is killed whole when ctx ends.
func Background(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", line)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}
