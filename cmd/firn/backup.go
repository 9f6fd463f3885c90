package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/bucket"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/jsonline"
	"github.com/firndb/firn/server/wire"
)

type backupOptions struct {
	list, verify, local bool
	rate                flags.ByteRate
	keep                int
	bucket              bucket.Options
}

func newBackupCommand(c *console) *cobra.Command {
	o := backupOptions{rate: flags.ByteRate{ByteSize: 64 << 20}}
	cmd := &cobra.Command{
		Use:   "backup DIR|URL [--list | --verify]",
		Short: "Take one backup to a directory or a bucket, or look at the backups there",
		Long: `Back a running store up: everything that was acknowledged before, consistent at
one position, from one node (--addr names it; else that of the last backup in DIR,
or one that does not lead), over its client port.

DIR is a directory on this machine. A URL, s3://BUCKET/PREFIX or file:///DIRECTORY,
names a bucket instead. For a continuous backup, see firn serve --bucket; --keep
never removes the bases of that one.

DIR holds any number of backups of one cluster, and each file of theirs once: a
further backup copies only files that none before it has brought. What is copied
is verified, and in a directory the backup is opened as a store once, before it
counts. One that is cut off leaves nothing broken: take it again, and what had come
whole is not copied again.

With --list, prints the backups of DIR, the oldest first. With --verify, reads all
of their files again; exit status 7 where something is damaged.`,
		Example: `  firn backup /backups/shop
  firn backup /backups/shop --addr 10.0.0.2:7400 --keep 30
  firn backup /backups/shop --verify
  firn backup s3://firn/nightly --bucket-key bucket.key --keep 30`,
		Args: flags.DirectoryOrURLArg,
		RunE: func(cmd *cobra.Command, words []string) error {
			f := cmd.Flags()
			takes := f.Changed("rate") || f.Changed("keep") || f.Changed("local") || f.Changed("addr")
			switch {
			case o.list && o.verify || takes && (o.list || o.verify):
				return usage("--list and --verify look at what is in %s, without a node, and go with no other flag", words[0])
			case f.Changed("keep") && o.keep < 1:
				return usage("--keep %d; keep at least 1", o.keep)
			case bucket.IsURL(words[0]):
				o.bucket.URL = words[0]
				return o.runOnBucket(c, cmd)
			case o.list:
				return c.local(cmd, func(s *session) error { return runBackupList(s, words[0]) })
			case o.verify:
				return c.local(cmd, func(s *session) error { return runBackupVerify(s, words[0]) })
			}
			return c.connected(cmd, func(s *session) error { return runBackup(s, words[0], &o) })
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.list, "list", false, "print the backups that DIR holds")
	f.BoolVar(&o.verify, "verify", false, "verify the backups that DIR holds")
	f.BoolVar(&o.local, "local", false, "of what the node has applied, without asking the leader: when there is none")
	f.Var(&o.rate, "rate", "bytes a second that the node reads from its disk at most, 0 for no limit")
	f.IntVar(&o.keep, "keep", 0, "then remove all backups but so many of the newest (default: none)")
	flags.AddBucketAccess(f, &o.bucket.Endpoint, &o.bucket.KeyFile)
	return cmd
}

func runBackup(s *session, dir string, o *backupOptions) (err error) {
	if err := o.checkRight(s); err != nil {
		return err
	}
	place, err := backup.Create(diskfs.Private, dir)
	if err != nil {
		return err
	}
	taking, err := place.Take()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, taking.Close()) }()
	node := ""
	if list, err := place.List(); err == nil && len(list) > 0 {
		node = list[len(list)-1].Node
	}
	m, err := o.receive(s, backupAddress(s, node), taking)
	if err != nil {
		return err
	}
	return o.finish(s, m, taking.Copied, taking.Shared, taking.Keep)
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

// imageReceiver stores a backup, in a directory or in a bucket.
type imageReceiver interface {
	Held() map[backup.Sum]int64
	Receive(ctx context.Context, image io.Reader, from backup.Source, progress func(done int64)) (*backup.Manifest, error)
}

func (o *backupOptions) receive(s *session, address string, taking imageReceiver) (m *backup.Manifest, err error) {
	ask := client.BackupOptions{Rate: uint64(o.rate.ByteSize), Local: o.local, Progress: func(uint64) { s.patience.Moved() }}
	for sum, size := range taking.Held() {
		ask.Held = append(ask.Held, wire.HeldFile{Bytes: uint64(size), Sum: sum})
	}
	began := s.now()
	err = s.db.Backup(s.ctx, address, ask, func(node client.Node, bytes uint64, image io.Reader) (err error) {
		show := s.progress("backup", func() {})
		from := backup.Source{Node: node.ID, Release: node.Release, Local: o.local, Taken: began}
		m, err = taking.Receive(s.ctx, lively{image, s.patience}, from, func(done int64) { show(uint64(done), bytes) })
		return err
	})
	return m, err
}

// finish removes old backups if --keep says so, and prints the new one.
func (o *backupOptions) finish(s *session, m *backup.Manifest, copied, shared int64, keep func(newest int) (gone []string, err error)) error {
	fields := append(manifestFields(m), output.Number("copied", uint64(copied)), output.Number("shared", uint64(shared)))
	if o.keep > 0 {
		gone, err := keep(o.keep)
		if err != nil {
			return err
		}
		names := make([][]byte, len(gone))
		for i, name := range gone {
			names[i] = jsonline.AppendString(nil, name)
		}
		fields = append(fields, output.Value("removed", strings.Join(gone, " "), jsonline.List(names)))
	}
	return s.print.Object(fields...)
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
	return []output.Field{
		output.Text("backup", m.Name), output.Time("taken", m.Taken.Truncate(time.Microsecond)), output.Number("position", m.Position), output.Time("time", m.Time),
		output.Text("node", m.Node), output.Text("cluster", m.Cluster.String()), output.Text("history", m.History.String()),
		output.Number("index", m.Index), output.Text("chain_hash", fmt.Sprintf("%016x", m.Chain)), output.Text("release", m.Release),
		output.Number("files", len(m.Files)), output.Number("bytes", uint64(m.Bytes())),
	}
}

func runBackupList(s *session, dir string) error {
	place, err := backup.Open(diskfs.Private, dir)
	if err != nil {
		return err
	}
	list, err := place.List()
	if err != nil {
		return err
	}
	var bad error
	for i := range list {
		if list[i].Err != nil {
			bad = list[i].Err
			fmt.Fprintf(s.err, "firn: %v\n", bad)
			continue
		}
		if err := s.print.Row(manifestFields(&list[i].Manifest)...); err != nil {
			return err
		}
	}
	if bad != nil {
		return firn.Errorf(firn.ErrDamaged, "a manifest in %s cannot be read", dir)
	}
	return nil
}

func runBackupVerify(s *session, dir string) error {
	place, err := backup.Open(diskfs.Private, dir)
	if err != nil {
		return err
	}
	show := s.progress("verify", func() {})
	list, faults, err := place.Verify(s.ctx, func(done, total int64) { show(uint64(done), uint64(total)) })
	if err != nil {
		return err
	}
	return s.printVerified(dir, len(list), faults)
}

func (s *session) printVerified(place string, backups int, faults []string) error {
	err := s.print.Object(output.Bool("ok", len(faults) == 0), output.Number("backups", backups), faultsField(faults))
	if err == nil && len(faults) > 0 {
		err = firn.Errorf(firn.ErrDamaged, "%s in %s; the first: %s", plural(uint64(len(faults)), "fault"), place, faults[0])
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
