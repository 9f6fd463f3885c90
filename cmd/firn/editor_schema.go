package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/internal/deploy"
)

func newEditorSchemaCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "editor",
		Short: "Print the JSON Schema of definition and test files, for editors",
		Long: `Print a JSON Schema for the files that firn apply and firn test read. With it, an editor
completes and explains keys, and marks mistakes. It needs no server.

Save it under a hidden name, or outside the directory of definitions, because every other
.json file there is read as a definition. Then begin each YAML document with:

  # yaml-language-server: $schema=.firn.schema.json

See firn docs guides/deploying for settings that cover a whole directory.`,
		Example: `  firn schema editor > definitions/.firn.schema.json`,
		Args:    cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.local(cmd, func(s *session) error {
				_, err := io.WriteString(s.print.W, deploy.EditorSchema)
				return err
			})
		},
	}
}
