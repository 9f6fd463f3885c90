package main

import (
	"fmt"
	"math"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/internal/deploy"
)

func newSchemaCommand(c *console) *cobra.Command {
	show := newShowCommand(c, firn.SchemaDefinition)
	show.Short = "Print a schema, with the event type and schema version that it applies to"
	rollback := newRollbackCommand(c, firn.SchemaDefinition)
	rollback.Short = "Roll a schema back to an earlier version"
	undefine := newUndefineCommand(c, firn.SchemaDefinition)
	undefine.Short = "Delete a schema, but keep its versions for show and rollback"
	cmd := cmdline.Parent("schema", "Validate new events against JSON Schemas")
	cmd.Long = `Validate new events against JSON Schemas, and reject those that do not match.

A schema applies to one event type and schema version, either in one category or in all
streams. Its name is derived from these, for example order.OrderPlaced.3. An event
declares its schema version with firn append --schema N; the default is version 1.

To reject every event whose type and version have no schema of their own, create a
schema with the content false for the type *. In the order category, that schema is
named order.undeclared.

Schemas do not affect stored events. Use firn schema check to list the stored events
that do not match a schema.`
	cmd.AddCommand(newSchemaCreateCommand(c), newSchemaCheckCommand(c), newSchemaSuggestCommand(c), newListCommand(c, "List the schemas", firn.SchemaDefinition), show, rollback, undefine)
	cmd.AddCommand(newEditorSchemaCommand(c))
	return cmd
}

func newSchemaCreateCommand(c *console) *cobra.Command {
	var target schemaTarget
	var o changeFlags
	cmd := &cobra.Command{
		Use:   "create FILE|- --type T [--version N] [--category C]",
		Short: "Create or replace the JSON Schema for an event type",
		Example: `  firn schema create placed.json --type OrderPlaced --version 3 --category order
  echo false | firn schema create - --type '*' --category order`,
		Args: cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if err := target.check(); err != nil {
				return err
			}
			d, err := target.definition(c, &o, words[0])
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return s.create(&d, &o) })
		},
	}
	target.add(cmd.Flags())
	o.add(cmd.Flags(), firn.SchemaDefinition, "any")
	return cmd
}

// schemaTarget says which events a schema is for.
type schemaTarget struct {
	typ, category string
	version       uint64
}

func (o *schemaTarget) add(f *pflag.FlagSet) {
	f.StringVar(&o.typ, "type", "", "event type that the schema applies to")
	f.Uint64Var(&o.version, "version", 1, "schema version of the events that the schema applies to")
	f.StringVar(&o.category, "category", "", "apply the schema only to streams in this category (default: all streams)")
}

func (o *schemaTarget) check() error {
	switch {
	case o.typ == "":
		return usage("--type is required; specify the event type to validate, as in --type OrderPlaced")
	case o.version == 0 || o.version > math.MaxUint32:
		return usage("--version %d is out of range; use 1 to %d", o.version, uint32(math.MaxUint32))
	}
	return nil
}

// read returns the bundle of a file's schema.
func (o *schemaTarget) read(c *console, path string) (text, stdin []byte, err error) {
	if text, stdin, err = c.readDefinition(path); err != nil {
		return nil, nil, err
	}
	if text, err = c.newBundler().Bundle(deploy.File{Path: path, Text: text}); err != nil {
		return nil, nil, usage("%v", err)
	}
	schema, err := deploy.CompileSchema(text)
	if err != nil {
		return nil, nil, err
	}
	return text, stdin, schema.CheckUndeclared(o.typ, o.version)
}

// definition reads a schema from a file.
func (o *schemaTarget) definition(c *console, flags *changeFlags, path string) (d definitionChange, err error) {
	text, stdin, err := o.read(c, path)
	if err != nil {
		return d, err
	}
	command := []string{"schema", "create", path, "--type", o.typ, "--version", fmt.Sprint(o.version)}
	if o.category != "" {
		command = append(command, "--category", o.category)
	}
	d, err = flags.change(firn.SchemaDefinition, command...)
	d.name, d.source, d.stdin = deploy.SchemaName(o.category, o.typ, o.version), deploy.SchemaSource(o.category, o.typ, o.version, text), stdin
	return d, err
}
