package main

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
)

// overview begins the help. With overviewEnd and a prompt, it fits 24 lines of 80 columns.
const overview = `Firn is an event-sourcing database. It stores events in streams, appends them
with optimistic concurrency, and reads them as of any point in time.

Common commands:
  up          Run a local cluster; add --example for a shop to explore
  append      Append events to a stream
  read        Read the events of a stream or a category
  subscribe   Follow events as they are appended
  streams     List streams
  state       Show a stream's state, now or at any point in time
  sql         Query views and events with SQL
  apply       Deploy folds, views and other definitions from files
  group       Manage consumer groups and their parked events
  status      Show the health of the cluster's nodes
  backup      Create, list and verify backups
  context     Switch between clusters, such as staging and production
  docs        Read and search the manual; begin with firn docs tutorial

`

const overviewEnd = `Use "firn --help" for all commands, and "firn [command] --help" for one of them.`

// setHelp wraps all help to the terminal. There, firn without arguments prints only the
// overview, which the full help would scroll out of sight.
func (c *console) setHelp(root *cobra.Command) {
	width := c.proseWidth()
	root.Long = overview + rootHelp
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		_, _ = fmt.Fprint(cmd.OutOrStdout(), cmdline.Help(cmd, width))
	})
	run := root.RunE
	root.RunE = func(cmd *cobra.Command, words []string) error {
		if len(words) > 0 || !c.terminalOut || cmd.Flags().NFlag() > 0 {
			return run(cmd, words)
		}
		_, err := fmt.Fprintln(c.out, cmdline.Reflow(overview+overviewEnd, width))
		return err
	}
}

func (c *console) proseWidth() int {
	const widthDefault, widthMax = 80, 100
	return min(cmp.Or(c.width, widthDefault), widthMax)
}

// newHelpCommand replaces cobra's, which prints the general help for any word that it does not know.
func newHelpCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND... | PAGE]",
		Short: "Show the help of a command, or a page of the manual",
		ValidArgsFunction: func(help *cobra.Command, words []string, _ string) (names []string, _ cobra.ShellCompDirective) {
			if cmd, _, err := help.Root().Find(words); err == nil {
				for _, sub := range cmd.Commands() {
					if sub.IsAvailableCommand() {
						names = append(names, cobra.CompletionWithDesc(sub.Name(), sub.Short))
					}
				}
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(help *cobra.Command, words []string) error {
			cmd, rest, err := help.Root().Find(words)
			if err != nil {
				return err
			}
			if cmd != help.Root() || len(rest) == 0 {
				cmd.InitDefaultHelpFlag()
				return cmd.Help()
			}
			topic := strings.Join(rest, " ")
			err = c.local(help, func(s *session) error { return docsOptions{}.run(s, []string{topic}) })
			if similar := cmd.SuggestionsFor(topic); errors.Is(err, firn.ErrNotFound) && len(similar) > 0 {
				return firn.Errorf(firn.ErrNotFound, "there is no command or page %q; did you mean the command %s?", topic, strings.Join(similar, " or "))
			}
			return err
		},
	}
}
