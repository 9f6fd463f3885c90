package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/upcaster"
)

func newUpcasterCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("upcaster", "Manage upcasters, which convert old events to the current schema")
	cmd.Long = `Manage upcasters. An upcaster converts old events to the current schema as they are
read, and never changes the stored events. See firn docs guides/upcasters, and
firn docs reference/upcasters for the file format. For JSON Schema validation, see
firn schema.

Each change creates a new version, which takes effect immediately on all nodes. Tag
rules are the exception: they take effect once all nodes have indexed the stored events
(see firn upcaster tags).`
	show := newShowCommand(c, firn.UpcasterDefinition)
	show.Short = "Print an upcaster's definition"
	rollback := newRollbackCommand(c, firn.UpcasterDefinition)
	rollback.Short = "Roll an upcaster back to an earlier version"
	undefine := newUndefineCommand(c, firn.UpcasterDefinition)
	undefine.Short = "Delete an upcaster, but keep its versions for show and rollback"
	cmd.AddCommand(newUpcasterCreateCommand(c), newUpcasterCheckCommand(c), newUpcasterTagsCommand(c),
		newListCommand(c, "List the upcasters and schemas", firn.UpcasterDefinition, firn.SchemaDefinition), show, rollback, undefine)
	return cmd
}

func newUpcasterCreateCommand(c *console) *cobra.Command {
	var o changeFlags
	cmd := &cobra.Command{
		Use:     "create FILE|-",
		Short:   "Create an upcaster, or a new version of an existing upcaster",
		Example: `  firn upcaster check order-shape.yaml && firn upcaster create order-shape.yaml`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			text, stdin, err := c.readDefinition(words[0])
			if err != nil {
				return err
			}
			u, err := upcaster.Parse(text, firn.DecimalNumbers)
			if err != nil {
				return err
			}
			d, err := o.change(firn.UpcasterDefinition, "upcaster", "create", words[0])
			if err != nil {
				return err
			}
			d.name, d.source, d.stdin = u.Name, text, stdin
			return c.connected(cmd, func(s *session) error { return s.create(&d, &o) })
		},
	}
	o.add(cmd.Flags(), firn.UpcasterDefinition, "any")
	o.addForce(cmd.Flags())
	return cmd
}
