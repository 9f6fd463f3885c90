package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/upcaster"
)

type schemaCheckOptions struct {
	schemaTarget
	failures int
	accepted deploy.Acceptance
}

func newSchemaCheckCommand(c *console) *cobra.Command {
	var o schemaCheckOptions
	cmd := &cobra.Command{
		Use:   "check FILE|- --type T [--version N] [--category C]",
		Short: "Test a JSON Schema against the stored events",
		Long: `Test a JSON Schema against the stored events of one type and schema version, to find out
whether it would reject what your applications append. Each event is validated as
stored, without upcasting, and also as it would be after an erasure. Nothing is changed.

The exit status is 1 if an event is invalid, or if a deployment would stop at a
harmful effect or a likely mistake.`,
		Example: `  firn schema check placed.json --type OrderPlaced --version 3 --category order`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if err := o.check(); err != nil {
				return err
			}
			if o.failures < 1 {
				return usage("--failures must be at least 1, not %d", o.failures)
			}
			text, _, err := c.readDefinition(words[0])
			if err != nil {
				return err
			}
			schema, err := o.compile(text)
			if err != nil {
				return err
			}
			next := firn.Definition{Class: firn.SchemaDefinition, Name: deploy.SchemaName(o.category, o.typ, o.version), Source: deploy.SchemaSource(o.category, o.typ, o.version, text)}
			return c.connected(cmd, func(s *session) error { return runSchemaCheck(s, o, schema, &next) })
		},
	}
	o.add(cmd.Flags())
	addAccept(cmd.Flags(), &o.accepted)
	cmd.Flags().IntVar(&o.failures, "failures", 100, "maximum number of failures to list, earliest first; all failures are counted")
	return cmd
}

func runSchemaCheck(s *session, o schemaCheckOptions, compiled *upcaster.Schema, next *firn.Definition) error {
	var events, failed uint64
	var texts []string
	var objects [][]byte
	list := func(e *firn.Event, reason string) {
		if len(texts) < o.failures {
			texts = append(texts, fmt.Sprintf("%s/%d @%d %s", e.Stream, e.Revision, e.Position, reason))
			objects = append(objects, output.ObjectLine([]output.Field{
				output.Text("stream", e.Stream), output.Number("revision", e.Revision), output.Number("position", e.Position),
				output.Text("id", e.ID.String()), output.Text("reason", reason),
			}))
		}
	}
	compile := func() (*upcaster.Schema, error) { return compiled, nil }
	schema, closes := dryrun.Schema{Compile: compile, Category: o.category, Type: o.typ, Version: uint32(o.version)}, compiled.Closes(o.typ)
	if closes {
		inForce, err := s.db.Definitions(s.ctx, firn.SchemaDefinition, firn.Point{})
		if err != nil {
			return err
		}
		schema = schema.Beside(inForce)
	}
	q := firn.Query{All: o.category == "", Category: o.category, Types: schema.Types(), Raw: true}
	err := patience.Each(s.patience, s.db.Read(s.ctx, q), func(e *firn.Event) error {
		isFor := schema.IsFor(e.Stream, e.Type, e.Schema)
		if isFor || closes {
			events++
		}
		if !isFor {
			return nil
		}
		if why := schema.Validate(e.ContentType, e.Data); why != nil {
			failed++
			list(e, why.Error())
		}
		return nil
	})
	if err != nil {
		return err
	}
	err = s.dryRun(func(db dryrun.Store, options dryrun.Options) error {
		options.Failures = o.failures
		erasure, err := dryrun.ErasedSchema(s.ctx, db, schema, options)
		failed += erasure.Failed
		for _, f := range erasure.Failures {
			list(&f.Event, f.Reason())
		}
		return err
	})
	if err != nil {
		return err
	}
	if events == 0 {
		fmt.Fprintf(s.err, "firn: no events were checked: none of type %q with schema version %d was found; check --type, --version and --category\n", o.typ, o.version)
	}
	err = s.print.Object(
		output.Bool("ok", failed == 0), output.Text("schema", next.Name), output.Number("events", events), output.Number("failed", failed),
		output.Lines("failures", append([]string{fmt.Sprint(failed)}, texts...), jsonline.List(objects)),
	)
	if err == nil && failed > 0 {
		err = fmt.Errorf("the schema would refuse %d of %s", failed, plural(events, "event"))
	}
	return s.endCheck(next, o.accepted, err)
}
