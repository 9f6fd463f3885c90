package main

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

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

`

const overviewEnd = `Use "firn --help" for all commands, and "firn [command] --help" for one of them.`

// setHelp wraps all help to the terminal. There, firn without arguments prints only the
// overview, which the full help would scroll out of sight.
func (c *console) setHelp(root *cobra.Command) {
	const widthDefault, widthMax = 80, 100
	width := min(cmp.Or(c.width, widthDefault), widthMax)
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
