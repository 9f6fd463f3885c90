package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/server"
)

type restoreOptions struct {
	to, name, at string
	dryRun       bool
	unarchive    bool
	copy         bool
	from         bucketHistory
	erasureFiles []string
	skipErasures []string
}

func newRestoreCommand(c *console) *cobra.Command {
	var o restoreOptions
	cmd := &cobra.Command{
		Use:   "restore DIR|URL --to NEWDIR [--copy] [--backup NAME] [--at POSITION|TIME]",
		Short: "Restore a backup into a new data directory",
		Long: `Restore a backup into a new data directory for a node. The restore verifies every file
and every invariant of the store. It never overwrites data: NEWDIR must be empty or not
exist, and it appears only once all of its contents are durable.

The restored store is meant to replace the cluster that was backed up. For staging or
testing, add --copy. A copy is an independent cluster that cannot write to these
backups. Its consumer groups and schedules are paused, and all archived layers are
copied to its disk.

Choosing a backup:
  From a directory (DIR), the command restores the newest backup, or the backup named
  by --backup (see firn backup list DIR).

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

  Consumer groups then resume from their progress in the newest backup taken before
  that point, so some events may be redelivered, but none are skipped. If there is no
  such backup, or if you restore a single backup from a bucket, groups keep the later
  progress in the restored backup. They may then skip events unless you run
  firn group rewind.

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

After the restore:
  Start the restored store as a single-node cluster, then let the other nodes join it:

    firn serve --id n1 --dir NEWDIR … --bootstrap n1=PEER-ADDRESS
    firn serve --id n2 --dir EMPTY … --join CLIENT-ADDRESS-OF-n1

  The store has a new history id. Consumers that keep their position outside the store,
  such as read models, get an other-history error instead of continuing from a position
  where events may be missing. Consumer groups resume from their progress in the backup.

  If any schedules are pending, they are paused, because they may have fired or been
  cancelled since the backup. Check firn schedule list, then run firn schedule resume.

See docs/guides/restoring.md.`,
		Example: `  firn restore /backups/shop --to /var/lib/firn/n1 --dry-run
  firn restore /backups/shop --to /var/lib/firn/n1 --backup 20260301T120000Z
  firn restore /backups/shop --to /var/lib/firn/n1 --at 2026-03-01T14:32:07Z
  firn restore /backups/shop --to /var/lib/firn/n1 --erasures erasures.json
  firn restore /backups/shop --to /var/lib/firn/staging --copy
  firn restore s3://firn/shop --to /var/lib/firn/n1 --bucket-key bucket.key`,
		Args: flags.DirectoryOrURLArg,
		RunE: func(cmd *cobra.Command, words []string) error {
			if o.to == "" {
				return usage("--to is missing: the data directory to make")
			}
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
	f.StringVar(&o.name, "backup", "", "name of the backup to restore (default: the newest)")
	f.StringVar(&o.at, "at", "", "restore the store as of a position (120), a timestamp (2026-03-01T14:32:07Z) or a time ago (2h)")
	f.StringArrayVar(&o.erasureFiles, "erasures", nil, "file with additional erasures to reapply, written by firn erase list -o json, or - for standard input; may be repeated")
	addSkipErasureFlag(f, &o.skipErasures)
	o.from.addHistoryFlag(f)
	return f
}

// restorePlan is how a store is restored from a directory or a bucket.
type restorePlan struct {
	base       *backup.Manifest
	logObjects int
	erasures   knownErasures
	source     server.RestoreOptions // without Dir, Erasures and Progress

	fields     []output.Field // that a dry run prints after those of the base
	serveFlags string         // that give the restored nodes the bucket of the old ones

	// lostLayers is set during the restore. A lost object is no reason to withhold all other events.
	lostLayers error
}

func (p *restorePlan) run(s *session, dir string) (server.Restored, error) {
	o := p.source
	p.erasures.configure(s, &o)
	o.Dir, o.Progress = dir, s.progress("verify", func() {})
	return server.Restore(s.ctx, o)
}

// plan prepares the restore from a directory or a URL.
func (o *restoreOptions) plan(s *session, name string) (*restorePlan, error) {
	if err := server.CheckRestore(o.to); err != nil {
		return nil, err
	}
	at, err := times.ParsePoint("--at", o.at, false, s.now())
	if err != nil {
		return nil, err
	}
	given, err := o.givenErasures(s)
	if err != nil {
		return nil, err
	}
	from, err := newBackupLocation(s.console, name, o.from)
	if err != nil {
		return nil, err
	}
	plan, err := from.planRestore(s, o, at, given)
	if err != nil {
		return nil, err
	}
	plan.source.Copy = o.copy
	return plan, nil
}

func runRestore(s *session, name string, o *restoreOptions) error {
	plan, err := o.plan(s, name)
	if err != nil {
		return err
	}
	if o.dryRun {
		fields := slices.Concat([]output.Field{output.Bool("dry_run", true)}, manifestFields(plan.base), plan.fields)
		fields = append(fields, s.noteErasures(&plan.erasures))
		fields = append(fields, plan.erasures.plannedFields()...)
		return s.print.Object(append(fields, plan.plannedDepths().field())...)
	}
	done, err := plan.run(s, o.to)
	if err != nil {
		return err
	}
	if done.ArchivedLayers > 0 {
		fmt.Fprintf(s.err, "the bucket keeps %s for it: start its nodes with --bucket %s. If you give it up, run: firn bucket delete %[2]s %v --force\n",
			plural(uint64(done.ArchivedLayers), "archived layer"), o.from.arguments(name), done.History)
		plan.serveFlags = " --bucket " + o.from.arguments(name)
	}
	if plan.serveFlags != "" && done.BucketKeep > 0 {
		plan.serveFlags += " --bucket-keep " + done.BucketKeep.String()
	}
	if err := s.printRestored(o.to, plan, &done); err != nil {
		return err
	}
	if plan.lostLayers != nil {
		return fmt.Errorf("the store is restored, but %w", plan.lostLayers)
	}
	return nil
}

func (s *session) printRestored(dir string, plan *restorePlan, done *server.Restored) error {
	erasures := plan.erasures.noteOutcome(s, done)
	knownUntil := s.noteErasures(&plan.erasures)
	fmt.Fprintf(s.err, "it begins a new history; start it with: firn serve --id n1 --dir %s%s --listen H:P --peer H:P --bootstrap n1=H:P (n1's peer address)\n", shell.Quote(dir), plan.serveFlags)
	if plan.source.Copy {
		s.noteCopy(done)
	} else {
		fmt.Fprintln(s.err, "it replaces the old cluster; for staging or a test beside that cluster, restore with --copy instead")
		if done.Paused != nil {
			s.notePausedSchedules(done.Paused)
		}
	}
	fields := []output.Field{
		output.Text("dir", dir), output.Text("backup", plan.base.Name), output.Number("position", done.Position), output.Number("events", done.Events), output.Number("streams", done.Streams),
		output.Text("cluster", done.Cluster.String()), output.Text("history", done.History.String()), output.Text("history_before", done.Before.String()),
	}
	if done.ArchivedLayers > 0 {
		fields = append(fields, output.Number("archived_layers", done.ArchivedLayers))
	}
	if paused := done.Paused; paused != nil {
		fields = append(fields, output.Number("schedules_paused", paused.Pending), output.Number("schedules_due", paused.Due))
	}
	fields = append(fields, output.Number("erased_again", done.ErasedAgain), knownUntil)
	if plan.source.Copy {
		fields = append(fields, output.Bool("copy", true), output.Number("groups_paused", done.PausedGroups))
	}
	fields = append(fields, erasures...)
	return s.print.Object(append(fields, plan.depths(done).field())...)
}

func (s *session) noteCopy(done *server.Restored) {
	fmt.Fprintln(s.err, "it is a copy, and a cluster of its own: to back it up, give it another directory or prefix. It does not learn of its parent's later erasures")
	if done.PausedGroups > 0 {
		fmt.Fprintf(s.err, "consumer groups are paused (%d) until firn group resume NAME, or --all\n", done.PausedGroups)
	}
	fmt.Fprintf(s.err, "schedules are paused (%d pending, %d of them due) until firn schedule resume\n", done.Paused.Pending, done.Paused.Due)
}

func (s *session) notePausedSchedules(paused *server.PausedSchedules) {
	fmt.Fprintf(s.err, "schedules are paused, because they may have fired or been cancelled since: %d pending, %d of them due\n", paused.Pending, paused.Due)
	for _, due := range paused.FirstDue {
		fmt.Fprintf(s.err, "  %s  %q\n", output.Time("", due.Due).Text, due.Key)
	}
	if more := paused.Due - uint64(len(paused.FirstDue)); more > 0 {
		fmt.Fprintf(s.err, "  and %d more\n", more)
	}
	fmt.Fprintln(s.err, "once the node runs, check firn schedule list --due-by now, cancel what must not fire, and run firn schedule resume")
}
