package main

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/restore/target"
)

type restoreOptions struct {
	to, name, at string
	dryRun       bool
	unarchive    bool
	copy         bool
	from         bucketHistory
	erasureFiles []string
	skipErasures []string

	skipRevocations       []string
	ignoreLostRevocations bool
	addLaterAdmins        bool

	erasureCounts string // says how many came from each file
	badLocation   error  // is reported once the target is marked
}

func newRestoreCommand(c *console) *cobra.Command {
	var o restoreOptions
	cmd := &cobra.Command{
		Use:   "restore DIR|URL --to NEWDIR [--copy] [--backup NAME] [--at POSITION|TIME]",
		Short: "Restore a backup into a new data directory",
		Long: `Restore a backup into a new data directory for a node. The restore verifies every file
and every invariant of the store. It never overwrites data: NEWDIR must be empty or not
exist. It can be a link or a mount point. The store appears there only once it is
complete and durable. --dry-run prints the position and time that will be reached.

If the restore fails or is interrupted, no node starts in NEWDIR until you have run it
again, unless the location is empty or missing. If you run it as root, the files go
to the owner of NEWDIR, or of its parent.

The restored store is meant to replace the cluster that was backed up. For staging or
testing, add --copy. A copy is an independent cluster that cannot write to these
backups. Its consumer groups and schedules are paused, and all archived layers are
copied to its disk.

Choosing a backup:
  From a directory (DIR), the command restores the backup that is furthest on in its
  history, which firn backup list DIR shows last, or the backup named by --backup.

  From a bucket (s3://BUCKET/PREFIX or file:///DIRECTORY), it restores a base backup
  and replays the log that follows it, to the end or up to --at. With --backup, it
  restores only that base backup; with both --backup and --at, it replays the log from
  that base backup. If the bucket contains several histories, the command lists them
  and you must choose one with --history.

Point-in-time recovery:
  --at restores the store as of a timestamp, or a position at the end of an append.
  With DIR, that point may be long before the oldest backup. The command takes the
  first backup that covers the point, and discards the events, stream lifecycle changes
  (such as deletes) and definitions that came later.

  Consumer groups then resume from their last known progress before that point, so
  some events may be redelivered, but none are skipped. If only later progress is
  known, they are paused: rewind them, and run firn group resume.

Archived layers:
  When you restore from a bucket, archived layers stay there, and the restore places a
  hold on them so that they are kept. Start the restored cluster with the same --bucket.
  With --unarchive, or when you restore from a directory, the layers are copied to
  NEWDIR instead.

Erasures:
  The restore reapplies the erasures made since the backup, even with --at, so no file
  in NEWDIR contains the erased values. It reads them from a list that is stored with
  the backups, and prints the date up to which that list is complete. Use --erasures to
  supply later erasures.

  It also reapplies the erasures of other histories in the same location, and lists
  them first, as does --dry-run. --skip-erasure excludes an erasure from this restore
  and from later restores of the restored store.

Revocations:
  Users and roles lose what later backups in the same location show them to have lost,
  and replaced tokens stay replaced. To undo the deletion of a user, or another such
  change, add --skip-revocation NAME. To ignore a drill, add --skip-revocation history:ID.

After the restore:
  Start the restored store as a single-node cluster, then let the other nodes join it:

    firn serve --id n1 --dir NEWDIR … --bootstrap n1=PEER-ADDRESS
    firn serve --id n2 --dir EMPTY … --join CLIENT-ADDRESS-OF-n1

  The store has a new history id. Consumers that keep their position outside the store,
  such as read models, get an other-history error instead of continuing from a position
  where events may be missing. Consumer groups resume from their progress in the backup.

  If any schedules are pending, they are paused, because they may have fired or been
  cancelled since the backup. Check firn schedule list, then run firn schedule resume.

See firn docs guides/restoring.`,
		Example: `  firn restore /backups/shop --to /var/lib/firn/n1 --dry-run
  firn restore /backups/shop --to /var/lib/firn/n1 --backup 20260301T120000Z
  firn restore /backups/shop --to /var/lib/firn/n1 --at 2026-03-01T14:32:07Z
  firn restore /backups/shop --to /var/lib/firn/n1 --erasures erasures.json
  firn restore /backups/shop --to /var/lib/firn/staging --copy
  firn restore s3://firn/shop --to /var/lib/firn/n1 --bucket-key bucket.key`,
		Args: cmdline.Args("DIR or URL"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if o.to == "" {
				return usage("--to is required; specify the data directory to create")
			}
			o.badLocation = flags.DirectoryOrURLArg(cmd, words)
			return c.local(cmd, func(s *session) error { return runRestore(s, words[0], &o) })
		},
	}
	f := cmd.Flags()
	flags.AddDirectory(f, &o.to, "to", "", "data directory to create; must be empty or not exist")
	f.BoolVar(&o.dryRun, "dry-run", false, "show what would be restored, without restoring it")
	f.BoolVar(&o.unarchive, "unarchive", false, "also copy the archived layers, for a cluster that will not use this bucket")
	f.BoolVar(&o.copy, "copy", false, "restore as an independent cluster for staging, with consumer groups and schedules paused")
	flags.AddBucketAccess(f, &o.from.Endpoint, &o.from.KeyFile)
	f.AddFlagSet(o.choiceFlags())
	return cmd
}

