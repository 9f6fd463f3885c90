package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"regexp"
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
`

var (
	statusesAndCommands = regexp.MustCompile(`(?s)\n## Exit status\n\n(.*?)\n\n.*(\n## Flags of every command\n.*)`)
	tableHead           = regexp.MustCompile(`(?m)^\|.*\n\|---\|---\|\n`)
	tableRow            = regexp.MustCompile(`(?m)^\| (.+) \| (.+) \|$`)
)

// manual converts docs/reference/cli.md. Its tables are too wide for a terminal, and become lists.
func manual(b *binary) ([]byte, error) {
	reference, err := os.ReadFile("docs/reference/cli.md")
	if err != nil {
		return nil, err
	}
	parts := statusesAndCommands.FindStringSubmatch(string(reference))
	if parts == nil {
		return nil, fmt.Errorf("docs/reference/cli.md lacks the sections for the manual page: %s", statusesAndCommands)
	}
	statuses, commands := parts[1], strings.ReplaceAll(parts[2], "\n## ", "\n### ")
	text := fmt.Sprintf(manualFrame, b.committed.Format(time.DateOnly), b.version, commands, statuses)
	text = tableRow.ReplaceAllString(tableHead.ReplaceAllString(text, ""), "$1\n: $2\n")
	return md2man.Render([]byte(strings.ReplaceAll(text, `\|`, "|"))), nil
}
