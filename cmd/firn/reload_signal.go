package main

import (
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/reload"
	"github.com/firndb/firn/server"
)

// socketWait is for a node that has only just been started, which a signal would end.
const socketWait = 5 * time.Second

func (s *session) lacksReloadSocket() bool {
	path := s.env(reload.Variable)
	return path == "" || reload.StaysAbsent(s.ctx, path, min(socketWait, s.timeout))
}

// reloadBySignal is for a node without a socket. A signal has no answer, so the result is that of a
// check of the files.
func reloadBySignal(s *session, cmd *cobra.Command, pid int) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	var o serveOptions
	serve := o.command(s.console)
	serve.PersistentFlags().AddFlag(cmd.Flag("token-file"))
	if err := newServeSettings(serve).read(s.console, &o); err != nil {
		return fmt.Errorf("nothing was reloaded, because the node has no socket and its settings cannot be read: %w", err)
	}
	if o.TLS == "" && o.Issuers == "" {
		s.warn(fmt.Sprintf("nothing was reloaded: the node has no socket, and its settings include neither tls nor issuers, so SIGHUP could terminate it. If it was started with --tls or --issuers, run kill -HUP %d", pid))
	} else {
		if err := sendHangUp(pid); err != nil {
			return firn.Errorf(firn.ErrUnavailable, "nothing was reloaded: cannot send SIGHUP to process %d: %v; check that the node is running, and run this command as its user", pid, err)
		}
		s.warn("the node has no socket, so it was sent SIGHUP; its log has the result")
		if err := o.checkFiles(s, serve); err != nil {
			return err
		}
	}
	return s.print.Object(output.Text("tls", o.TLS), output.Text("issuers", o.Issuers))
}

func sendHangUp(pid int) error {
	process, err := os.FindProcess(pid)
	if err != nil {
		return err
	}
	return process.Signal(syscall.SIGHUP)
}

func (o *serveOptions) checkFiles(s *session, serve *cobra.Command) (err error) {
	if o.Logger, err = o.log.logger(s.err); err != nil {
		return err
	}
	config, err := o.complete(s.console, serve.Flags())
	if err != nil {
		return err
	}
	_, warnings, err := server.Check(config)
	for _, warning := range warnings {
		s.warn(warning)
	}
	return err
}
