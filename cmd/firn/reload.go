package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/reload"
)

func newReloadCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "reload", Short: "Reload the certificates and issuers of a node on this machine", Args: cmdline.Args(),
		Long: `Reload the certificates and the issuers file of a node on this machine, as SIGHUP does, and
wait for the result. The exit status is 2 if the node cannot use the new files. Changes to
other settings need a restart.

Set FIRN_RELOAD_SOCKET to the same path for firn serve and for this command. The systemd
unit does that, and runs this command for systemctl reload firn.

See firn docs guides/configuration.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("addr") {
				return usage("--addr %s: firn reload reaches only the node at %s; run it on the node's machine", c.addr, reload.Variable)
			}
			if c.timeout <= 0 {
				return usage("--timeout %s is not valid; use a positive duration, such as 10s", c.timeout)
			}
			return c.local(cmd, runReload)
		},
	}
}

func runReload(s *session) error {
	path := s.env(reload.Variable)
	if path == "" {
		return usage("%s is not set; set it to the same path as for firn serve, or run systemctl reload firn", reload.Variable)
	}
	ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
	defer cancel()
	outcome, err := reload.Ask(ctx, path)
	if err != nil {
		return err
	}
	for _, warning := range outcome.Warnings {
		s.warn(escape.Line(warning))
	}
	if outcome.Error != "" {
		return firn.Errorf(firn.ErrInvalid, "%s", outcome.Error)
	}
	if outcome.TLS == "" && outcome.Issuers == "" {
		s.warn("the node was started without certificates and issuers, so it has nothing to reload; changed settings need a restart")
	}
	return s.print.Object(output.Text("tls", outcome.TLS), output.Text("issuers", outcome.Issuers))
}
