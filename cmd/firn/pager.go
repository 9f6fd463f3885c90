package main

import (
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strings"

	"github.com/firndb/firn/internal/subshell"
)

// page prints a long text. On a terminal it uses the user's pager, unless that fails.
func (c *console) page(text string) error {
	isInteractive := c.terminalOut && c.terminalIn && c.env("TERM") != "dumb"
	if isInteractive && c.runPager(text) == nil {
		return nil
	}
	_, err := io.WriteString(c.out, text)
	return err
}

func (c *console) runPager(text string) error {
	command := strings.TrimSpace(c.env("PAGER"))
	pager := exec.Command("less", "-FX") // which ends at once if the text fits, and leaves it on the screen
	if command != "" {
		pager = subshell.Foreground(command)
	}
	pager.Stdin, pager.Stdout, pager.Stderr = strings.NewReader(text), c.out, c.err

	// If Ctrl-C ended firn, the pager would keep running and compete with the shell for input.
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	defer signal.Stop(interrupts)
	err := pager.Run()
	if len(interrupts) > 0 {
		return nil
	}
	return err
}
