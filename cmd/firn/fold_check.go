package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/snapshot"
)

func newFoldCheckCommand(c *console) *cobra.Command {
	var failures int
	var accepted deploy.Acceptance
	cmd := &cobra.Command{
		Use:   "check FILE|-",
		Short: "Test a fold against stored events before you create it",
		Long: `Run a fold on the upcast events of every stream in its category, and list the failures.
Each stream is tested up to its first failure. If there are no failures, the fold is
also tested on the events as they would be after an erasure. Nothing is changed.

Standard error has the likely mistakes, such as a misspelt type, the harmful effects, and
the total of each conserved quantity.

The exit status is 1 if anything fails, or if a deployment would stop at a harmful
effect or a likely mistake. See firn docs guides/folds.`,
		Example: `  firn fold check cart.yaml`,
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if failures < 1 {
				return usage("--failures must be at least 1, not %d", failures)
			}
			fold, source, _, err := c.readFold(words[0])
			if err != nil {
				return err
			}
			next := &firn.Definition{Class: firn.FoldDefinition, Name: fold.Name(), Source: source}
			return c.connected(cmd, func(s *session) error {
				return s.check(next, deploy.Options{Failures: failures}, accepted, func(r *dryrun.Report) error { return printFoldCheck(s, fold, r, failures) })
			})
		},
	}
	cmd.Flags().IntVar(&failures, "failures", 100, "maximum number of failures to list; all failures are counted")
	addAccept(cmd.Flags(), &accepted)
	return cmd
}

func printFoldCheck(s *session, fold *snapshot.Declared, r *dryrun.Report, most int) error {
	failed, failures := r.AllFailures(most)
	texts, objects := []string{fmt.Sprint(failed)}, make([][]byte, len(failures))
	for i, f := range failures {
		e := &f.Event
		texts = append(texts, fmt.Sprintf("%s/%d @%d %s: %s", e.Stream, e.Revision, e.Position, e.Type, f.Reason))
		objects[i] = output.ObjectLine(output.Fields(jsonapi.CheckFailure{Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type, Reason: f.Reason}))
	}
	err := s.print.Object(
		output.Bool("ok", failed == 0), output.Text("fold", fold.Name()), output.Text("category", fold.Category()),
		output.Number("streams", r.Streams), output.Number("events", r.Events), output.Number("failed", failed),
		output.Lines("failures", texts, jsonline.List(objects)),
	)
	if err == nil && failed > 0 {
		err = fmt.Errorf("the fold %s fails in %d of %s", fold.Name(), failed, plural(r.Streams, "stream"))
	}
	return err
}
