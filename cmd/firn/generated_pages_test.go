//go:build integration

package main

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var update = flag.Bool("update", false, "write the commands' pages in docs/generated again")

const (
	generatedDir  = "../../docs/generated"
	generateAgain = "go test -tags integration ./cmd/firn -run TestCommandPages -update"
	generatedNote = "<!-- Written by: " + generateAgain + " -->\n"
)

// TestCommandPages writes a page for each top-level command, and the index of docs/generated.
func TestCommandPages(t *testing.T) {
	t.Parallel()
	pages := commandPages(newRootCommand(newCLI(t).console("", new(bytes.Buffer), new(bytes.Buffer))))
	for name, want := range pages {
		file := filepath.Join(generatedDir, name)
		if *update {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if page, err := os.ReadFile(file); err != nil || string(page) != want {
			t.Errorf("%s is not what the commands say; run: %s", file, generateAgain)
		}
	}
	present, err := fs.Glob(os.DirFS(generatedDir), "cli/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range present {
		if pages[name] == "" {
			t.Errorf("%s is the page of no command; remove it", name)
		}
	}
}

const generatedIndex = `# Generated reference

These pages are generated from the source. A command's page has the same text as its ` + "`--help`" + `.
[The command line](../reference/cli.md) has the rules that all commands share, such as exit statuses.

## General

- [Flags of every command](cli/flags.md): addresses, credentials, timeouts and output formats.
- [Metrics and health checks](metrics.md): what a node reports to Prometheus and load balancers.
- [Background tasks](tasks.md): what a node does by itself, and the effect of a failure.
`

func commandPages(root *cobra.Command) map[string]string {
	var flags, index strings.Builder
	flags.WriteString("# Flags of every command\n\n")
	flagTable(&flags, root.PersistentFlags())
	pages := map[string]string{"cli/flags.md": generatedNote + flags.String()}
	for _, group := range root.Groups() {
		fmt.Fprintf(&index, "\n## %s\n\n", strings.TrimSuffix(group.Title, ":"))
		for _, cmd := range root.Commands() {
			if cmd.GroupID == group.ID {
				name := "cli/" + cmd.Name() + ".md"
				pages[name] = generatedNote + commandPage(cmd)
				fmt.Fprintf(&index, "- [%s](%s): %s.\n", cmd.CommandPath(), name, cmd.Short)
			}
		}
	}
	pages["README.md"] = generatedNote + generatedIndex + index.String()
	return pages
}

func commandPage(top *cobra.Command) string {
	var b strings.Builder
	eachCommand(top, func(cmd *cobra.Command) {
		if cmd != top {
			b.WriteString("\n#")
		}
		fmt.Fprintf(&b, "# %s\n\n%s.\n\n```\n%s\n```\n", cmd.CommandPath(), strings.TrimSuffix(cmd.Short, "."), cmd.UseLine())
		if cmd.Long != "" {
			fmt.Fprintf(&b, "\n```\n%s\n```\n", cmd.Long)
		}
		if cmd.Example != "" {
			fmt.Fprintf(&b, "\nExamples:\n\n```console\n%s\n```\n", cmd.Example)
		}
		if cmd.LocalNonPersistentFlags().HasAvailableFlags() {
			b.WriteString("\n")
			flagTable(&b, cmd.LocalNonPersistentFlags())
		}
	})
	return b.String()
}

func flagTable(b *strings.Builder, f *pflag.FlagSet) {
	b.WriteString("| Flag | Description |\n|---|---|\n")
	f.VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" {
			return
		}
		name := "--" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		if kind, _ := pflag.UnquoteUsage(f); kind != "" {
			name += " " + kind
		}
		text := f.Usage
		if d := f.DefValue; d != "" && d != "0" && d != "false" && d != "[]" && !strings.Contains(text, "default") {
			text += " (default: " + d + ")"
		}
		fmt.Fprintf(b, "| `%s` | %s |\n", name, strings.ReplaceAll(text, "|", `\|`))
	})
}
