package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/cpuguy83/go-md2man/v2/md2man"
	"github.com/spf13/cobra"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

// helpFiles returns the manual page and the shell completions.
func helpFiles(b *binary) ([]file, error) {
	// The scripts ask the installed firn for its commands, so they depend only on its name.
	firn := &cobra.Command{Use: "firn"}
	var bash, zsh, fish bytes.Buffer
	page, err := manual(b)
	err = errors.Join(err, firn.GenBashCompletionV2(&bash, true), firn.GenZshCompletion(&zsh), firn.GenFishCompletion(&fish, true))
	return []file{
		{Name: "firn.1.gz", Data: archive.Gzip(page)},
		{Name: "completions/firn.bash", Data: bash.Bytes()},
		{Name: "completions/firn.zsh", Data: zsh.Bytes()},
		{Name: "completions/firn.fish", Data: fish.Bytes()},
	}, err
}

const manualFrame = `# FIRN 1 %s "Firn %s"

## NAME

firn - an event-sourcing database

## SYNOPSIS

**firn** *command* [*arguments*] [*flags*]

## COMMANDS

%s

## EXIT STATUS

%s

## FILES

/etc/firn/firn.yaml
: The settings of firn.service.

/etc/firn/firn.env
: Its environment, with the credentials for object storage.

/var/lib/firn
: Its data.

## SEE ALSO

**firn docs** lists, prints and searches the whole manual.
`

var (
	exitStatuses = regexp.MustCompile(`(?s)\n## Exit status\n\n(.*?)\n\n`)
	pageStart    = regexp.MustCompile(`(?m)^(?:<!--.*\n#|##) `)
	tableHead    = regexp.MustCompile(`(?m)^\|.*\n\|---\|---\|\n`)
	tableRow     = regexp.MustCompile(`(?m)^\| (.+) \| (.+) \|$`)
)

// manual converts the commands' pages. Their tables are too wide for a terminal, and become lists.
func manual(b *binary) ([]byte, error) {
	rules, err := os.ReadFile("docs/reference/cli.md")
	if err != nil {
		return nil, err
	}
	statuses := exitStatuses.FindSubmatch(rules)
	if statuses == nil {
		return nil, fmt.Errorf("docs/reference/cli.md lacks the section for the manual page: %s", exitStatuses)
	}
	const flags = "docs/generated/cli/flags.md"
	pages, err := filepath.Glob("docs/generated/cli/*.md")
	if err != nil {
		return nil, err
	}
	pages = slices.DeleteFunc(pages, func(page string) bool { return filepath.ToSlash(page) == flags })
	var commands []byte
	for _, name := range append([]string{flags}, pages...) {
		page, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		commands = append(commands, pageStart.ReplaceAll(page, []byte("\n### "))...)
	}
	text := fmt.Sprintf(manualFrame, b.committed.Format(time.DateOnly), b.version, commands, statuses[1])
	text = tableRow.ReplaceAllString(tableHead.ReplaceAllString(text, ""), "$1\n: $2\n")
	return md2man.Render([]byte(strings.ReplaceAll(text, `\|`, "|"))), nil
}
