package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/upcaster"
)

type upcasterCheckOptions struct {
	failures int
	samples  int
	accepted deploy.Acceptance
}

func newUpcasterCheckCommand(c *console) *cobra.Command {
	var o upcasterCheckOptions
	cmd := &cobra.Command{
		Use:   "check FILE|-",
		Short: "Test an upcaster against all stored events before you deploy it",
		Long: `Test an upcaster against all stored events. It runs together with the active upcasters,
in place of any upcaster with the same name. Nothing is changed.

The report lists each failure with its event and reason, and counts the results by event
type and schema version. --sample shows events before and after upcasting. The groups
field lists the consumer groups that receive the affected events. Their filters still
match the type under which an event is stored.

Warnings on standard error list the conditions, schedules and groups that changed tag
rules or renamed types would affect. They also list stored event types and versions that
would be left without a tag rule.

Rules for personal fields are tested too. Each event is erased in memory, then passed to
the upcaster steps, schemas, folds and views. An error that occurs only after this
erasure also counts as a failure.

The exit status is 1 if anything fails, or if a deployment would stop at a harmful
effect or a likely mistake.`,
		Example: `  firn upcaster check order-shape.yaml --sample 2`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if o.failures < 1 || o.samples < 0 {
				return usage("--failures is %d and --sample is %d; --failures must be at least 1, and --sample at least 0", o.failures, o.samples)
			}
			text, _, err := c.readDefinition(words[0])
			if err != nil {
				return err
			}
			u, err := upcaster.Parse(text, firn.DecimalNumbers)
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runUpcasterCheck(s, o, u, text) })
		},
	}
	cmd.Flags().IntVar(&o.failures, "failures", 100, "maximum number of failures to list, earliest first; all failures are counted")
	cmd.Flags().IntVar(&o.samples, "sample", 0, "number of events to show before and after upcasting, for each type and version that changes")
	addAccept(cmd.Flags(), &o.accepted)
	return cmd
}

func runUpcasterCheck(s *session, o upcasterCheckOptions, u *upcaster.Definition, source []byte) error {
	groups, err := s.db.Groups(s.ctx)
	if err != nil {
		return err
	}
	next := &firn.Definition{Class: firn.UpcasterDefinition, Name: u.Name, Source: source}
	return s.check(next, deploy.Options{Failures: o.failures, Upcasts: o.samples}, o.accepted, func(r *dryrun.Report) error {
		defer s.noteUpcasterDependents(u.Name, source)
		return s.upcasterReport(u, &r.Upcast, &r.Erasure, dryrun.AffectedGroups(groups, u))
	})
}

func (s *session) upcasterReport(u *upcaster.Definition, r *upcaster.Report, erasure *dryrun.ErasureReport, groups []string) error {
	failed := r.Failed + erasure.Failed
	fields := []output.Field{
		output.Bool("ok", failed == 0), output.Text("upcaster", u.Name), output.Text("category", u.Category),
		output.Number("events", r.Events), output.Number("changed", r.Changed), output.Number("failed", failed),
		countsField(r), failuresField(r, erasure), groupsField(groups),
	}
	if len(u.Personal) > 0 || erasure.Erasable > 0 {
		fields = append(fields, output.Number("erasable", erasure.Erasable))
	}
	if len(r.Samples) > 0 && s.print.Format == "json" {
		fields = append(fields, output.Samples(r.Samples))
	}
	err := s.print.Object(fields...)
	if err == nil && s.print.Format != "json" {
		for i := range r.Samples {
			s.print.Sample(&r.Samples[i])
		}
		err = s.print.W.Flush()
	}
	if err == nil && r.Failed > 0 {
		err = fmt.Errorf("%d of %s cannot be upcast to the current schema", r.Failed, plural(r.Events, "event"))
	}
	if err == nil && failed > 0 {
		err = fmt.Errorf("erasing by the rules for personal fields would cause %s", plural(failed, "failure"))
	}
	return err
}

func countsField(r *upcaster.Report) output.Field {
	texts, objects := []string{fmt.Sprint(len(r.Counts))}, make([][]byte, len(r.Counts))
	for i, n := range r.Counts {
		texts = append(texts, fmt.Sprintf("%s %d: %s, %d changed, %d failed", n.Type, n.Schema, plural(n.Events, "event"), n.Changed, n.Failed))
		objects[i] = output.ObjectLine(output.Fields(jsonapi.TypeCount(n)))
	}
	if r.Uncounted > 0 {
		texts = append(texts, fmt.Sprintf("further types: %s", plural(r.Uncounted, "event")))
		objects = append(objects, output.ObjectLine([]output.Field{output.JSON("type", []byte("null")), output.JSON("schema", []byte("null")), output.Number("events", r.Uncounted)}))
	}
	return output.Lines("types", texts, jsonline.List(objects))
}

func failuresField(r *upcaster.Report, erasure *dryrun.ErasureReport) output.Field {
	texts, objects := []string{fmt.Sprint(r.Failed + erasure.Failed)}, [][]byte{}
	add := func(e *firn.Event, text string, why *upcaster.Error, more ...output.Field) {
		texts = append(texts, fmt.Sprintf("%s/%d @%d %s", e.Stream, e.Revision, e.Position, text))
		objects = append(objects, output.ObjectLine(append([]output.Field{
			output.Text("stream", e.Stream), output.Number("revision", e.Revision), output.Number("position", e.Position), output.Text("id", e.ID.String()),
			output.Text("type", e.Type), output.Number("schema", max(e.Schema, 1)),
			output.Text("upcaster", why.Upcaster), output.Text("step", why.Step), output.Text("action", why.Action), output.Text("path", why.Path), output.Text("reason", why.Reason),
		}, more...)))
	}
	for _, f := range r.Failures {
		add(&f.Event, f.Err.Error(), f.Err)
	}
	for _, f := range erasure.Failures {
		add(&f.Event, f.Reason(), &upcaster.Error{Action: "erase", Reason: f.Cause}, output.Text("rule", f.Rule))
	}
	return output.Lines("failures", texts, jsonline.List(objects))
}

func groupsField(names []string) output.Field {
	quoted := make([][]byte, len(names))
	for i, name := range names {
		quoted[i] = jsonline.AppendString(nil, name)
	}
	return output.Value("groups", strings.Join(names, ", "), jsonline.List(quoted)).SeparatedBy(", ")
}
