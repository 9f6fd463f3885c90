package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

// historyInUse is for how long after its last upload a history counts as that of a running cluster.
const historyInUse = 10 * time.Minute

type bucketRemoveOptions struct {
	history    bucketHistory
	yes, force bool
}

func newBucketRemoveCommand(c *console) *cobra.Command {
	var o bucketRemoveOptions
	cmd := &cobra.Command{
		Use:     "delete URL HISTORY --yes",
		Aliases: []string{"remove"},
		Short:   "Delete all backups of one history from a bucket",
		Long: `Delete all backups of one history from a bucket, for good. Use it for the history
from before a restore, which never expires. firn bucket status URL lists them.
Its erasures stay, for restores of the other histories.

A history that was written in the last ten minutes is refused without --force. An
idle cluster writes nothing, so compare the id with that of firn bucket status.
If the command is interrupted, run it again.`,
		Args: cmdline.Args("URL", "HISTORY"),
		RunE: func(cmd *cobra.Command, words []string) error {
			o.history.URL, o.history.id = words[0], words[1]
			if new(firn.ID).UnmarshalText([]byte(words[1])) != nil || words[1] == "" {
				return usage("HISTORY is %.80q; give the whole id, as firn bucket status URL shows it", words[1])
			}
			if !o.yes && !c.terminalIn {
				return usage("--yes is missing; the backups cannot be brought back")
			}
			return c.local(cmd, o.run)
		},
	}
	f := cmd.Flags()
	flags.AddBucketAccess(f, &o.history.Endpoint, &o.history.KeyFile)
	f.BoolVar(&o.yes, "yes", false, "do not ask")
	f.BoolVar(&o.force, "force", false, "also if the history was written in the last ten minutes")
	return cmd
}

func (o *bucketRemoveOptions) run(s *session) error {
	store, err := o.history.open(s)
	if err != nil {
		return err
	}
	if !o.force {
		survey, err := store.Survey(s.ctx)
		if err != nil {
			return err
		}
		if age := min(s.now().Sub(survey.Upload), s.now().Sub(store.Begun)); age < historyInUse {
			return firn.Errorf(firn.ErrConflict, "the history %v was written %v ago, so its cluster may still run; stop that and wait, or add --force", store.ID, max(0, age).Round(time.Second))
		}
	}
	if err := s.confirm(o.yes, fmt.Sprintf("Remove all backups of the history %v, for good?", store.ID)); err != nil {
		return err
	}
	if err := store.Remove(s.ctx); err != nil {
		return err
	}
	return s.print.Object(output.Text("history", store.ID.String()), output.Bool("removed", true))
}
