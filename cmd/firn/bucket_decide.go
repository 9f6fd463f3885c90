package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/wire"
)

// bucketDecisions are the calls of firn bucket claim and firn bucket confirm.
type bucketDecisions interface {
	ClaimBucket(ctx context.Context, dryRun bool, progress func(done, total uint64)) (wire.BucketEffects, error)
	ConfirmBucket(ctx context.Context, dryRun bool, progress func(done, total uint64)) (wire.BucketEffects, error)
}

func newBucketClaimCommand(c *console) *cobra.Command {
	o := &bucketDecision{call: store.ClaimBucket, question: "Is this cluster production?"}
	return o.complete(c, &cobra.Command{
		Use:   "claim --yes",
		Short: "Declare that this cluster is production, and stop the others that use its bucket",
		Long: `Declare that this cluster is production. Every other cluster that uses the bucket refuses
changes from then on, so never run this command on a drill.

Use it after a restore or a recovery, so that the old nodes accept nothing if they start
again. Their backups stay.

Also use it when firn bucket status reports a second cluster with the same history,
which was started from a copy of the disks. Everything that this other cluster has
written to the history is deleted: its log, its base backups and its erasures. To keep
its events, run firn restore --copy first.

The command returns when the bucket has a new base backup. If it is interrupted, run it
again.

See firn docs guides/copied-disks.`,
	})
}

func newBucketConfirmCommand(c *console) *cobra.Command {
	o := &bucketDecision{call: store.ConfirmBucket, question: "Confirm this?"}
	return o.complete(c, &cobra.Command{
		Use:   "confirm --yes",
		Short: "Confirm a change to the cluster's bucket or its settings",
		Long: `Adopt the leader's --bucket, --bucket-key, --bucket-keep and --bucket-provider-keeps flags
as the cluster's settings. Restart all nodes with the new flags first.

A cluster remembers these settings. Until you confirm a change that ends or shortens its
backups, it continues them as before.

The command also accepts these findings, and deletes nothing for them:
  - The cluster was founded while its bucket was unreachable or not mounted, and the
    bucket has an earlier cluster's backups.
  - The backup location was found empty, or in an older state. First mount the right
    share, or put the objects back if you can.
  - The bucket has a history that was restored from this cluster, as in a drill, or new
    events of another history of it.

See firn docs guides/backups.`,
	})
}

type bucketDecision struct {
	call        func(store, context.Context, bool, func(done, total uint64)) (wire.BucketEffects, error)
	question    string
	yes, dryRun bool
}

func (o *bucketDecision) complete(c *console, cmd *cobra.Command) *cobra.Command {
	cmd.Args = cmdline.Args()
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if !o.yes && !o.dryRun && !c.terminalIn {
			return usage("--yes is required, because this may delete backups; --dry-run shows which")
		}
		return c.connected(cmd, o.run)
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "skip the confirmation prompt")
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "print the effects without changing anything")
	return cmd
}

func (o *bucketDecision) run(s *session) error {
	progress := func(_, _ uint64) { s.patience.Moved() }
	if !o.yes && !o.dryRun {
		planned, err := o.call(s.db, s.ctx, true, progress)
		if err != nil {
			return err
		}
		for _, effect := range planned.Effects {
			fmt.Fprintln(s.err, effect)
		}
		if err := s.confirm(len(planned.Effects) == 0 && s.contexts.protecting == "", o.question); err != nil {
			return err
		}
	}
	done, err := o.call(s.db, s.ctx, o.dryRun, progress)
	if err != nil {
		return err
	}
	var effects [][]byte
	for _, effect := range done.Effects {
		effects = append(effects, jsonline.AppendString(nil, effect))
	}
	return s.print.Object(output.Bool("changed", !o.dryRun && len(effects) > 0), output.Lines("effects", done.Effects, jsonline.List(effects)))
}
