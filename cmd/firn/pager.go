package main

import (
	"cmp"
	"io"
	"os/exec"
	"strings"
)

// page prints a long text. On a terminal it uses the user's pager, if that is installed.
func (c *console) page(text string) error {
	// With -F and -X, less ends at once if the text fits, and leaves it on the screen.
	words := strings.Fields(cmp.Or(c.env("PAGER"), "less -FX"))
	if c.terminalOut && c.terminalIn && len(words) > 0 {
		pager := exec.Command(words[0], words[1:]...)
		pager.Stdin, pager.Stdout, pager.Stderr = strings.NewReader(text), c.out, c.err
		if pager.Start() == nil {
			_ = pager.Wait() // however the reader leaves it, nothing has failed
			return nil
		}
	}
	_, err := io.WriteString(c.out, text)
	return err
}
