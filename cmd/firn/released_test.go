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

// releasedCommands returns the headings of the commands' pages.
func releasedCommands(t *testing.T) (headings [][]string) {
	t.Helper()
	const heading = `(?m)^##? (firn [a-z -]+)$`
	pages, err := fs.Glob(os.DirFS(filepath.Join(testenv.Released(t), "docs")), "generated/cli/*.md")
	if len(pages) == 0 {
		t.Fatalf("the release has no pages of commands: %v", err)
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
		for _, alias := range aliasesIn(string(help)) {
			findCommand(t, root, append(slices.Clone(words[:len(words)-1]), alias))
		}
		cmd := findCommand(t, root, words)
		if cmd == nil {
			continue
		}
		checkFlags(t, cmd, string(help))
		checkArguments(t, cmd, heading[1], string(help))
	}
}

// findCommand returns nil if the command is gone.
func findCommand(t *testing.T, root *cobra.Command, words []string) *cobra.Command {
	t.Helper()
	cmd, rest, err := root.Find(words[1:])
	if err != nil || len(rest) > 0 {
		name := strings.Join(words, " ")
		testenv.Broken(t, name+" is gone", name)
		return nil
	}
	return cmd
}

func aliasesIn(help string) []string {
	_, names, _ := strings.Cut(help, "\nAliases:\n")
	names, _, _ = strings.Cut(names, "\n")
	return strings.Split(names, ", ")[1:] // the first is the command's own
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
		f, name := cmd.Flag(was[2]), cmd.CommandPath()+" --"+was[2]
		if was[2] == "help" { // which cobra adds when a command runs
			continue
		} else if f == nil {
			testenv.Broken(t, name+" is gone", name)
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
			testenv.Broken(t, fmt.Sprintf("%s was %q (shorthand, name, kind, default), and is %q", name, was[1:], now[1:]), name)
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
			testenv.Broken(t, fmt.Sprintf("%s took %d arguments: %v", path, n, err), path)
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
			testenv.Broken(t, fmt.Sprintf("an error was %q (number, name, retry, exit status, on reads), and is %q", row[1:], now[1:]), row[2])
		}
	}
}
