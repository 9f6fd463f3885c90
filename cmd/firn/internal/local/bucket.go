package local

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/server"
)

// AddBucketFlags adds the flags of the continuous backup.
func AddBucketFlags(f *pflag.FlagSet, c *server.Bucket) {
	f.StringVar(&c.URL, "bucket", "", "back up continuously to s3://BUCKET/PREFIX or file:///DIRECTORY; use the same value on all nodes (default: no backup)")
	flags.AddBucketAccess(f, &c.Endpoint, &c.KeyFile)
	f.DurationVar(&c.Every, "bucket-every", time.Second, "interval between uploads of new appends to the bucket")
	f.DurationVar(&c.Keep, "bucket-keep", 30*24*time.Hour, "backup retention: how far back a restore from the bucket can go")
	f.Lookup("bucket-keep").DefValue = "30d"
	f.DurationVar(&c.ProviderKeeps, "bucket-provider-keeps", 0, "how long the provider keeps deleted objects, by settings that Firn cannot read, such as 7d or 0 (default: not stated)")
}

// CheckBucketFlags checks what the flags have set. Without --bucket it clears their defaults.
func CheckBucketFlags(f *pflag.FlagSet, c *server.Bucket) error {
	switch {
	case c.URL == "":
		err := flags.RefuseBucketFlags(f, "--bucket")
		*c = server.Bucket{}
		return err
	case c.Every <= 0:
		return firn.Errorf(firn.ErrInvalid, "--bucket-every %v is not valid; use a positive duration, such as 1s", c.Every)
	case c.Keep <= 0:
		return firn.Errorf(firn.ErrInvalid, "--bucket-keep %v is not valid; use a positive duration, such as 30d", c.Keep)
	case f.Changed("bucket-key") && c.KeyFile == "":
		return firn.Errorf(firn.ErrInvalid, "--bucket-key is empty; specify a file, or omit the flag to back up without encryption")
	case c.ProviderKeeps != 0 && c.ProviderKeeps < time.Hour:
		return firn.Errorf(firn.ErrInvalid, "--bucket-provider-keeps %v is not valid; use 0, or at least an hour, such as 7d", c.ProviderKeeps)
	case f.Changed("bucket-provider-keeps") && c.ProviderKeeps == 0:
		c.ProviderKeeps = -1
	}
	return nil
}

// WithBucket is a launcher that gives each node the same bucket.
type WithBucket struct {
	Launcher
	Bucket server.Bucket
}

func (w WithBucket) Start(c server.Config) (Node, error) {
	c.Bucket = w.Bucket
	return w.Launcher.Start(c)
}
