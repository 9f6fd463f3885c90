package main

import (
	"log/slog"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/reload"
	"github.com/firndb/firn/server"
)

// reloadSignals are the signals that ask for certificates and issuers to be read again. A node
// without these and without a file of settings is ended by them, as every program is.
func reloadSignals(wanted bool) (signals <-chan os.Signal, ignore func()) {
	c := make(chan os.Signal, 1)
	if wanted {
		signal.Notify(c, syscall.SIGHUP)
	}
	return c, func() { signal.Stop(c) }
}

// reloadSocket returns nil if there is none. The node starts anyway, and firn reload then fails.
func reloadSocket(path string, log *slog.Logger) net.Listener {
	if path == "" {
		return nil
	}
	l, err := reload.Listen(path)
	if err != nil {
		log.Warn("firn reload cannot reach this node; set "+reload.Variable+" to a short, unused path in a writable directory", "error", err)
	}
	return l
}

// reloadNode reloads the issuers even if the certificates are unusable. The node logs both outcomes.
func reloadNode(n local.Node, config *server.Config, settings serveSettings, file string) reload.Outcome {
	var failures, warnings []string
	if file != "" {
		config.Logger.Info("only certificates and issuers are reloaded; changed settings need a restart", "node", config.ID, "config", file)
		if err := settings.checkUnchanged(file); err != nil {
			config.Logger.Error("the node keeps its previous settings", "node", config.ID, "error", err)
			failures = append(failures, "the node keeps its previous settings: "+err.Error())
		}
	}
	if err := n.ReloadCertificates(); err != nil {
		failures = append(failures, "the node keeps its previous certificates: "+err.Error())
	}
	if err := n.ReloadIssuers(); err != nil {
		failures = append(failures, "the node keeps its previous issuers: "+err.Error())
	} else {
		warnings = n.IssuersWarnings()
	}
	return reload.Outcome{TLS: config.TLS, Issuers: config.Issuers, Error: strings.Join(failures, "\n"), Warnings: warnings}
}
