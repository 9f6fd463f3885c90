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
			return c.connected(cmd, func(s *session) error { return runFoldCheck(s, fold, source, failures, accepted) })
		},
	}
	cmd.Flags().IntVar(&failures, "failures", 100, "maximum number of failures to list; all failures are counted")
	addAccept(cmd.Flags(), &accepted)
	return cmd
}

func runFoldCheck(s *session, fold *snapshot.Declared, source []byte, failures int, accepted deploy.Acceptance) error {
	var r *dryrun.FoldReport
	err := s.dryRun(func(db dryrun.Store, o dryrun.Options) (err error) {
		o.Failures = failures
		r, err = dryrun.Fold(s.ctx, db, source, o)
		return err
	})
	if err != nil {
		return err
	}
	texts, objects := []string{fmt.Sprint(r.Failed)}, make([][]byte, len(r.Failures))
	for i, at := range r.Failures {
		texts = append(texts, fmt.Sprintf("%s/%d @%d %s: %s", at.Stream, at.Revision, at.Position, at.Type, at.Reason))
		objects[i] = output.ObjectLine(output.Fields(jsonapi.CheckFailure(at)))
	}
	err = s.print.Object(
		output.Bool("ok", r.Failed == 0), output.Text("fold", fold.Name()), output.Text("category", fold.Category()),
		output.Number("streams", r.Streams), output.Number("events", r.Events), output.Number("failed", r.Failed),
		output.Lines("failures", texts, jsonline.List(objects)),
	)
	if err != nil {
		return err
	}
	if r.Failed > 0 {
		err = fmt.Errorf("the fold %s fails in %d of %s", fold.Name(), r.Failed, plural(r.Streams, "stream"))
	}
	return s.endCheck(&firn.Definition{Class: firn.FoldDefinition, Name: fold.Name(), Source: source}, accepted, err)
}
