package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/wire"
)

type backupOptions struct {
	local  bool
	rate   flags.ByteRate
	keep   int
	bucket bucket.Options
}

func newBackupCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("backup create|list|verify|forget DIR|URL", "Create, list and verify backups in a directory or a bucket")
	cmd.Long = `Create, list and verify single backups. They are stored in DIR, a directory on this
machine, or in the bucket at URL, which is s3://BUCKET/PREFIX or file:///DIRECTORY.

For continuous backup, see firn serve --bucket and firn docs guides/backups.`
	// It fails even without arguments: a scheduled job must not take the help for a backup.
	const remedy = "to take a backup, run firn backup create DIR|URL"
	cmd.RunE = func(*cobra.Command, []string) error {
		return usage("firn backup needs the command create, list or verify; " + remedy)
	}
	cmd.SetFlagErrorFunc(func(failed *cobra.Command, err error) error {
		if err = cmd.Root().FlagErrorFunc()(failed, err); failed != cmd { // subcommands inherit this function
			return err
		}
		return usage("%v (%s)", err, remedy)
	})
	verify := newBackupReadCommand(c, "verify", "Check backups for corruption", runBackupVerify)
	verify.Long = "Read the files of all backups and check them. The exit status is 7 if one is corrupt."
	cmd.AddCommand(newBackupCreateCommand(c), newBackupReadCommand(c, "list", "List backups, with the furthest of a history last", runBackupList), verify, newBackupForgetCommand(c))
	return cmd
}

func newBackupCreateCommand(c *console) *cobra.Command {
	o := &backupOptions{rate: flags.ByteRate{ByteSize: 64 << 20}}
	cmd := &cobra.Command{
		Use:   "create DIR|URL",
		Short: "Take a backup of a running store",
		Long: `Take a backup of a running store. The backup is consistent at one position, and includes
every append that was acknowledged before it started.

The data is read from one node, over its client port. Use --addr to choose the node. The
default is the node that supplied the last backup in DIR, or else preferably a node
other than the leader.

Backups are incremental. DIR holds any number of backups of one cluster and stores each
file once, so a new backup copies only the files that are not there yet. Before a backup
counts as complete, all its files are verified and it is opened as a store. A shared file
that is corrupt is copied again, which also repairs the earlier backups that have it.
An interrupted backup does no harm: run the command again, and it skips the files that
were copied in full.

Archived layers are also copied, through the node, so the backup does not depend on
another bucket.

The command also saves the list of erasures, which are reapplied when any backup in that
location is restored. firn erase adds to it, if the same user runs it on this machine.

--keep never deletes this list, the base backups of a continuous backup, or the
backups of another history, such as those from before a restore. It
deletes only backups that this cluster can prove to be its own, and names the others:
a copy of a node's disk does not delete the backups of the original. A backup that is
further on than the new one always stays.

See firn docs guides/backups.`,
		Example: `  firn backup create /backups/shop
  firn backup create /backups/shop --addr 10.0.0.2:7400 --keep 30
  firn backup create s3://firn/nightly --bucket-key bucket.key --keep 30`,
		Args: flags.DirectoryOrURLArg,
		RunE: func(cmd *cobra.Command, words []string) error {
			if cmd.Flags().Changed("keep") && o.keep < 1 {
				return usage("--keep must be at least 1, not %d", o.keep)
			}
			place, err := newBackupLocation(c, words[0], bucketHistory{Options: o.bucket})
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runBackup(s, place, o) })
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.local, "local", false, "back up what the node has applied, without contacting the leader; use this if there is no leader")
	f.Var(&o.rate, "rate", "maximum bytes per second that the node reads from its disk; 0 means no limit")
	f.IntVar(&o.keep, "keep", 0, "number of this history's newest backups to keep; older ones are deleted after the backup (default: keep all)")
	flags.AddBucketAccess(f, &o.bucket.Endpoint, &o.bucket.KeyFile)
	return cmd
}

