package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/schemadraft"
	"github.com/firndb/firn/internal/spelling"
)

func newSchemaSuggestCommand(c *console) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "suggest CATEGORY",
		Short: "Generate JSON Schemas from the events of a category",
		Long: `Generate a JSON Schema for each event type and schema version in a category, from a
sample of the stored events. An event that is upcast counts for the version that it is
stored in, and for the version that readers get. Nothing is changed.

The output is YAML for firn apply, even in a pipe, unless you pass -o json. It has the
names of fields, but no values. Comments describe what was guessed. If the output is not
a terminal, the comments that need your attention are repeated on standard error.`,
		Example: `  firn schema suggest order > firn/order-schemas.yaml
  firn schema suggest order --all`,
		Args:              cmdline.Args("CATEGORY"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, words []string) error {
			if err := firn.CheckCategory(words[0]); err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runSchemaSuggest(s, words[0], all) })
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "read every event of the category, not a sample")
	return cmd
}

func runSchemaSuggest(s *session, category string, all bool) error {
	if err := deploy.RequireSomeRead(s.ctx, s.db, category+"-"); err != nil {
		return err
	}
	drafts, sampled := schemadraft.New(category), false
	err := s.dryRun(func(db dryrun.Events, o dryrun.Options) (err error) {
		var types []string
		if !all {
			const countingLasts = 3 * time.Second
			ctx, cancel := context.WithTimeout(s.ctx, countingLasts)
			defer cancel()
			types = spelling.Types(ctx, s.db, category)
		}
		o.Progress = s.progress("check", func() {})
		defer s.eraseBar()
		sampled, err = dryrun.EachOfCategory(s.ctx, db, category, all, types, o, drafts.Add)
		return err
	})
	if err != nil {
		return err
	}
	if drafts.Empty() {
		return firn.Errorf(firn.ErrNotFound, "the category %.64q has no events; a category is the part of a stream's name before the first '-', and firn streams lists the streams", category)
	}
	var doubts []string
	if sampled {
		doubts = append(doubts, "only a sample was read, so rare types and fields may be missing; --all reads every event")
	}
	if caller, err := s.db.WhoAmI(s.ctx); err == nil && !caller.Admin && !new(access.Rules(caller.Rules)).CoversAll(firn.RightRead, category+"-") {
		doubts = append(doubts, "this user may read only some streams of the category, and the schemas apply to all")
	}
	source, doubts := drafts.YAML(doubts...)
	if s.output == "json" {
		return s.print.Object(output.Text("source", string(source)))
	}
	for i := 0; i < len(doubts) && !s.terminalOut; i++ {
		s.warnAll([]firn.SQLWarning{{Message: doubts[i]}})
	}
	return s.printSource(source)
}
