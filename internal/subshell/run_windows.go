package subshell

import (
	"context"
	"os/exec"
	"strconv"
	"syscall"
)

// Terminal is the file from which a process reads its user's keys.
const Terminal = "CONIN$"

// Foreground makes a command for the shell that shares the terminal.
func Foreground(line string) *exec.Cmd { return command(context.Background(), line) }

// Background makes a command for the shell, in a process group of its own: Ctrl-C is not for it,
// and it is killed with its children when ctx ends.
func Background(ctx context.Context, line string) *exec.Cmd {
	cmd := command(ctx, line)
	cmd.SysProcAttr.CreationFlags = syscall.CREATE_NEW_PROCESS_GROUP
	cmd.Cancel = func() error { return exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(cmd.Process.Pid)).Run() }
	return cmd
}

// command passes the line as it is. Go would escape its quotes with backslashes, which cmd.exe does
// not understand. /S makes cmd.exe remove only the outer pair.
func command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "cmd")
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd /S /C "` + line + `"`}
	return cmd
}
