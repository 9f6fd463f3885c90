package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/proof"
)

func newProofSealCommand(c *console) *cobra.Command {
	var follow bool
	var history string
	cmd := &cobra.Command{
		Use:   "seal DIR [--follow]",
		Short: "Add new events to the tree and sign it",
		Long: `Add the events appended since the last seal to the tree, and sign a new checkpoint. An
event is protected only once it is sealed, so run this command often, or use --follow.
You can interrupt it at any time; the next run resumes the work.

Sealing also destroys the salts of erased and removed events, so that the directory
cannot be used to confirm a guess about their content.`,
		Example: `  firn proof seal audit
  firn proof seal audit --follow`,
		Args: proofArgs(),
		RunE: func(cmd *cobra.Command, words []string) (err error) {
			var o proof.SealOptions
			if history != "" {
				if o.History, err = firn.ParseID(history); err != nil {
					return usage("--history %v", err)
				}
			}
			dir := proofDirectory(words[0])
			if !follow {
				return c.connected(cmd, func(s *session) error { return sealOnce(s, dir, o) })
			}
			c.outlast(cmd)
			return stopped(c.connected(cmd, func(s *session) error { return sealAlways(s, dir, o) }))
		},
	}
	cmd.Flags().BoolVar(&follow, "follow", false, "keep sealing until Ctrl-C, at most once per second")
	cmd.Flags().StringVar(&history, "history", "", "history id of a restored store to continue with; the restore must not have lost any sealed event")
	return cmd
}

// proofProgress shows progress, and leaves --timeout to the client. Work in the directory is no lack
// of progress, however long it takes.
func (s *session) proofProgress(what string) func(done, total uint64) {
	s.patience.Rest()
	s.patience.Endless = true
	return s.progress(what, func() {})
}

func sealOnce(s *session, dir proof.Directory, o proof.SealOptions) error {
	o.Progress = s.proofProgress("seal")
	sealed, err := dir.Seal(s.ctx, s.db, o)
	s.eraseBar()
	if err != nil {
		return err
	}
	return s.print.Object(sealedFields(&sealed)...)
}

func sealAlways(s *session, dir proof.Directory, o proof.SealOptions) error {
	o.Progress = s.proofProgress("seal")
	return s.followed(dir.Follow(s.ctx, s.db, o, func(sealed proof.SealResult) error {
		s.eraseBar()
		if err := s.print.Row(sealedFields(&sealed)...); err != nil {
			return err
		}
		return s.print.Flush()
	}))
}

func sealedFields(s *proof.SealResult) []output.Field {
	return append([]output.Field{
		output.Number("position", s.Through), output.Number("events", s.Events), output.Number("unseen", s.Unseen), output.Number("erased", s.Replaced),
	}, checkpointFields(&s.Checkpoint)...)
}

func checkpointFields(c *proof.Checkpoint) []output.Field {
	return []output.Field{output.Text("name", c.Name), output.Number("tree_size", uint64(c.Tree.N)), output.Text("root_hash", c.Tree.Hash.String())}
}
