package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

type bucketRekeyOptions struct {
	bucket           bucket.Options
	encrypt, decrypt bool
	dryRun, yes      bool
	tempDir          string
}

func newBucketRekeyCommand(c *console) *cobra.Command {
	var o bucketRekeyOptions
	cmd := &cobra.Command{
		Use:   "rekey URL --bucket-key FILE --yes",
		Short: "Re-encrypt a bucket's objects with a new key",
		Long: `Re-encrypt the backups and archived layers of all histories in place, so that you can
retire an old key. Objects are encrypted with the first key in FILE; the other keys in
FILE are used to read them. The cluster can keep running if all its nodes were started
with the same key file. Do not drop backups while the command runs. If it is
interrupted, run it again.

In the output, "left" is the number of objects that the first key cannot decrypt. Once
it is 0, and no node or job writes with another key, the prefix no longer needs the
other keys. With --dry-run, the command only counts objects.

--encrypt turns encryption on, and --decrypt turns it off. Before you use either flag,
stop the nodes. Afterwards, start them with the new setting.

The exit status is 7 if an object cannot be read, and 3 if objects were written with
another key while the command ran.

See firn docs reference/backups#rotating-the-key.`,
		Example: `  firn bucket rekey s3://firn/shop --bucket-key new-and-old.key --yes
  firn bucket rekey s3://firn/shop --bucket-key new.key --dry-run`,
		Args: cmdline.Args("URL"),
		RunE: func(cmd *cobra.Command, words []string) error {
			o.bucket.URL = words[0]
			switch {
			case o.bucket.KeyFile == "":
				return usage("--bucket-key is required; use a file with the new key on its first line, and the old keys after it")
			case o.encrypt && o.decrypt:
				return usage("--encrypt cannot be combined with --decrypt")
			case !o.yes && !o.dryRun && !c.terminalIn:
				return usage("--yes is required, because a node with other keys cannot read the bucket afterwards")
			}
			return c.local(cmd, o.run)
		},
	}
	f := cmd.Flags()
	flags.AddBucketAccess(f, &o.bucket.Endpoint, &o.bucket.KeyFile)
	f.BoolVar(&o.encrypt, "encrypt", false, "also encrypt unencrypted objects")
	f.BoolVar(&o.decrypt, "decrypt", false, "store all objects unencrypted")
	f.BoolVar(&o.dryRun, "dry-run", false, "count the objects that would be rewritten, without changing anything")
	f.BoolVar(&o.yes, "yes", false, "skip the confirmation prompt")
	flags.AddDirectory(f, &o.tempDir, "temp-dir", "", "directory that holds decrypted objects until they are uploaded (default: the system's temporary directory)")
	return cmd
}

func (o *bucketRekeyOptions) run(s *session) error {
	b, err := s.openBucket(o.bucket)
	if err != nil {
		return err
	}
	rekey := continuous.Rekey{From: b, To: bucket.WithFirstKey(b), TempDir: o.tempDir, Progress: func(objects int) {
		if objects%10_000 == 0 {
			fmt.Fprintf(s.err, "%d objects so far\n", objects)
		}
	}}
	goal := "encrypted for the first key in " + o.bucket.KeyFile
	if o.encrypt {
		rekey.From = bucket.AcceptingPlain(b)
	}
	if o.decrypt {
		rekey.To, goal = bucket.WithoutKey(b), "stored as plain text"
	}
	if err := s.confirm(o.yes || o.dryRun, fmt.Sprintf("All objects in %s will be %s. Continue?", b, goal)); err != nil {
		return err
	}
	pass := rekey.Rewrite
	if o.dryRun {
		pass = rekey.Count
	}
	done, err := pass(s.ctx)
	if err != nil {
		return err
	}
	return o.report(s, &done, goal)
}

func (o *bucketRekeyOptions) report(s *session, done *continuous.Rekeyed, goal string) error {
	err := s.print.Object(
		output.Bool("dry_run", o.dryRun), output.Number("objects", done.Objects), output.Number("rewritten", done.Rewritten),
		output.Number("left", done.Left), faultsField(done.Faults),
	)
	left := fmt.Sprintf("keep all keys: %d of %d objects are not %s", done.Left, done.Objects, goal)
	switch {
	case err != nil:
		return err
	case len(done.Faults) > 0:
		return firn.Errorf(firn.ErrDamaged, "%s; %s", left, done.Faults[0])
	case done.Left == 0:
		fmt.Fprintf(s.err, "all backups and archived layers are %s; the prefix needs no other key, unless a node or a job still writes with one\n", goal)
	case o.dryRun:
		fmt.Fprintln(s.err, left)
	default:
		return firn.Errorf(firn.ErrConflict, "%s, because a node or a job wrote them in the meantime; correct its --bucket-key, and run this command again", left)
	}
	return nil
}
