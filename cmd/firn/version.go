package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server"
)

func newVersionCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Show the version of this firn binary",
		Args:  cmdline.Args(),
		RunE:  func(cmd *cobra.Command, _ []string) error { return c.local(cmd, runVersion) },
	}
}

// addVersionFlag adds firn --version. It prints one line, or with -o the same as firn version.
func addVersionFlag(c *console, root *cobra.Command) {
	asked := root.Flags().Bool("version", false, "show the version of this firn binary")
	otherwise := root.RunE
	root.RunE = func(cmd *cobra.Command, words []string) error {
		if !*asked || len(words) > 0 {
			return otherwise(cmd, words)
		}
		if cmd.Flags().Changed("output") {
			return c.local(cmd, runVersion)
		}
		_, err := fmt.Fprintln(c.out, "firn", server.Version())
		return err
	}
}

func runVersion(s *session) error {
	return s.print.Object(
		output.Text("version", server.Version()), output.Text("commit", commit()), output.Text("go", runtime.Version()),
		output.Text("os", runtime.GOOS), output.Text("arch", runtime.GOARCH),
	)
}

// commit is what the Go tool wrote into the binary, where it was built in a
// checkout; "+changes" where that had changes.
func commit() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	revision, modified := "", ""
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			revision = s.Value
		case "vcs.modified":
			if s.Value == "true" {
				modified = "+changes"
			}
		}
	}
	return revision + modified
}
