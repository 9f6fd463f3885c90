package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/settings"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

const servePrefix = "FIRN_SERVE_"

// serveProtections are the settings without which a node works, but is less safe. A script for backups may
// have its own FIRN_BUCKET, but only a node has a use for nodeOnlyProtections.
var (
	nodeOnlyProtections = []string{"require-users", "issuers", "tls", "audit", "purge-within", "hold-version", "config"}
	serveProtections    = append([]string{"bucket", "bucket-key"}, nodeOnlyProtections...)
)

var serveFileRules = settings.FileRules{
	Alternatives: []string{"bootstrap", "join"},
	Refused: map[string]string{
		"config": "put all settings in one file",
		"token":  "put the token in a separate file, and set token-file to its path",
	},
}

// serveSettings are the flags of firn serve that the environment and a file can set.
type serveSettings struct {
	*settings.Settings
	flags *pflag.FlagSet
}

func newServeSettings(cmd *cobra.Command) serveSettings {
	set := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if f.Name != "help" && f.Name != "check" {
			set.AddFlag(f)
		}
	})
	set.AddFlag(cmd.Flags().Lookup("token-file"))
	settings.MarkCommaSeparated(set, "join")
	return serveSettings{settings.New(set, servePrefix), set}
}

// read sets the flags that the command line left alone.
func (s serveSettings) read(c *console, o *serveOptions) error {
	if err := s.ReadEnvironment(c.env); err != nil {
		return err
	}
	if o.file != "" {
		if err := s.ReadFile(o.file, serveFileRules); err != nil {
			return err
		}
	}
	if s.Source("token-file") != settings.Flag && cmp.Or(c.tokens.token, c.env("FIRN_TOKEN"), c.env("FIRN_TOKEN_FILE")) != "" {
		c.tokens.file = ""
	}
	if c.environ == nil {
		return nil
	}
	isClients := func(entry string) bool { return strings.HasPrefix(entry, "FIRN_CONFIG_DIR=") }
	return s.CheckVariables(slices.DeleteFunc(c.environ(), isClients), nodeOnlyProtections)
}

// checkUnchanged returns an error if the file has become invalid, or a restart would change a protection.
// Whoever has edited the file must not take that to be in force.
func (s serveSettings) checkUnchanged(file string) error {
	cmd, _, err := newRootCommand(newConsole()).Find([]string{"serve"})
	if err != nil {
		return err
	}
	edited := newServeSettings(cmd)
	edited.flags.VisitAll(func(f *pflag.Flag) {
		f.Changed = s.Source(f.Name) == settings.Flag || s.Source(f.Name) == settings.Environment
	})
	if err := edited.ReadFile(file, serveFileRules); err != nil {
		return err
	}
	for _, name := range serveProtections {
		f := edited.flags.Lookup(name)
		if isOverridden := f.Changed && edited.Source(name) != settings.File; !isOverridden && f.Value.String() != s.flags.Lookup(name).Value.String() {
			return usage("%s: %s has changed, but is not in force; restart the node", file, name)
		}
	}
	return nil
}

// check is firn serve --check. No setting is a secret: tokens and keys are in files, and a URL
// with a password is refused before anything is printed.
func (s serveSettings) check(session *session, config server.Config) error {
	config, warnings, err := server.Check(config)
	if err != nil {
		return err
	}
	for _, warning := range warnings {
		session.warn(warning)
	}
	derived := derivedSettings(&config)
	s.flags.VisitAll(func(f *pflag.Flag) {
		value, source := f.Value.String(), s.Source(f.Name)
		switch {
		case f.Name == "token-file" && value == "" && config.JoinToken != config.AdminToken:
			value, source = session.tokenSource()
		case f.Name == "require-users" && config.Issuers != "":
			value, source = "true", s.Source("issuers")
		case f.Value.Type() == "duration" && !f.Changed:
			value = strings.TrimPrefix(f.DefValue, "0")
		case value == "" || value == "0" || value == "0s":
			value = cmp.Or(derived[f.Name], value)
		}
		if err == nil {
			err = session.print.As(output.Settings).Row(output.Text("setting", f.Name), output.Text("source", string(source)), output.Text("value", value))
		}
	})
	return err
}

// tokenSource says what gives the token if the setting token-file does not.
func (c *console) tokenSource() (string, settings.Source) {
	switch {
	case c.tokens.token != "":
		return "(--token)", settings.Flag
	case c.env("FIRN_TOKEN") != "":
		return "(FIRN_TOKEN)", settings.Environment
	}
	return c.env("FIRN_TOKEN_FILE"), settings.Environment
}

// derivedSettings has the defaults that the node chooses, and not the flag.
func derivedSettings(c *server.Config) map[string]string {
	size := func(bytes uint64) string { return new(flags.ByteSize(bytes)).String() }
	limits := wire.DefaultLimits()
	return map[string]string{
		"advertise": c.Advertise.Client, "advertise-peer": c.Advertise.Peer, "advertise-http": c.Advertise.HTTP, "advertise-kurrentdb": c.Advertise.KurrentDB,
		"cache": size(uint64(c.CacheBytes)), "archive-cache": "1GiB", "disk-reserve": "(the larger of 512MiB and 2 % of the disk)",
		"max-connections": fmt.Sprint(c.MaxConnections), "heartbeat": heartbeatDefault.String(),
		"max-frame": size(limits.FrameBytes), "max-event": size(limits.EventBytes), "max-append": size(limits.AppendBytes),
	}
}