// newBackupReadCommand makes a subcommand that reads the backups without a node.
func newBackupReadCommand(c *console, verb, short string, run func(*session, backupLocation) error) *cobra.Command {
	var access bucket.Options
	cmd := &cobra.Command{
		Use: verb + " DIR|URL", Short: short, Args: flags.DirectoryOrURLArg,
		RunE: func(cmd *cobra.Command, words []string) error {
			if cmd.Flags().Changed("addr") {
				return usage("firn backup %s reads %s directly, without a node; omit --addr", verb, words[0])
			}
			place, err := newBackupLocation(c, words[0], bucketHistory{Options: access})
			if err != nil {
				return err
			}
			return c.local(cmd, func(s *session) error { return run(s, place) })
		},
	}
	flags.AddBucketAccess(cmd.Flags(), &access.Endpoint, &access.KeyFile)
	return cmd
}

func runBackup(s *session, place backupLocation, o *backupOptions) (err error) {
	if err := o.checkRight(s); err != nil {
		return err
	}
	erasures, began, err := o.clusterErasures(s)
	if err != nil {
		return err
	}
	taking, err := place.take(s, erasures)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, taking.Close()) }()
	s.patience.Moved()
	m, err := taking.WithRepair(func() (*backup.Manifest, error) {
		return o.receive(s, backupAddress(s, taking.LastNode), began, taking)
	})
	if err != nil {
		return err
	}
	s.patience.Rest()
	if err := place.complete(s, taking, m, erasures); err != nil {
		return err
	}
	s.rememberBackups(place, o.bucket, m)
	return o.finish(s, place, m, taking)
}

// checkRight refuses a user without the right, before anything is written.
func (o *backupOptions) checkRight(s *session) error {
	if who, err := s.db.WhoAmI(s.ctx); err == nil && who.Rights&firn.RightBackup == 0 {
		// The node decides, because that answer may be outdated, and audits the refusal.
		err := s.db.Backup(s.ctx, s.address(), client.BackupOptions{Local: o.local}, func(client.Node, uint64, io.Reader) error { return nil })
		if errors.Is(err, firn.ErrForbidden) {
			return err
		}
	}
	return nil
}

func (o *backupOptions) receive(s *session, address string, began time.Time, taking *backup.Taking) (m *backup.Manifest, err error) {
	ask := client.BackupOptions{Rate: uint64(o.rate.ByteSize), Local: o.local, Progress: func(uint64) { s.patience.Moved() }}
	for sum, size := range taking.Held() {
		ask.Held = append(ask.Held, wire.HeldFile{Bytes: uint64(size), Sum: sum})
	}
	err = s.db.Backup(s.ctx, address, ask, func(node client.Node, bytes uint64, image io.Reader) (err error) {
		show := s.progress("backup", func() {})
		from := backup.Source{Node: node.ID, Release: node.Release, Local: o.local, Taken: began}
		from.Objects = backup.FetcherFunc(func(ctx context.Context, name string, take func(io.Reader) error) error {
			s.patience.Moved()
			defer s.patience.Rest()
			return s.db.BackupObject(ctx, node.Address, name, ask, func(object io.Reader) error { return take(lively{object, s.patience}) })
		})
		m, err = taking.Receive(s.ctx, lively{image, s.patience}, from, func(done int64) { show(uint64(done), max(uint64(done), bytes)) })
		return err
	})
	return m, err
}

// finish removes old backups if --keep says so, and prints the new one.
func (o *backupOptions) finish(s *session, place backupLocation, m *backup.Manifest, taking *backup.Taking) error {
	fields := append(manifestFields(m), output.Number("copied", uint64(taking.Copied)), output.Number("shared", uint64(taking.Shared)))
	repairs, err := taking.Repairs()
	if err != nil {
		return err
	}
	unproved, err := taking.Unproved()
	if err != nil {
		return err
	}
	further, err := taking.Further()
	if err != nil {
		return err
	}
	isFirst, err := taking.IsFirst()
	if err != nil {
		return err
	}
	findings := slices.Concat(s.reportRepairs(place, repairs), s.reportUnproved(place, m, unproved), s.reportFurther(m, further),
		s.reportEmptied(place, m, isFirst, o.keep > 0))
	if o.keep > 0 {
		gone, err := taking.Keep(o.keep)
		if err != nil {
			return err
		}
		fields = append(fields, backupNamesField("removed", gone))
	}
	return s.print.Object(append(fields, findings...)...)
}

