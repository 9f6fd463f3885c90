package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/restore"
)

type bucketVerifyOptions struct {
	from    bucketHistory
	at      string
	tempDir string
	archive bool

	skipErasures []string
}

func newBucketVerifyCommand(c *console) *cobra.Command {
	var o bucketVerifyOptions
	cmd := &cobra.Command{
		Use:   "verify [URL]",
		Short: "Verify a bucket's backup with a test restore",
		Long: `Restore the newest state in a bucket to a temporary directory, check it as firn restore
does, and delete the directory. This needs as much disk space as a node uses. Use --at
to test a restore to an earlier point in time. The exit status is 7 if an object is
corrupt or missing. The command says up to which position the bucket can restore, and
also exits with 7 if the bucket shows that its log went further.

For archived layers, the command checks only that each object has the right size and
that the key opens it. With --archive it reads all their events, which needs no extra
disk space. In the output, "depth" reports how thoroughly each part was checked.

Without URL, the command gets the bucket's URL and the history id from the cluster. It
always uses its own credentials and --bucket-key, never the cluster's.

See firn docs guides/backups.`,
		Example: `  firn bucket verify
  firn bucket verify s3://firn/shop --bucket-key bucket.key --temp-dir /var/tmp`,
		Args: cmdline.Args("[URL]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if len(words) > 0 {
				o.from.URL = words[0]
			} else if err := c.connected(cmd, o.askCluster); err != nil {
				return err
			}
			return c.local(cmd, o.run)
		},
	}
	f := cmd.Flags()
	o.from.addFlags(f)
	addSkipErasureFlag(f, &o.skipErasures)
	f.StringVar(&o.at, "at", "", "position or time to restore to (default: the newest state)")
	f.BoolVar(&o.archive, "archive", false, "also download the archived layers and check every event in them")
	flags.AddDirectory(f, &o.tempDir, "temp-dir", "", "directory in which to create the temporary store (default: the system's temporary directory)")
	return cmd
}

func (o *bucketVerifyOptions) askCluster(s *session) error {
	status, err := s.statusWithBucket()
	if err != nil {
		return err
	}
	if status.Bucket.URL == "" {
		return firn.Errorf(firn.ErrForbidden, "the backup or operate permission is required to look up the bucket's location; pass its URL instead")
	}
	o.from.URL, o.from.Endpoint = status.Bucket.URL, cmp.Or(o.from.Endpoint, status.Bucket.Endpoint)
	o.from.id = cmp.Or(o.from.id, firn.ID(status.History).String())
	return nil
}

func (o *bucketVerifyOptions) run(s *session) (err error) {
	dir, err := os.MkdirTemp(o.tempDir, "firn-verify-*")
	if err != nil {
		return usage("cannot create a temporary directory (%v); choose another location with --temp-dir", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	at, err := times.ParsePoint("--at", o.at, false, s.now())
	if err != nil {
		return err
	}
	options := restore.Options{To: filepath.Join(dir, "store"), At: at, Layers: restore.OpenLayers, SkipErasures: o.skipErasures, SkipAllRevocations: true}
	if o.archive {
		options.Layers = restore.ReadLayers
	}
	b, err := s.openBucket(o.from.Options)
	if err != nil {
		return err
	}
	plan, err := s.planRestore(restore.Source{Bucket: b, History: o.from.id}, options)
	if err != nil {
		return err
	}
	result, err := plan.Run(s.ctx)
	if err != nil {
		return err
	}
	if plan.At.IsZero() && plan.EndUnproved {
		fmt.Fprintf(s.err, "warning: the bucket can restore up to %v, but has no end marker that would show whether it had more; compare that position with the cluster's\n", plan.End)
	} else if plan.At.IsZero() {
		fmt.Fprintf(s.err, "the bucket can restore up to %v\n", plan.End)
	}
	done, faults := &result.Store, plan.Faults
	fields := []output.Field{
		output.Bool("ok", len(faults) == 0), output.Text("history", done.Before.String()), output.Text("backup", plan.Base.Name), output.Number("log_objects", plan.LogObjects()),
		output.Number("position", done.Position), output.Number("events", done.Events), output.Number("streams", done.Streams), faultsField(faults),
		restoredDepths(plan, done).field(),
	}
	unlisted := result.Erasures.Unlisted // no fault, because a base may arrive before the list does
	s.nameErasures("warning: the bucket's list lacks %s of this store; until the cluster or firn backup create uploads the list again, a restore to an earlier point needs --erasures:", unlisted)
	err = s.print.Object(slices.Concat(fields, erasuresField("unlisted_erasures", unlisted), erasureFields(&result.Erasures))...)
	if err == nil && len(plan.Log.Faults) > 0 {
		err = firn.Errorf(firn.ErrDamaged, "%s; the restore succeeded from an older base backup", plan.Log.Faults[0])
	}
	if err == nil && len(faults) > 0 {
		err = firn.Errorf(firn.ErrDamaged, "%s", faults[0])
	}
	return err
}
