//go:build integration && released

package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// releasedPage returns what a pattern finds on a page of the newest release.
func releasedPage(t *testing.T, name, pattern string) [][]string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(testenv.Released(t), "docs", name))
	found := regexp.MustCompile(pattern).FindAllStringSubmatch(string(page), -1)
	if err != nil || len(found) == 0 {
		t.Fatalf("docs/%s of the release has nothing like %s: %v", name, pattern, err)
	}
	return found
}

// releasedCommands returns the headings of the commands' pages. Up to 0.6, they were all on one page.
func releasedCommands(t *testing.T) (headings [][]string) {
	t.Helper()
	const heading = `(?m)^##? (firn [a-z -]+)$`
	pages, _ := fs.Glob(os.DirFS(filepath.Join(testenv.Released(t), "docs")), "generated/cli/*.md")
	if len(pages) == 0 {
		return releasedPage(t, "reference/cli.md", heading)
	}
	for _, page := range pages {
		if page != "generated/cli/flags.md" {
			headings = append(headings, releasedPage(t, page, heading)...)
		}
	}
	return headings
}

// TestReleasedCommands asks the newest release for the help of each command, and
// tries whether all that it says can still be typed, and means the same.
func TestReleasedCommands(t *testing.T) {
	t.Parallel()
	root := newRootCommand(newCLI(t).console("", new(bytes.Buffer), new(bytes.Buffer)))
	for _, heading := range append([][]string{{"", "firn"}}, releasedCommands(t)...) {
		words := strings.Fields(heading[1])
		help, err := exec.Command(filepath.Join(testenv.Released(t), "firn"), append(words[1:], "--help")...).Output()
		if err != nil {
			t.Fatalf("%s --help: %v", heading[1], err)
		}
		cmd, rest, err := root.Find(words[1:]) // also by an alias
		if err != nil || len(rest) > 0 {
			t.Errorf("%s is gone", heading[1])
			continue
		}
		checkFlags(t, cmd, string(help))
		checkArguments(t, cmd, heading[1], string(help))
	}
}

// flagLine is a flag as help shows it: shorthand, name, kind of value, default.
var flagLine = regexp.MustCompile(`(?m)^ +(?:-(\w), )?--([a-z-]+)(?: (\S+))?  .*?(?: \(default ([^: ][^ )]*)\))?$`)

func checkFlags(t *testing.T, cmd *cobra.Command, help string) {
	t.Helper()
	_, flags, _ := strings.Cut(help, "\nFlags:\n")
	flags, _, _ = strings.Cut(flags, "\nGlobal Flags:\n") // those of the root

	// Join the lines of each wrapped description.
	flags = regexp.MustCompile(`\n {8,}`).ReplaceAllString(flags, "  ")
	flags = strings.ReplaceAll(flags, "(default  ", "(default ")
	for _, was := range flagLine.FindAllStringSubmatch(flags, -1) {
		f := cmd.Flag(was[2])
		if was[2] == "help" { // which cobra adds when a command runs
			continue
		} else if f == nil {
			t.Errorf("%s --%s is gone", cmd.CommandPath(), was[2])
			continue
		}
		shown, one := *f, pflag.NewFlagSet("", pflag.ContinueOnError)
		shown.Hidden, shown.Deprecated = false, "" // it may be, as long as it works
		one.AddFlag(&shown)
		now := flagLine.FindStringSubmatch(one.FlagUsages())
		if was[4] == "" && strings.Contains(was[0], "default") { // told in words, which may be others
			now[4] = ""
		}
		if !slices.Equal(now[1:], was[1:]) {
			t.Errorf("%s --%s was %q (shorthand, name, kind, default), and is %q", cmd.CommandPath(), was[2], was[1:], now[1:])
		}
	}
}

// checkArguments tries as many arguments as the usage line of the help shows.
func checkArguments(t *testing.T, cmd *cobra.Command, path, help string) {
	t.Helper()
	_, usage, _ := strings.Cut(help, "\nUsage:\n  "+path)
	usage, _, _ = strings.Cut(usage, "\n\n")
	usage, _, _ = strings.Cut(usage, "\n  firn ")
	usage = strings.ReplaceAll(usage, "\n  ", " ") // it may be wrapped
	if cmd.Args == nil {
		return
	}
	usage = regexp.MustCompile(`^ [a-z]+(\|[a-z]+)+ `).ReplaceAllString(usage, " ") // subcommands are no arguments
	optional := len(regexp.MustCompile(`\[[A-Z]`).FindAllString(usage, -1))
	usage = regexp.MustCompile(`\[.*?\]|\(--.*?\)|--[a-z-]+( \S+)?`).ReplaceAllString(usage, "")
	usage, _, _ = strings.Cut(usage, " | ")
	for n := len(strings.Fields(usage)); optional >= 0; n, optional = n+1, optional-1 {
		if err := cmd.Args(cmd, slices.Repeat([]string{"x"}, n)); err != nil {
			t.Errorf("%s took %d arguments: %v", cmd.CommandPath(), n, err)
		}
	}
}

// TestReleasedErrors holds the kinds of errors, and what scripts see of them, against
// the list of the newest release.
func TestReleasedErrors(t *testing.T) {
	t.Parallel()
	for _, row := range releasedPage(t, "errors.md", `(?m)^\| (\d+) \| \[([a-z-]+)\]\S* \| (\S+) \| (\d)(?:, on reads (\d))? \|`) {
		var kind firn.Kind
		fmt.Sscan(row[1], &kind)
		err := &firn.Error{Kind: kind}
		status, appending := fmt.Sprint(statusOf(err)), fmt.Sprint(statusOf(conflicting(err)))
		if row[5] == "" {
			row[5] = row[4]
		}
		if now := []string{row[0], row[1], kind.String(), fmt.Sprint(err.Retry()), appending, status}; !slices.Equal(now, row) {
			t.Errorf("an error was %q (number, name, retry, exit status, on reads), and is %q", row[1:], now[1:])
		}
	}
}
