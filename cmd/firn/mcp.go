package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/mcp"
	"github.com/firndb/firn/server"
)

func newMCPCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "mcp",
		Short: "Give a coding assistant read-only tools, over the Model Context Protocol",
		Long: fmt.Sprintf(`Serve the Model Context Protocol (MCP) on standard input and output. A coding assistant
starts this command. Its tools read the manual, definitions, events and states, run SQL,
explain what is outstanding, and try definitions on stored events.

No tool changes the store, whatever the token allows. The token's permissions limit what
the tools read. An answer has at most %d rows and %d KiB, and says how to continue.

What a tool reads becomes part of the conversation, which no erasure reaches. See
firn docs guides/assistants.`, mcp.RowsMax, mcp.BytesMax>>10),
		Example: `  firn mcp --context staging`,
		Args:    cmdline.Args(),
		RunE:    func(cmd *cobra.Command, _ []string) error { return runMCP(cmd.Context(), c) },
	}
}

func runMCP(ctx context.Context, c *console) error {
	if c.output != "" && c.output != "json" {
		return usage("--output %q is not supported by this command, whose tools answer with JSON; remove the flag", c.output)
	}
	// The context is chosen once, so that firn context use does not move a conversation to another cluster.
	if err := c.useContext(); err != nil {
		return err
	}
	if _, path := c.tokenFile(); path != "" && c.rereadToken() == nil { // a pipe can be read only once
		token, err := c.callerToken()
		if err != nil {
			return err
		}
		c.tokens = tokenFlags{token: token}
	}
	s := mcp.Server{Version: server.Version(), Cluster: c.addr, Run: c.runReadOnly}
	if name := c.contexts.inUse; name != "" {
		s.Cluster = fmt.Sprintf("%s (the context %s)", c.addr, name)
	}
	if c.terminalIn {
		_, _ = fmt.Fprintln(c.err, "firn: waiting for an assistant's requests (Ctrl-C to stop); to set one up, see firn docs guides/assistants")
	}
	return s.Serve(ctx, c.in, c.out)
}

// runReadOnly runs another command line with this one's connection settings, and a client that
// refuses changes.
func (c *console) runReadOnly(ctx context.Context, line []string, in io.Reader, out, messages io.Writer) int {
	nested := &console{in: in, out: out, err: escape.Controls(messages), env: c.env, now: c.now, clientName: "firn mcp", forAssistant: true}
	nested.dial = nested.dialCluster
	root := newRootCommand(nested)
	nested.connection = c.connection // after the flags have set their defaults
	return nested.execute(ctx, root, line)
}
