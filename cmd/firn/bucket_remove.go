package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/restore"
)

// historyInUse is for how long after its last upload a history counts as that of a running cluster.
const historyInUse = 10 * time.Minute

type bucketRemoveOptions struct {
	history      bucketHistory
	yes, force   bool
	skipErasures []string
}

func newBucketRemoveCommand(c *console) *cobra.Command {
	var o bucketRemoveOptions
	cmd := &cobra.Command{
		Use:        "delete URL HISTORY --yes",
		SuggestFor: []string{"remove"},
		Short:      "Delete all backups of one history from a bucket",
		Long: `Permanently delete all backups of one history from a bucket. Use this command to remove
the history from before a restore, whose backups never expire. To list the histories,
run firn bucket status URL.

The history's erasures are transferred to another history, so restores still reapply
them. The command lists these erasures first. Use --skip-erasure to delete an erasure
along with the history.

You need --force in these cases:
  - The history's cluster has run in the last ten minutes, even if it was idle.
  - The history has archived layers, because no node has a copy of them.
  - The history was written with the wrong key or without one. Also pass the
    --bucket-key of the history from which it was restored.

A history cannot be deleted, even with --force, while a restored history still needs its
archived layers. Deleting the restored history releases this hold, even if its cluster
has never run.

If the command is interrupted, run it again. See firn docs guides/restoring.`,
		Args: cmdline.Args("URL", "HISTORY"),
		RunE: func(cmd *cobra.Command, words []string) error {
			o.history.URL, o.history.id = words[0], words[1]
			if new(firn.ID).UnmarshalText([]byte(words[1])) != nil || words[1] == "" {
				return usage("%.80q is not a valid history id; use the full id that firn bucket status URL shows", words[1])
			}
			if !o.yes && !c.terminalIn {
				return usage("--yes is required, because deleted backups cannot be recovered")
			}
			return c.local(cmd, o.run)
		},
	}
	f := cmd.Flags()
	flags.AddBucketAccess(f, &o.history.Endpoint, &o.history.KeyFile)
	addSkipErasureFlag(f, &o.skipErasures)
	f.BoolVar(&o.yes, "yes", false, "skip the confirmation prompt")
	f.BoolVar(&o.force, "force", false, "delete the history even if its cluster has run in the last ten minutes, or it has archived layers or the wrong key")
	return cmd
}

func (o *bucketRemoveOptions) run(s *session) error {
	from, err := o.history.openBucket(s.console)
	if err != nil {
		return err
	}
	store, err := continuous.Open(s.ctx, from.bucket, from.history)
	if errors.Is(err, firn.ErrInvalid) {
		store, err = o.openWithOtherKey(s, from, err)
	}
	if errors.Is(err, firn.ErrNotFound) {
		return o.liftHolds(s, err)
	} else if err != nil {
		return err
	}
	if !o.force {
		if has, err := store.HasArchive(s.ctx); err != nil {
			return err
		} else if has {
			return errHasArchive(store.ID)
		}
		survey, err := store.Survey(s.ctx)
		if err != nil {
			return err
		}
		alive, err := store.LastAlive(s.ctx)
		if err != nil {
			return err
		}
		if age := min(s.now().Sub(survey.Upload), s.now().Sub(store.Begun), s.now().Sub(alive)); age < historyInUse {
			return firn.Errorf(firn.ErrConflict, "the history %v was written %v ago, so its cluster may still be running; stop the cluster and wait, or add --force", store.ID, max(0, age).Round(time.Second))
		}
	}
	handover, erasures, err := o.planHandover(s, store)
	if err != nil {
		return err
	}
	if err := s.confirm(o.yes, fmt.Sprintf("Permanently remove all backups of the history %v?", store.ID)); err != nil {
		return err
	}
	if err := store.Remove(s.ctx, handover); err != nil {
		return err
	}
	return s.print.Object(append([]output.Field{output.Text("history", store.ID.String()), output.Bool("removed", true)}, erasures...)...)
}

// openWithOtherKey opens a history that the key does not open, or else returns the refusal.
func (o *bucketRemoveOptions) openWithOtherKey(s *session, from *backupBucket, refusal error) (*continuous.Store, error) {
	var history firn.ID
	if err := history.UnmarshalText([]byte(o.history.id)); err != nil {
		return nil, err
	}
	store, err := continuous.OpenToRemove(s.ctx, from.bucket, history)
	switch {
	case err != nil:
		return nil, err
	case store == nil:
		return nil, refusal
	case !o.force:
		return nil, fmt.Errorf("%w. To delete the history without reading it, stop its cluster and add --force", refusal)
	}
	return store, nil
}

// planHandover says what becomes of the history's erasures, and returns that as fields too.
func (o *bucketRemoveOptions) planHandover(s *session, store *continuous.Store) (*continuous.Handover, []output.Field, error) {
	handover, err := store.PlanHandover(s.ctx)
	if err != nil {
		return nil, nil, err
	}
	kept, skipped, err := restore.SkipErasures(handover.Erasures, o.skipErasures, firn.ID{})
	if err != nil {
		return nil, nil, err
	}
	handover.Erasures = kept
	if err := handover.Check(); err != nil {
		return nil, nil, fmt.Errorf("%w. To delete an erasure instead, add --skip-erasure ID:%s", err, restore.ErasureLines(kept))
	}
	s.nameErasures("transferring %s to the history "+handover.Heir.String()+"; a restore reapplies each one, unless you pass --skip-erasure ID:", kept)
	s.nameErasures("deleting %s with the history:", skipped)
	return handover, append(erasuresField("handed_on_erasures", kept), erasuresField("skipped_erasures", skipped)...), nil
}

func errHasArchive(history firn.ID) error {
	return firn.Errorf(firn.ErrConflict, "the history %v has archived layers, and a store with that history would lose their events; if none will run again, add --force", history)
}

// liftHolds removes a history that was restored, and has nothing in the bucket but its holds.
func (o *bucketRemoveOptions) liftHolds(s *session, notFound error) error {
	b, err := s.openBucket(o.history.Options)
	if err != nil {
		return err
	}
	var history firn.ID
	if err := history.UnmarshalText([]byte(o.history.id)); err != nil {
		return err
	}
	parents, err := continuous.HeldBy(s.ctx, b, history)
	switch {
	case err != nil:
		return err
	case len(parents) == 0:
		return notFound
	case !o.force:
		return errHasArchive(history)
	}
	if err := s.confirm(o.yes, fmt.Sprintf("Permanently give up the archived layers of the restored history %v?", history)); err != nil {
		return err
	}
	if err := continuous.LiftHolds(s.ctx, b, history, parents); err != nil {
		return err
	}
	return s.print.Object(output.Text("history", history.String()), output.Bool("removed", true))
}
