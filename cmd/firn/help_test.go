//go:build integration

package main

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

func TestHelpFitsTerminal(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.terminal, c.width = true, 80
	if out := c.ok([]string{}...); strings.Count(out, "\n") > 22 || !strings.HasPrefix(out, overview) {
		t.Errorf("firn prints:\n%s", out)
	}
	if out := c.ok("--help"); !strings.HasPrefix(out, overview) {
		t.Errorf("firn --help prints:\n%s", out)
	}
	root := newRootCommand(c.console("", new(bytes.Buffer), new(bytes.Buffer)))
	for _, name := range regexp.MustCompile(`(?m)^  (\w+)`).FindAllStringSubmatch(overview, -1) {
		if !slices.ContainsFunc(root.Commands(), func(cmd *cobra.Command) bool { return cmd.Name() == name[1] }) {
			t.Errorf("the overview lists %s, which is not a command", name[1])
		}
	}
	sortedWords := func(text string) []string {
		return slices.DeleteFunc(slices.Sorted(strings.FieldsSeq(strings.ReplaceAll(text, "|", " | "))), func(word string) bool { return word == `\` || word == "#" })
	}
	eachCommand(root, func(cmd *cobra.Command) {
		help := cmdline.Help(cmd, 80)
		for line := range strings.SplitSeq(help, "\n") {
			if textwidth.Of(line) > 80 {
				t.Errorf("%s: too wide: %s", cmd.CommandPath(), line)
			}
		}
		if !slices.Equal(sortedWords(help), sortedWords(cmdline.Help(cmd, 1000))) {
			t.Errorf("%s: wrapping changes the words:\n%s", cmd.CommandPath(), help)
		}
	})
}

// TestHelp holds that every command explains itself, and that help is no error.
func TestHelp(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for _, words := range [][]string{{}, {"help"}, {"--help"}, {"help", "append"}, {"cluster"}, {"completion", "bash"}} {
		if r := c.run("", words...); r.status != exitDone || r.out == "" || r.err != "" {
			t.Errorf("firn %v: exit %d, %d bytes on stdout, %q on stderr", words, r.status, len(r.out), r.err)
		}
	}
	eachCommand(newRootCommand(c.console("", new(bytes.Buffer), new(bytes.Buffer))), func(cmd *cobra.Command) {
		if cmd.Short == "" {
			t.Errorf("%s does not say what it does", cmd.CommandPath())
		}
	})
}
