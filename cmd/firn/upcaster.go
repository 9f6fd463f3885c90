package main

import (
	"math"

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
	show := newOfEither(func(class func() firn.DefinitionClass, _ func() []string) *cobra.Command {
		return newShowCommand(c, class)
	})
	show.Short = "Print an upcaster's definition"
	rollback := newOfEither(func(class func() firn.DefinitionClass, flags func() []string) *cobra.Command {
		return newRollbackCommand(c, "upcaster", class, flags)
	})
	rollback.Short = "Roll an upcaster back to an earlier version"
	undefine := newOfEither(func(class func() firn.DefinitionClass, flags func() []string) *cobra.Command {
		return newUndefineCommand(c, "upcaster", class, flags)
	})
	undefine.Short = "Delete an upcaster, but keep its versions for show and rollback"
	cmd.AddCommand(newUpcasterCreateCommand(c), newUpcasterCheckCommand(c), newUpcasterTagsCommand(c),
		newListCommand(c, "List the upcasters and schemas", firn.UpcasterDefinition, firn.SchemaDefinition), show, rollback, undefine)
	return cmd
}

// newOfEither adds --schema, the older spelling of firn schema, to a command for upcasters.
func newOfEither(command func(class func() firn.DefinitionClass, flags func() []string) *cobra.Command) *cobra.Command {
	var schema bool
	cmd := command(func() firn.DefinitionClass {
		if schema {
			return firn.SchemaDefinition
		}
		return firn.UpcasterDefinition
	}, func() []string {
		if schema {
			return []string{"--schema"}
		}
		return nil
	})
	cmd.Flags().BoolVar(&schema, "schema", false, "treat NAME as the name of a schema")
	cmdline.UnlistFlags(cmd, "schema")
	return cmd
}

type upcasterCreateOptions struct {
	changeFlags
	schema string // file
	schemaTarget
}

func newUpcasterCreateCommand(c *console) *cobra.Command {
	var o upcasterCreateOptions
	cmd := &cobra.Command{
		Use:     "create FILE|-",
		Short:   "Create an upcaster, or a new version of an existing upcaster",
		Example: `  firn upcaster check order-shape.yaml && firn upcaster create order-shape.yaml`,
		Args:    cmdline.Args("[FILE]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			d, err := o.definition(c, words)
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return s.create(&d, &o.changeFlags) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.schema, "schema", "", "JSON Schema file to use instead of FILE")
	o.schemaTarget.add(f, 0)
	cmdline.UnlistFlags(cmd, "schema", "type", "version", "category")
	o.changeFlags.add(f, "any")
	o.addForce(f)
	return cmd
}

func (o *upcasterCreateOptions) definition(c *console, words []string) (d definitionChange, err error) {
	switch schema := o.schema != ""; {
	case schema == (len(words) > 0):
		return d, usage("specify either FILE, or --schema FILE with --type and --version")
	case schema && (o.typ == "" || o.version == 0 || o.version > math.MaxUint32):
		return d, usage("--schema requires --type and --version, the type and version (1, 2, 3 …) of the events to validate")
	case schema:
		return o.schemaTarget.definition(c, &o.changeFlags, o.schema, "upcaster", "create", "--schema")
	case o.typ != "" || o.version != 0 || o.category != "":
		return d, usage("--type, --version and --category require --schema; an upcaster declares them in its file")
	}
	text, stdin, err := c.readDefinition(words[0])
	if err != nil {
		return d, err
	}
	u, err := upcaster.Parse(text, firn.DecimalNumbers)
	if err != nil {
		return d, err
	}
	d, err = o.change(firn.UpcasterDefinition, "upcaster", "create", words[0])
	d.name, d.source, d.stdin = u.Name, text, stdin
	return d, err
}
