package wire

// FeatureBucketDecisions says that a node knows ClaimBucket and ConfirmBucket.
const FeatureBucketDecisions = "bucket-decisions"

// BucketDecision is a person's decision about the continuous backup. ClaimBucket makes the cluster
// the owner of its history in the bucket. ConfirmBucket makes the leader's flags the cluster's
// settings. The answer is BucketEffects.
//
//	[dry run bool]
type BucketDecision struct {
	Is     Kind // KindClaimBucket or KindConfirmBucket
	DryRun bool
}

func bucketDecision(k Kind) Message { return &BucketDecision{Is: k} }

// Kind returns Is.
func (m *BucketDecision) Kind() Kind { return m.Is }

// AppendBody appends the encoded message.
func (m *BucketDecision) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *BucketDecision) fields(c *codec) {
	later := c.begin(1)
	c.bool(&m.DryRun)
	c.end(later)
}

// BucketEffects answers a [BucketDecision].
//
//	[effects array of str]
type BucketEffects struct {
	Effects []string // sentences for a person; none: nothing changes
}

// Kind returns KindBucketEffects.
func (*BucketEffects) Kind() Kind { return KindBucketEffects }

// AppendBody appends the encoded message.
func (m *BucketEffects) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *BucketEffects) fields(c *codec) {
	later := c.begin(1)
	c.strings(&m.Effects, 1<<20)
	c.end(later)
}