// backupProbe is how long the node of the last backup may take to answer.
const backupProbe = 3 * time.Second

// backupAddress returns the node to back up, "" for any. Each node has files of its own,
// so only the node of the last backup can leave some out.
func backupAddress(s *session, lastNode string) string {
	if s.address() != "" || lastNode == "" {
		return s.address()
	}
	defer s.patience.Moved()
	ctx, cancel := context.WithTimeout(s.ctx, backupProbe)
	defer cancel()
	status, err := s.db.Status(ctx, "")
	if err != nil {
		return ""
	}
	for _, n := range status.Nodes {
		if n.ID == lastNode && n.Up && n.Damage == "" && n.CopyBytes == 0 {
			if own, err := s.db.Status(ctx, n.Address); err == nil && own.Leader != "" {
				return n.Address
			}
		}
	}
	return ""
}

// lively is a reader of what a node sends. The time between two reads, in which
// this machine stores what has arrived, does not count as waiting for the node.
type lively struct {
	io.Reader
	patience *patience.Timer
}

func (m lively) Read(p []byte) (int, error) {
	m.patience.Moved()
	defer m.patience.Rest()
	return m.Reader.Read(p)
}

func manifestFields(m *backup.Manifest) []output.Field {
	return manifestFieldsAt(m, output.Number("position", m.Position), m.Time)
}

func manifestFieldsAt(m *backup.Manifest, position output.Field, last time.Time) []output.Field {
	return []output.Field{
		output.Text("backup", m.Name), output.Time("taken", m.Taken.Truncate(time.Microsecond)), position, output.Time("time", last),
		output.Text("node", m.Node), output.Text("cluster", m.Cluster.String()), output.Text("history", m.History.String()),
		output.Number("index", m.Index), output.Text("chain_hash", fmt.Sprintf("%016x", m.Chain)), output.Text("release", m.Release),
		output.Number("files", len(m.Files)), output.Number("bytes", uint64(m.Bytes())),
	}
}

func runBackupList(s *session, place backupLocation) error {
	storages, err := place.storages(s)
	if err != nil {
		return err
	}
	var unreadable error
	for _, storage := range storages {
		list, err := storage.Backups(s.ctx)
		if err != nil {
			return err
		}
		for i := range list {
			if list[i].Err != nil {
				fmt.Fprintf(s.err, "firn: %v\n", list[i].Err)
				unreadable = firn.Errorf(firn.ErrDamaged, "a manifest in %s cannot be read", place)
			} else if err := s.print.As(output.Backups).Row(manifestFields(&list[i].Manifest)...); err != nil {
				return err
			}
		}
	}
	return unreadable
}

func runBackupVerify(s *session, place backupLocation) error {
	show := s.progress("verify", func() {})
	list, faults, err := place.verify(s, func(done, total int64) { show(uint64(done), uint64(total)) })
	if err != nil {
		return err
	}
	err = s.print.Object(output.Bool("ok", len(faults) == 0), output.Number("backups", len(list)), faultsField(faults), verifiedDepths(place, list).field())
	if err == nil && len(faults) > 0 {
		err = firn.Errorf(firn.ErrDamaged, "%s in %s; the first: %s", plural(uint64(len(faults)), "error"), place, faults[0])
	}
	return err
}

func faultsField(faults []string) output.Field {
	texts := make([][]byte, len(faults))
	for i, text := range faults {
		texts[i] = jsonline.AppendString(nil, text)
	}
	return output.Lines("faults", append([]string{fmt.Sprint(len(faults))}, faults...), jsonline.List(texts))
}