// choiceFlags returns the flags that say what is restored.
func (o *restoreOptions) choiceFlags() *pflag.FlagSet {
	f := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.StringVar(&o.name, "backup", "", "name of the backup to restore (default: the furthest on)")
	f.StringVar(&o.at, "at", "", "restore the store as of a position (120), a timestamp (2026-03-01T14:32:07Z) or a time ago (2h)")
	f.StringArrayVar(&o.erasureFiles, "erasures", nil, "file with additional erasures to reapply, written by firn erase list -o json, or - for standard input; may be repeated")
	addSkipErasureFlag(f, &o.skipErasures)
	f.StringArrayVar(&o.skipRevocations, "skip-revocation", nil, "user or role:NAME to leave as it was at the restored point, or history:ID to ignore; may be repeated")
	f.BoolVar(&o.addLaterAdmins, "add-later-admins", false, "also restore the admins that were created after the restored point")
	f.BoolVar(&o.ignoreLostRevocations, "ignore-lost-revocations", false, "restore even if a later backup, which may revoke a user's access, cannot be read")
	o.from.addHistoryFlag(f)
	return f
}

// plan prepares the restore from a directory or a URL, and announces it.
func (o *restoreOptions) plan(s *session, name string) (_ *restore.Plan, err error) {
	if o.badLocation != nil {
		return nil, o.badLocation
	}
	options := restore.Options{To: o.to, Backup: o.name, Copy: o.copy, SkipErasures: o.skipErasures, DryRun: o.dryRun}
	options.SkipRevocations, options.IgnoreLostRevocations, options.AddLaterAdmins = o.skipRevocations, o.ignoreLostRevocations, o.addLaterAdmins
	if o.unarchive {
		options.Layers = restore.CopyLayers
	}
	if options.At, err = times.ParsePoint("--at", o.at, false, s.now()); err != nil {
		return nil, err
	}
	if options.Erasures, err = o.givenErasures(s); err != nil {
		return nil, err
	}
	source := restore.Source{Dir: name, History: o.from.id}
	if bucket.IsURL(name) {
		o.from.URL = name
		if source.Bucket, err = s.openBucket(o.from.Options); err != nil {
			return nil, err
		}
	}
	plan, err := s.planRestore(source, options)
	if err != nil {
		return nil, err
	}
	o.announce(s, plan)
	return plan, nil
}

// planRestore plans a restore whose notes and progress go to standard error.
func (s *session) planRestore(from restore.Source, o restore.Options) (*restore.Plan, error) {
	o.Progress = func(stage string) func(done, total uint64) { return s.progress(stage, func() {}) }
	o.Notify = func(note string) { fmt.Fprintln(s.err, note) }
	plan, err := restore.NewPlan(s.ctx, from, o)
	if err != nil {
		return nil, err
	}
	for _, note := range plan.Notes {
		o.Notify(note)
	}
	return plan, nil
}

func runRestore(s *session, name string, o *restoreOptions) error {
	if o.dryRun {
		plan, err := o.plan(s, name)
		if err != nil {
			return err
		}
		return o.printPlan(s, plan)
	}
	to, err := target.Resolve(o.to)
	if err != nil {
		return err
	}
	var plan *restore.Plan
	err = to.Prepare(func() (err error) {
		plan, err = o.plan(s, name)
		return err
	})
	if err != nil {
		return err
	}
	result, err := plan.Run(s.ctx)
	if err != nil {
		return err
	}
	if err := o.printResult(s, plan, &result); err != nil {
		return err
	}
	if result.LostLayers != nil {
		return fmt.Errorf("the store is restored, but %w", result.LostLayers)
	}
	return nil
}
