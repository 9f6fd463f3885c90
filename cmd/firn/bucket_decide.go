package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/jsonline"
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
		Short: "Say that this cluster is production, and not a copy of its disks",
		Long: `Say that this cluster is production. Use it when firn bucket status reports another
cluster with the same history, which was started from a copy of the disks.

The other cluster is refused from then on, and what it has written to the history is
deleted: its log, its bases and its erasures. If you want to keep its events, run
firn restore --copy first. The command ends when the bucket has a new base.

If it is interrupted, run it again.`,
	})
}

func newBucketConfirmCommand(c *console) *cobra.Command {
	o := &bucketDecision{call: store.ConfirmBucket, question: "Change the cluster's settings?"}
	return o.complete(c, &cobra.Command{
		Use:   "confirm --yes",
		Short: "Confirm a shorter retention, another bucket, or none",
		Long: `Make the leader's --bucket, --bucket-key and --bucket-keep the cluster's settings.

A cluster remembers these settings, and warns of a node with other flags. A shorter
--bucket-keep deletes nothing for a day, unless you confirm it. Nodes without --bucket
warn until you confirm that. Restart all nodes with the new flags first.`,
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
			return usage("--yes is missing; this may delete backups, and --dry-run says which")
		}
		return c.connected(cmd, o.run)
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "do not ask")
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "only print the effects")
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
		if err := s.confirm(len(planned.Effects) == 0, o.question); err != nil {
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
