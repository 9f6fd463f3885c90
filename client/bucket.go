package client

import (
	"context"

	"github.com/firndb/firn/server/wire"
)

// ClaimBucket declares that this cluster, and no copy of its disks, owns its history in the bucket.
// What another cluster has written there is deleted. It returns the effects as sentences, once the
// bucket has a new base. While it runs it calls progress, which may be nil. It can be repeated.
func (c *Client) ClaimBucket(ctx context.Context, dryRun bool, progress func(done, total uint64)) (wire.BucketEffects, error) {
	return long[wire.BucketEffects](ctx, c.newTries(false, ""), &wire.BucketDecision{Is: wire.KindClaimBucket, DryRun: dryRun}, dryRun, progress)
}

// ConfirmBucket makes the leader's flags for the bucket the cluster's settings at once, such as a
// shorter retention. It is otherwise like [Client.ClaimBucket].
func (c *Client) ConfirmBucket(ctx context.Context, dryRun bool, progress func(done, total uint64)) (wire.BucketEffects, error) {
	return long[wire.BucketEffects](ctx, c.newTries(false, ""), &wire.BucketDecision{Is: wire.KindConfirmBucket, DryRun: dryRun}, dryRun, progress)
}
