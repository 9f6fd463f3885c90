package planted

// Bug names a bug. The table plantedBugs in package check tells what each does,
// which published incident it re-enacts, and what catches it.
type Bug string

// Bugs of the engine.
const (
	AppliedTwice        Bug = "applied-twice"
	PositionReused      Bug = "position-reused"
	DedupForgotten      Bug = "dedup-forgotten"
	DedupOnlyOnConflict Bug = "dedup-only-on-conflict"
	TimeGoesBack        Bug = "time-goes-back"
	OneWriteJudged      Bug = "one-write-judged"
	LayerSealedShort    Bug = "layer-sealed-short"
	FoldHashForgotten   Bug = "fold-hash-forgotten"
	CheckpointUnflushed Bug = "checkpoint-unflushed"
)

// Bugs of schedules.
const (
	CancelledFires Bug = "cancelled-fires"
	CancelsTwice   Bug = "cancels-twice"
)

// Bugs of tags and conditions.
const (
	SameBatchUnguarded  Bug = "same-batch-unguarded"
	NextEventUnguarded  Bug = "next-event-unguarded"
	OneConditionJudged  Bug = "one-condition-judged"
	DeletedEventMatches Bug = "deleted-event-matches"
	RetryMeetsItself    Bug = "retry-meets-itself"
	DerivedUnguarded    Bug = "derived-unguarded"
	TagIndexedShort     Bug = "tag-indexed-short"
)

// Bugs of erasure.
const (
	ConditionSeesErased Bug = "condition-sees-erased"
	StaleSnapshotKept   Bug = "stale-snapshot-kept"
)

// Bugs of archived layers.
const (
	ObjectOfEarlierTerm  Bug = "object-of-earlier-term"
	ObjectBeforeErasure  Bug = "object-before-erasure"
	FindingsNeverStale   Bug = "findings-never-stale"
	DroppedBeforeFlush   Bug = "dropped-before-flush"
	ReplacementForgotten Bug = "replacement-forgotten"
)

// Bugs of subscriptions.
const (
	ResumedTooEarly        Bug = "resumed-too-early"
	HandOverLosesOne       Bug = "hand-over-loses-one"
	HighWaterMark          Bug = "high-water-mark"
	CheckpointInsideAppend Bug = "checkpoint-inside-append"
	CheckpointNotSent      Bug = "checkpoint-not-sent"
	CaughtUpTooEarly       Bug = "caught-up-too-early"
	LagsCaughtUp           Bug = "lags-caught-up"
)

// Bugs of consumer groups.
const (
	RetryForgotten        Bug = "retry-forgotten"
	RetryLosesOrder       Bug = "retry-loses-order"
	RetrySkipped          Bug = "retry-skipped"
	AttemptsForgotten     Bug = "attempts-forgotten"
	OneAttemptMore        Bug = "one-attempt-more"
	ParkedForgotten       Bug = "parked-forgotten"
	ReplayMovesCheckpoint Bug = "replay-moves-checkpoint"
	CheckpointAtHead      Bug = "checkpoint-at-head"
	HandedOutIsHandled    Bug = "handed-out-is-handled"
	AckCoversEarlier      Bug = "ack-covers-earlier"
	SettledBeforeKept     Bug = "settled-before-kept"
	TokenOfEvent          Bug = "token-of-event"
	WaitOverlooksRetries  Bug = "wait-overlooks-retries"
	TakenUpAtEnd          Bug = "taken-up-at-end"
)

// Bugs where two features meet.
const (
	HiddenHandedOut   Bug = "hidden-handed-out"
	DeadlineForgets   Bug = "deadline-forgets"
	DeadlineRevives   Bug = "deadline-revives"
	RegexKnowsOneName Bug = "regex-knows-one-name"
)

// Bugs of the Raft log.
const (
	RaftLogUnsynced     Bug = "raft-log-unsynced"
	VoteInHalves        Bug = "vote-in-halves"
	TruncationForgotten Bug = "truncation-forgotten"
	DivergentSuffixKept Bug = "divergent-suffix-kept"
	ShortLogVotes       Bug = "short-log-votes"
	DamageIsTheEnd      Bug = "damage-is-the-end"
	TwoWritesUnsynced   Bug = "two-writes-unsynced"
	MembersUnsynced     Bug = "members-unsynced"
)

// Bugs of replication, and of what stands on it.
const (
	AckBeforeMajority    Bug = "ack-before-majority"
	UnknownIsRefused     Bug = "unknown-is-refused"
	ReadBeforeApplied    Bug = "read-before-applied"
	CommitAhead          Bug = "commit-ahead"
	HeartbeatsPassBy     Bug = "heartbeats-pass-by"
	EmptyDiskVotes       Bug = "empty-disk-votes"
	ShortenedBeforeFlush Bug = "shortened-before-flush"
	ImageNotInPlace      Bug = "image-not-in-place"
	ReplicaAnswersAlone  Bug = "replica-answers-alone"
	OldAnswersCount      Bug = "old-answers-count"
	AppliedBeforeSync    Bug = "applied-before-sync"
	CommitSentBeforeSync Bug = "commit-sent-before-sync"
	StalledLeaderStays   Bug = "stalled-leader-stays"
)

// Bugs of the guards against an operator's mistakes.
const (
	IdentityForgotten Bug = "identity-forgotten"
	CommittedDropped  Bug = "committed-dropped"
	OlderDiskVotes    Bug = "older-disk-votes"
	LosersAppend      Bug = "losers-append"
	QuorumIgnored     Bug = "quorum-ignored"
	FoundsBesideData  Bug = "founds-beside-data"
	ImageWithoutTerms Bug = "image-without-terms"
)

// Bugs of moving layers to a bucket, and of deleting their objects.
const (
	AnyBucketTrusted    Bug = "any-bucket-trusted"
	ArchivedUnderExpiry Bug = "archived-under-expiry"
	UploadUnchecked     Bug = "upload-unchecked"
	MembersNotAsked     Bug = "members-not-asked"
	DeletedForMember    Bug = "deleted-for-member"
	DeletedForLog       Bug = "deleted-for-log"
	DeletedForBase      Bug = "deleted-for-base"
	UploadSwept         Bug = "upload-swept"
	LaterTermSwept      Bug = "later-term-swept"
	HoldIgnored         Bug = "hold-ignored"
	HeldTooLate         Bug = "held-too-late"
	HoldLiftedEarly     Bug = "hold-lifted-early"
)

// Bugs of the check of constraints.
const (
	RevisionsAloneChecked Bug = "revisions-alone-checked"
	VerdictOutlivesFold   Bug = "verdict-outlives-fold"
	BaseIgnored           Bug = "base-ignored"
	OutdatedRefusalCounts Bug = "outdated-refusal-counts"
	StateOutlivesFold     Bug = "state-outlives-fold"
	ReservationIgnored    Bug = "reservation-ignored"
	IndexLagsNewLeader    Bug = "index-lags-new-leader"
	FreedValueRefused     Bug = "freed-value-refused"
)

// Bugs of the guard.
const (
	FirstWriteChecked  Bug = "first-write-checked"
	AppendDeletes      Bug = "append-deletes"
	ExceptionRead      Bug = "exception-read"
	ExceptionFollowed  Bug = "exception-followed"
	ConsumesUnreadable Bug = "consumes-unreadable"
	RoleDenyForgotten  Bug = "role-deny-forgotten"
	SuspendedSignsIn   Bug = "suspended-signs-in"
	RightsCheckedOnce  Bug = "rights-checked-once"
	SnapshotBelieved   Bug = "snapshot-believed"
)
