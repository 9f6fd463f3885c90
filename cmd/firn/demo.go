package main

import (
	"bytes"
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/demo"
	"github.com/firndb/firn/cmd/firn/internal/local"
)

func newDemoCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "demo",
		Short: "Run a demonstration of a three-node cluster, including failures",
		Long: `Demonstrate Firn on a cluster of three processes in a temporary directory. The demo
imports orders, reads past states, rejects conflicting appends, feeds a read model,
shares work among consumers, parks a poison event and upcasts old events. It then kills
the leader, kills all nodes at once, and verifies that nothing was lost.

The demo finishes within a minute. The exit status is 0 only if every step succeeded.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			c.plain()
			places, err := local.FreeAddresses(demo.Nodes)
			if err != nil {
				return err
			}
			return demo.Run(cmd.Context(), c.out, places, demo.Program{Run: c.runUnattended, Dial: c.dialClient})
		},
	}
}

// runUnattended executes a command line in this process as if nobody sat at a terminal,
// and returns the exit status.
func (c *console) runUnattended(ctx context.Context, args []string, out, errs io.Writer) int {
	own := *c
	own.in, own.out, own.err = bytes.NewReader(nil), out, errs
	own.terminalIn, own.terminalOut, own.terminalErr = false, false, false
	return run(ctx, args, &own)
}
