package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonline"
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
			text, _, err := o.read(c, words[0])
			if err != nil {
				return err
			}
			next := firn.Definition{Class: firn.SchemaDefinition, Name: deploy.SchemaName(o.category, o.typ, o.version), Source: deploy.SchemaSource(o.category, o.typ, o.version, text)}
			return c.connected(cmd, func(s *session) error {
				return s.check(&next, deploy.Options{Failures: o.failures}, o.accepted, func(r *dryrun.Report) error { return printSchemaCheck(s, o, next.Name, r) })
			})
		},
	}
	o.add(cmd.Flags())
	addAccept(cmd.Flags(), &o.accepted)
	cmd.Flags().IntVar(&o.failures, "failures", 100, "maximum number of failures to list, earliest first; all failures are counted")
	return cmd
}

func printSchemaCheck(s *session, o schemaCheckOptions, name string, r *dryrun.Report) error {
	failed, failures := r.AllFailures(o.failures)
	texts, objects := []string{fmt.Sprint(failed)}, make([][]byte, len(failures))
	for i, f := range failures {
		e := &f.Event
		texts = append(texts, fmt.Sprintf("%s/%d @%d %s", e.Stream, e.Revision, e.Position, f.Reason))
		objects[i] = output.ObjectLine([]output.Field{
			output.Text("stream", e.Stream), output.Number("revision", e.Revision), output.Number("position", e.Position),
			output.Text("id", e.ID.String()), output.Text("reason", f.Reason),
		})
	}
	if r.Events == 0 {
		fmt.Fprintf(s.err, "firn: no events were checked: none of type %q with schema version %d was found; check --type, --version and --category\n", o.typ, o.version)
	}
	err := s.print.Object(
		output.Bool("ok", failed == 0), output.Text("schema", name), output.Number("events", r.Events), output.Number("failed", failed),
		output.Lines("failures", texts, jsonline.List(objects)),
	)
	if err == nil && failed > 0 {
		err = fmt.Errorf("the schema would refuse %d of %s", failed, plural(r.Events, "event"))
	}
	return err
}
