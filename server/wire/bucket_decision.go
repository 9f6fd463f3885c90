package wire

// BucketDecision is a person's decision about the continuous backup. ClaimBucket makes the cluster
// the owner of its history in the bucket. ConfirmBucket makes the leader's flags the cluster's
// settings. The answer is BucketEffects.
type BucketDecision struct {
	Is     Kind // KindClaimBucket or KindConfirmBucket
	DryRun bool
}

func bucketDecision(k Kind) Message { return &BucketDecision{Is: k} }

func (m *BucketDecision) Kind() Kind { return m.Is }

// BucketEffects answers a [BucketDecision].
type BucketEffects struct {
	Effects []string `wire:"max=1048576"` // sentences for a person; none: nothing changes
}

func (*BucketEffects) Kind() Kind { return KindBucketEffects }
