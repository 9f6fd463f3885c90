package main

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/server"
)

// archiveFlags are the flags of firn serve that say which layers move to the bucket.
type archiveFlags struct {
	after        time.Duration
	above, cache flags.ByteSize
	off          bool
}

// archiveBytesMin catches a size whose unit was forgotten.
const archiveBytesMin = 1 << 20

func (a *archiveFlags) add(f *pflag.FlagSet) {
	f.DurationVar(&a.after, "archive-after", 0, "move a layer to the bucket once all of its events are this old, such as 90d; use the same value on all nodes (default: never)")
	f.Var(&a.above, "archive-above", "move the oldest layers to the bucket while local events exceed this size, such as 500GiB; use the same value on all nodes (default: never)")
	f.Var(&a.cache, "archive-cache", "disk space for caching events read from the archive (default 1GiB)")
	f.BoolVar(&a.off, "archive-off", false, "move all archived layers back to the local disks; set it on all nodes")
}

// config checks what the flags have set.
func (a *archiveFlags) config(f *pflag.FlagSet, bucket string) (server.Archive, error) {
	c := server.Archive{After: a.after, AboveBytes: int64(a.above), CacheBytes: int64(a.cache), Off: a.off}
	for _, flag := range []struct {
		name, remedy        string
		given, valid, moves bool
	}{
		{"archive-after", "a positive duration, like 90d", f.Changed("archive-after"), a.after > 0, true},
		{"archive-above", "at least 1MiB, like 500GiB", f.Changed("archive-above"), a.above >= archiveBytesMin, true},
		{"archive-cache", "at least 1MiB, like 20GiB", f.Changed("archive-cache"), a.cache >= archiveBytesMin, false},
		{"archive-off", "", a.off, true, false},
	} {
		switch {
		case !flag.given:
		case !flag.valid:
			return c, usage("--%s is too small; use %s, or omit the flag", flag.name, flag.remedy)
		case bucket == "":
			return c, usage("--%s requires --bucket, which holds the archive; use s3://BUCKET/PREFIX or file:///DIRECTORY", flag.name)
		case flag.moves && a.off:
			return c, usage("--%s cannot be combined with --archive-off, which moves layers back from the bucket", flag.name)
		}
	}
	return c, nil
}
