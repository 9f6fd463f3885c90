package flags

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
)

// AddBucketAccess adds the flags that say how a bucket is reached.
func AddBucketAccess(f *pflag.FlagSet, endpoint, keyFile *string) {
	f.StringVar(endpoint, "bucket-endpoint", "", "endpoint URL of the object storage provider (default: AWS)")
	f.StringVar(keyFile, "bucket-key", "", "key file that encrypts the bucket's objects, created with age-keygen (default: no encryption)")
}

// RefuseBucketFlags returns an error if a flag is given that means nothing without a bucket.
// Ignoring --bucket-key, for example, would let a user believe in an encrypted backup.
func RefuseBucketFlags(f *pflag.FlagSet, missing string) error {
	for _, name := range []string{"bucket-endpoint", "bucket-key", "bucket-every", "bucket-keep", "bucket-provider-keeps"} {
		if f.Changed(name) && f.Lookup(name).Value.String() != "" {
			return firn.Errorf(firn.ErrInvalid, "--%s requires %s, such as s3://BUCKET/PREFIX or file:///DIRECTORY", name, missing)
		}
	}
	return nil
}

// DirectoryOrURLArg checks the words of a command that takes a directory or a bucket.
func DirectoryOrURLArg(cmd *cobra.Command, words []string) error {
	if err := cmdline.Args("DIR or URL")(cmd, words); err != nil {
		return err
	}
	if err := CheckDirectoryOrURL(cmd, words[0]); err != nil || bucket.IsURL(words[0]) {
		return err
	}
	return RefuseBucketFlags(cmd.Flags(), "the URL of a bucket")
}

// CheckDirectoryOrURL checks the name of a directory of backups, or of a bucket.
func CheckDirectoryOrURL(cmd *cobra.Command, name string) error {
	if err := checkLayout(name); err != nil || bucket.IsURL(name) {
		return err
	}
	return DirectoryArg(cmd, []string{name})
}

// checkLayout refuses the path of a file:// bucket, and the URL of a directory of backups. The two
// have different layouts, so the command would say that there are no backups.
func checkLayout(place string) error {
	dir, isURL := strings.CutPrefix(place, "file://")
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	switch isBucket, isDirectory := has("histories"), has("FIRN-BACKUPS"); {
	case isURL && isDirectory && !isBucket:
		return firn.Errorf(firn.ErrInvalid, "%s is a directory of single backups, not a bucket; use its path without file://", dir)
	case !isURL && isBucket && !isDirectory:
		path, err := filepath.Abs(dir)
		return cmp.Or[error](err, firn.Errorf(firn.ErrInvalid, "%s is a bucket; use file:///%s", dir, strings.TrimPrefix(filepath.ToSlash(path), "/")))
	}
	return nil
}
