package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/internal/shell"
)

func newBucketCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("bucket", "Manage backups in object storage")
	cmd.AddCommand(newBucketStatusCommand(c), newBucketVerifyCommand(c), newBucketRekeyCommand(c), newBucketClaimCommand(c), newBucketConfirmCommand(c), newBucketRemoveCommand(c))
	return cmd
}

// bucketHistory names the backups of one history in a bucket.
type bucketHistory struct {
	bucket.Options
	id string // or its beginning; "": the only one
}

func (h *bucketHistory) addFlags(f *pflag.FlagSet) {
	flags.AddBucketAccess(f, &h.Endpoint, &h.KeyFile)
	h.addHistoryFlag(f)
}

func (h *bucketHistory) addHistoryFlag(f *pflag.FlagSet) {
	f.StringVar(&h.id, "history", "", "history id, or a prefix of it, if the backups contain several histories")
}

// arguments returns a bucket's URL with the flags that reach it, for a shell.
func (h *bucketHistory) arguments(url string) string {
	words := shell.Quote(url)
	if h.Endpoint != "" {
		words += " --bucket-endpoint " + shell.Quote(h.Endpoint)
	}
	if h.KeyFile != "" {
		words += " --bucket-key " + shell.Quote(h.KeyFile)
	}
	return words
}

// backupBucket is an open bucket, with the history that the flags choose.
type backupBucket struct {
	bucket       bucket.Bucket
	url, history string // as given
}

func (h *bucketHistory) openBucket(c *console) (*backupBucket, error) {
	b, err := c.openBucket(h.Options)
	if err != nil {
		return nil, err
	}
	return &backupBucket{b, h.URL, h.id}, nil
}

// openHistories opens all histories of a bucket, the oldest first. refusals has the reason for each
// that the key does not open. It opens at least one.
func openHistories(s *session, b bucket.Bucket) (stores []*continuous.Store, refusals []error, _ error) {
	all, err := continuous.Histories(s.ctx, b)
	if err != nil {
		return nil, nil, err
	}
	if len(all) == 0 {
		only, err := continuous.Open(s.ctx, b, "") // which says that there is none
		return []*continuous.Store{only}, []error{nil}, err
	}
	stores, refusals = make([]*continuous.Store, len(all)), make([]error, len(all))
	for i, h := range all {
		stores[i], refusals[i] = continuous.Open(s.ctx, b, h.ID.String())
		if refusals[i] != nil && !bucket.IsKeyError(refusals[i]) {
			return nil, nil, refusals[i]
		}
	}
	if !slices.Contains(refusals, nil) {
		return nil, nil, refusals[0]
	}
	return stores, refusals, nil
}

func (s *session) warnOfDispute(store *continuous.Store) error {
	dispute, err := store.Dispute(s.ctx)
	if dispute != "" {
		fmt.Fprintf(s.err, "warning: %s\n", dispute)
	}
	return err
}
