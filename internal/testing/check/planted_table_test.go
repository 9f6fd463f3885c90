//go:build integration

package check_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/internal/testing/planted"
)

// tier is a test that is to catch planted bugs. FIRN_SEED is its seed.
type tier struct {
	name string
	dir  string // of its package
	test string
	args []string // SEED stands for the seed
	env  []string
}

var (
	groupsTier        = &tier{name: "consumer groups", dir: "internal/testing/check", test: "TestRandomGroups"}
	subscriptionsTier = &tier{name: "subscriptions", dir: "internal/testing/check", test: "TestRandomSubscriptions"}
	modelTier         = &tier{name: "random operations", dir: "engine", test: "TestRandom", env: []string{"FIRN_LONG=1"}}
	replayTier        = &tier{name: "replay", dir: "engine", test: "TestReplayAndGroupingChangeNothing"}
	syncsTier         = &tier{name: "crash at every sync", dir: "replication/raftlog", test: "TestCrashAtEverySync", args: []string{"-raftlog.seed", "SEED"}}
	powerTier         = &tier{name: "power loss", dir: "server/powertest", test: "TestPowerLoss", env: []string{"FIRN_POWER=150"}}
	rotTier           = &tier{name: "bit rot", dir: "server", test: "TestRot", env: []string{"FIRN_ROT=100"}}
	backupsTier       = &tier{name: "backups under load", dir: "server/servertest", test: "TestBackupUnderLoad", env: []string{"FIRN_BACKUPS=1"}}
	rightsTier        = &tier{name: "every call by every user", dir: "server/servertest", test: "TestOperationsByRoleAndRule"}
	accessTier        = &tier{name: "access", dir: "server/servertest", test: "TestAccess"}
	backgroundTier    = &tier{name: "crash during background writes", dir: "replication/raftlog", test: "TestCrashDuringBackgroundWrites", args: []string{"-raftlog.seed", "SEED"}}
	membersTier       = &tier{name: "power loss while members change", dir: "replication", test: "TestLeaderLosesUnsyncedMembers"}
	schedulesTier     = &tier{name: "schedules under faults", dir: "server/servertest/sim", test: "TestSchedulesUnderFaults", env: []string{"FIRN_SIM_FOR=1m"}}
	deposedTier       = &tier{name: "deposed leaders", dir: "replication", test: "TestDeposedByHeartbeat"}
	entryTier         = &tier{name: "conditions in one entry", dir: "engine", test: "TestConditionSeesEarlierItemsOfItsEntry"}
	verdictsTier      = &tier{name: "verdicts on constraints", dir: "engine", test: "TestVerdict(NeedsTheAppendItWasMadeAfter|EndsWithItsDefinitionsAndLife)"}
	ledgerTier        = &tier{name: "ledgers under faults", dir: "server/servertest/sim", test: "TestLedger"}
	crossingsTier     = &tier{name: "crossings", dir: "server/servertest", test: "TestCrossings", env: []string{"FIRN_CROSSINGS=1"}}
	erasedTier        = &tier{name: "conditions around an erasure", dir: "engine", test: "TestConditionSeesReplacement"}
	staleTier         = &tier{name: "snapshots around an erasure", dir: "engine", test: "TestStaleSnapshotIsRefused"}
	stalledTier       = &tier{name: "links that lose large packets", dir: "replication", test: "TestStalledLeaderStepsDown"}
	chaosTier         = &tier{name: "chaos", dir: "replication", test: "TestChaos"}
)

var conditionsTier = simTier("crash,slow apply")

// archivedTier is a test of the engine's archived layers.
func archivedTier(test string) *tier {
	return &tier{name: "archived layers", dir: "engine", test: test}
}

// bucketTier is a story about a cluster and its bucket.
func bucketTier(test string) *tier {
	return &tier{name: "the archive in its bucket", dir: "backup/continuous", test: test}
}

// simTier is half a minute of simulated clusters, with a few kinds of faults.
func simTier(faults string) *tier {
	return &tier{
		name: "simulated clusters", dir: "server/servertest/sim", test: "TestSim",
		env: []string{"GOMAXPROCS=1", "GOGC=400", "FIRN_SIM_FOR=30s", "FIRN_SIM_FAULTS=" + faults},
	}
}

// operatorTier is three simulated clusters whose operator makes some kinds of mistakes.
func operatorTier(mistakes string) *tier {
	return &tier{
		name: "an operator's mistakes", dir: "server/servertest/sim", test: "TestOperator",
		env: []string{"GOMAXPROCS=1", "GOGC=400", "FIRN_OPERATOR=3", "FIRN_OPERATOR_MISTAKES=" + mistakes},
	}
}

// What a test says where one of its checks has found something, beside the
// promises of package check.
var says = map[string]string{
	"model":    "from the model; they differ",  // an answer is not the model's
	"answer":   "and the first time",           // the same entry, applied again, answers otherwise
	"apply":    "applying entries ",            // an entry cannot be applied
	"chain":    "the chain is ",                // the same entries have another hash chain
	"verify":   "invariant ",                   // an invariant of the store is broken
	"damage":   "another replica or a backup",  // the store finds itself damaged
	"log":      "the log holds",                // the Raft log holds what it should not
	"unopened": "raft is corrupt",              // the Raft log misses what it had synced
	"read":     "acknowledged before it began", // a linearizable read is stale
	"backup":   "a backup from node",           // a backup lacks what was acknowledged
	"start":    "the node does not start",      // what a node has left does not fit together
	"forgot":   "opens, and is another one",    // a Raft log has lost something, and does not say so
	"refused":  "was refused and is there",     // what was not done was done
	"term":     "the deposed leader wrote",     // in a term that it did not lead
	"conflict": "want a conflict at",           // a condition has missed an event
	"rights":   "rights: ",                     // a user could do what it may not
	"hidden":   "was given a hidden event",     // by a read, a subscription or a group
	"missing":  "was not given the event",      // likewise
	"verdict":  "but must end as skipped",      // a schedule has fired
	"erasure":  "erasure: ",                    // a step of an erasure has not had its effect
	"archived": "archive: ",                    // an archived layer is not what the store had
	"at risk":  "archived events are at risk",  // an object is lost, or may be
	"stalled":  "a leader: not within",         // nobody replaces a leader that commits nothing
	"replicas": "texts: not within",            // the replicas do not come to hold the same
}

func init() {
	for _, promise := range []string{
		check.Order, check.Once, check.Gap, check.Torn, check.CaughtUp, check.Content,
		check.Condition, check.Culprit, check.Exclusive, check.Repeat, check.Prefix,
		check.Lost, check.Again, check.Attempts, check.Stale, check.Parked, check.Wait,
		check.Acknowledged, check.Behind, "node", "deadline", "alive", "kept", "agree", "fenced", "verdicts",
		check.Linearizable, "overdrawn", "duplicated",
	} {
		says[promise] = promise + ": "
	}
}

// plantedBug is a bug, and what is to catch it.
type plantedBug struct {
	bug    planted.Bug
	does   string
	seen   []incident // where it has happened to others
	by     *tier
	caught []string // by one of these checks
}

// incident is a published one.
type incident struct{ name, link string }

// at names incidents of a repository by their places: issues/1301, pull/5497.
func at(name, repository string, places ...string) (all []incident) {
	for _, place := range places {
		_, number, _ := strings.Cut(place, "/")
		all = append(all, incident{name + " " + number, "https://github.com/" + repository + "/" + place})
	}
	return all
}

// Two incidents cannot happen here in the same way, and have the nearest bug. In
// KurrentDB 1915 a repetition was acknowledged before the original was replicated;
// here every append is judged when it is applied, after it was committed. In Pebble
// 795 a checkpoint lacked what Pebble's own log had not written yet; this store does
// without that log.
var plantedBugs = []plantedBug{
	{planted.AppliedTwice, "after a start, the last entry is applied again", nil, replayTier, []string{"answer", "chain"}},
	{planted.PositionReused, "after a start, the last position is given to another event", nil, replayTier, []string{"damage", "chain", "answer", "verify"}},
	{planted.TimeGoesBack, "a new leader's clock sets the time back", nil, replayTier, []string{"verify"}},
	{planted.DedupForgotten, "what was appended before a restart is not recognised as repeated", nil, replayTier, []string{"answer"}},
	{planted.DedupOnlyOnConflict, "a repeated append whose expected revision holds is done again", at("KurrentDB", "kurrent-io/KurrentDB", "issues/1898"), modelTier, []string{"model"}},
	{planted.OneWriteJudged, "of an append to several streams, only the first one's expectation is looked at", nil, modelTier, []string{"model"}},
	{planted.LayerSealedShort, "a layer is sealed with one event too few", nil, replayTier, []string{"apply", "damage", "verify"}},
	{planted.FoldHashForgotten, "a snapshot that another version of a fold has made is loaded", nil, powerTier, []string{check.Content, check.Acknowledged}},
	{planted.CheckpointUnflushed, "a copy of the store holds nothing of what lies in memory", at("Pebble", "cockroachdb/pebble", "issues/795"), backupsTier, []string{"backup"}},

	{planted.SameBatchUnguarded, "a condition misses the appends that are applied in the same batch", nil, entryTier, []string{"conflict"}},
	{planted.NextEventUnguarded, "a condition misses the event right after its position", nil, conditionsTier, []string{check.Condition, check.Exclusive}},
	{planted.OneConditionJudged, "only the first of several conditions is judged", nil, conditionsTier, []string{check.Condition}},
	{planted.DeletedEventMatches, "a condition fails for an event that no read shows", nil, conditionsTier, []string{check.Culprit}},
	{planted.RetryMeetsItself, "a retry fails its condition because of its own first attempt", nil, conditionsTier, []string{check.Repeat}},
	{planted.DerivedUnguarded, "reads see derived tags, and conditions do not", nil, conditionsTier, []string{check.Exclusive}},
	{planted.TagIndexedShort, "the index lacks the tags of the last event of a sealed layer", nil, powerTier, []string{"verify", check.Prefix}},

	{planted.RevisionsAloneChecked, "a verdict counts after any append with the expected revision", nil, verdictsTier, []string{"verdicts"}},
	{planted.VerdictOutlivesFold, "a verdict counts although the constraints have changed", nil, verdictsTier, []string{"verdicts"}},
	{planted.BaseIgnored, "a verdict counts whatever events its streams have", nil, ledgerTier, []string{"overdrawn", "duplicated"}},
	{planted.OutdatedRefusalCounts, "an append is refused because of an earlier one that was not stored", nil, ledgerTier, []string{check.Linearizable}},
	{planted.StateOutlivesFold, "the leader keeps a state that an earlier fold or upcaster has computed", nil, ledgerTier, []string{"overdrawn", check.Linearizable}},
	{planted.ReservationIgnored, "a unique value is given away again before the index has its first claim", nil, ledgerTier, []string{"duplicated"}},
	{planted.IndexLagsNewLeader, "a new leader trusts an index that lacks the claims of earlier terms", nil, ledgerTier, []string{"duplicated"}},
	{planted.FreedValueRefused, "a claim is refused because of a stream that has freed the value", nil, ledgerTier, []string{check.Linearizable}},

	{planted.ResumedTooEarly, "after a reconnection the last two events come again", at("eventstore", "YoEight/eventstore", "issues/62"), subscriptionsTier, []string{check.Once, check.Order}},
	{planted.HandOverLosesOne, "at the hand-over from history to live, one event is lost", at("Occurrent", "johanhaleby/occurrent", "pull/1059"), subscriptionsTier, []string{check.Gap}},
	{planted.HighWaterMark, "the high-water mark passes over what was committed meanwhile", at("Marten", "JasperFx/marten", "issues/1629", "issues/4964"), subscriptionsTier, []string{check.Gap}},
	{planted.CheckpointInsideAppend, "a consumer may leave off in the middle of one append", nil, subscriptionsTier, []string{check.Torn}},
	{planted.CheckpointNotSent, "a filtered subscription's checkpoint lies at an event that was not sent", at("KurrentDB", "kurrent-io/KurrentDB", "issues/4970"), subscriptionsTier, []string{check.Gap}},
	{planted.CaughtUpTooEarly, "catching up ends before the head is reached", at("Commanded", "commanded/eventstore", "pull/327"), subscriptionsTier, []string{check.Gap}},
	{planted.LagsCaughtUp, "a replica that lags calls its own end the end", nil, simTier("partition,one-way,slow apply"), []string{check.CaughtUp}},

	{planted.RetryForgotten, "the checkpoint passes events that wait for a retry", at("KurrentDB", "kurrent-io/KurrentDB", "issues/1301"), groupsTier, []string{check.Lost, check.Order}},
	{planted.RetryLosesOrder, "redelivery breaks the order of a stream", at("Pulsar", "apache/pulsar", "issues/15317"), groupsTier, []string{check.Order}},
	{planted.RetrySkipped, "a stream goes on one event too far behind a retry", nil, groupsTier, []string{check.Lost, check.Order}},
	{planted.AttemptsForgotten, "how often an event has failed is forgotten", at("LavinMQ", "cloudamqp/lavinmq", "issues/1911"), groupsTier, []string{check.Attempts}},
	{planted.OneAttemptMore, "an event that has failed for the last time is delivered again", at("NATS", "nats-io/nats-server", "pull/3365"), groupsTier, []string{check.Again, check.Attempts}},
	{planted.ParkedForgotten, "an event is gone after its last attempt", at("NATS", "nats-io/nats-server", "issues/6538"), groupsTier, []string{check.Lost, check.Parked}},
	{planted.ReplayMovesCheckpoint, "replaying parked events moves the checkpoint past others", at("KurrentDB", "kurrent-io/KurrentDB", "pull/1890"), groupsTier, []string{check.Lost, check.Order}},
	{planted.CheckpointAtHead, "the checkpoint passes events left for a busy consumer", at("KurrentDB", "kurrent-io/KurrentDB", "pull/5497"), groupsTier, []string{check.Lost, check.Order}},
	{planted.HandedOutIsHandled, "an event counts as handled when it is handed out", append(at("librdkafka", "confluentinc/librdkafka", "issues/1122"), at("franz-go", "twmb/franz-go", "issues/57")...), groupsTier, []string{check.Lost, check.Order}},
	{planted.AckCoversEarlier, "to acknowledge one event acknowledges those before it", at("sarama-cluster", "bsm/sarama-cluster", "issues/148"), groupsTier, []string{check.Lost, check.Order}},
	{planted.SettledBeforeKept, "an acknowledgement is answered before it is kept", at("NATS", "nats-io/nats-server", "pull/5761"), groupsTier, []string{check.Again}},
	{planted.TokenOfEvent, "whoever was too late acknowledges what another consumer has by now", at("NATS", "nats-io/nats-server", "issues/4786"), groupsTier, []string{check.Again, check.Stale}},
	{planted.WaitOverlooksRetries, "a wait is over before the group has come there", nil, groupsTier, []string{check.Wait, check.Lost}},
	{planted.TakenUpAtEnd, "a new leader takes a group up at the log's end", at("NATS", "nats-io/nats-server", "pull/3143"), groupsTier, []string{check.Lost, check.Order}},

	{planted.RaftLogUnsynced, "an entry is acknowledged before it is on the disk", at("NATS", "nats-io/nats-server", "issues/7564"), syncsTier, []string{"log", "unopened"}},
	{planted.ShortLogVotes, "a node that has lost entries it had acknowledged goes on with what is left", at("NATS", "nats-io/nats-server", "issues/7567"), simTier("power cut"), []string{check.Acknowledged, check.Content, check.Order, check.Repeat}},
	{planted.DamageIsTheEnd, "damage at the log's end is taken for the end", at("NATS", "nats-io/nats-server", "issues/7549"), rotTier, []string{"forgot"}},
	{planted.VoteInHalves, "a crash between the two writes of a vote leaves half of it", at("hashicorp/raft", "hashicorp/raft", "issues/661"), syncsTier, []string{"log"}},
	{planted.TruncationForgotten, "entries that were cut off are there again after a restart", nil, syncsTier, []string{"log", "unopened"}},
	{planted.DivergentSuffixKept, "an image is installed over a log that holds other entries, and these stay", at("hashicorp/raft", "hashicorp/raft", "issues/697", "pull/704"), syncsTier, []string{"log"}},

	{planted.AckBeforeMajority, "an entry on its way to a follower counts as stored there", at("KurrentDB", "kurrent-io/KurrentDB", "issues/3472", "pull/1915"), chaosTier, []string{"replicas", "read"}},
	{planted.UnknownIsRefused, "what may have been done is said not to have been", nil, chaosTier, []string{"refused"}},
	{planted.ReadBeforeApplied, "a read does not wait until what is committed is applied", nil, chaosTier, []string{"read"}},
	{planted.CommitAhead, "to a heartbeat, a follower takes all of its log for committed", at("Copycat", "atomix/copycat", "issues/265"), simTier("partition,crash,transfer"), []string{check.Acknowledged, check.Content, "node"}},
	{planted.HeartbeatsPassBy, "a leader that is deposed by a heartbeat does not know it, and writes under its successor's term", at("hashicorp/raft", "hashicorp/raft", "issues/695"), deposedTier, []string{"term"}},
	{planted.EmptyDiskVotes, "a member that has lost its disk takes part as if nothing had happened", at("NATS", "nats-io/nats-server", "issues/7545"), simTier("lost disk"), []string{check.Acknowledged, check.Content, check.Order, "node"}},
	{planted.ShortenedBeforeFlush, "the log is shortened before what it held is on the disk", nil, powerTier, []string{"start"}},
	{planted.ImageNotInPlace, "the record of an image is believed, and the image was not put in place", at("rqlite", "rqlite/rqlite", "issues/2747"), simTier("members"), []string{"node", check.Acknowledged}},
	{planted.ReplicaAnswersAlone, "a replica does not ask the leader how far a read has to come", nil, simTier("partition,one-way,slow apply"), []string{check.Behind}},
	{planted.OldAnswersCount, "a leader answers reads since it was the leader when somebody last answered it", nil, simTier("pause"), []string{check.Behind}},
	{planted.StalledLeaderStays, "a leader whose heartbeats arrive, but not its entries, stays the leader", nil, stalledTier, []string{"stalled"}},

	{planted.IdentityForgotten, "a node that has crashed does not know its cluster, and follows another one", nil, operatorTier("foreign node,wiped majority"), []string{check.Acknowledged, "kept", "fenced", "node"}},
	{planted.CommittedDropped, "a node lets a leader replace entries that it has applied", nil, operatorTier("unseen older disk"), []string{"agree", "kept"}},
	{planted.OlderDiskVotes, "a node on an older disk helps to elect a leader that lacks acknowledged events", nil, operatorTier("older disk"), []string{check.Acknowledged}},
	{planted.LosersAppend, "the nodes that a recovery has left behind take appends", nil, operatorTier("recover"), []string{"fenced"}},
	{planted.FoundsBesideData, "empty nodes found a cluster beside a listed member that has the data", nil, operatorTier("list beside data"), []string{"fenced"}},
	{planted.ImageWithoutTerms, "an image replaces the last copy of acknowledged events", nil, operatorTier("image from newcomers"), []string{"agree", "kept", "fenced"}},
	{planted.QuorumIgnored, "a node is removed or promoted although the voters that are up are then no majority", nil, operatorTier("wrong member"), []string{"alive"}},

	{planted.MembersUnsynced, "a change of the members is sent before the leader has synced it", nil, membersTier, []string{check.Lost}},
	{planted.TwoWritesUnsynced, "a write to the log does not wait for the sync of the one before", nil, backgroundTier, []string{"unopened"}},
	{planted.AppliedBeforeSync, "a leader applies and answers an entry that it has not synced", nil, simTier("late sync"), []string{check.Acknowledged, check.Content, check.Behind, "node"}},
	{planted.CommitSentBeforeSync, "a leader calls an entry committed that it has not synced", nil, simTier("late sync"), []string{check.Acknowledged, check.Content, check.Behind, "node"}},

	{planted.CancelledFires, "a schedule fires that was cancelled after the leader saw it due", nil, schedulesTier, []string{"deadline"}},
	{planted.CancelsTwice, "a repeated cancellation hits the next schedule with the key", nil, schedulesTier, []string{"deadline"}},

	{planted.HiddenHandedOut, "a group delivers what was hidden after it had read ahead", nil, crossingsTier, []string{"hidden"}},
	{planted.DeadlineForgets, "a schedule fires because the match of its condition is hidden by now", nil, crossingsTier, []string{"verdict"}},
	{planted.DeadlineRevives, "a schedule fires into a stream that was deleted since it was set", nil, crossingsTier, []string{"verdict"}},
	{planted.RegexKnowsOneName, "a regular expression is tried only on today's name of a type", nil, crossingsTier, []string{"missing"}},

	{planted.ConditionSeesErased, "a condition judges by the record that an erasure has replaced", nil, erasedTier, []string{"erasure"}},
	{planted.StaleSnapshotKept, "a snapshot is kept although it was computed before an erasure", nil, staleTier, []string{"erasure"}},

	{planted.ObjectOfEarlierTerm, "an object of a deposed leader is accepted, although it may be deleted", nil, archivedTier("TestOutdatedObjectsAreRefused"), []string{"archived"}},
	{planted.ObjectBeforeErasure, "a layer's first object is accepted without a later erasure", nil, archivedTier("TestOutdatedObjectsAreRefused"), []string{"archived"}},
	{planted.FindingsNeverStale, "a search of the archive counts although a limit was raised since", nil, archivedTier("TestFindingsGetStale"), []string{"archived"}},
	{planted.DroppedBeforeFlush, "a layer's events are removed before its outline is durable", nil, archivedTier("TestCrashDuringADrop"), []string{"damage"}},
	{planted.ReplacementForgotten, "a purge forgets a replacement that the layer's object lacks", nil, archivedTier("TestPurgeOfArchivedLayers"), []string{"archived"}},
	{planted.MembersNotAsked, "layers are archived although a member cannot read the bucket", nil, bucketTier("TestArchiveWaitsForEveryMember"), []string{"at risk"}},
	{planted.ArchivedUnderExpiry, "layers are archived under a rule that deletes objects", nil, bucketTier("TestNoArchiveUnderAnExpiryRule"), []string{"at risk"}},
	{planted.UploadUnchecked, "an object is accepted without being read back", nil, bucketTier("TestADamagedUploadIsNotAccepted"), []string{"at risk"}},
	{planted.AnyBucketTrusted, "an empty bucket is taken for the archive", nil, bucketTier("TestAnotherBucketIsNotTheArchive"), []string{"at risk"}},
	{planted.DeletedForMember, "an object is deleted that a member still reads", nil, bucketTier("TestArchiveWaitsForEveryMember"), []string{"at risk"}},
	{planted.DeletedForLog, "an object is deleted that the log after a kept base leads to", nil, bucketTier("TestRetiredObjectsExpireWithTheirBackups"), []string{"at risk"}},
	{planted.DeletedForBase, "an object is deleted that a kept base lists", nil, bucketTier("TestSwitchingOffKeepsWhatABaseLists"), []string{"at risk"}},
	{planted.UploadSwept, "an upload is deleted just before it is accepted", nil, bucketTier("TestSweepsSpareWhatMayBeAccepted"), []string{"at risk"}},
	{planted.LaterTermSwept, "a deposed leader deletes its successor's upload", nil, bucketTier("TestSweepsSpareWhatMayBeAccepted"), []string{"at risk"}},
	{planted.HoldIgnored, "an object is deleted that a restored store needs", nil, bucketTier("TestARestoredClusterBesideItsParent"), []string{"at risk"}},
	{planted.HoldLiftedEarly, "a hold is lifted while a backup lists the parent's objects", nil, bucketTier("TestARestoredClusterBesideItsParent"), []string{"at risk"}},
	{planted.HeldTooLate, "a restore does not check that its hold came in time", nil, bucketTier("TestAHoldThatComesTooLateFails"), []string{"at risk"}},

	{planted.FirstWriteChecked, "only the first stream of an append is checked", nil, rightsTier, []string{"rights"}},
	{planted.AppendDeletes, "the right to append is enough to delete", nil, rightsTier, []string{"rights"}},
	{planted.ExceptionRead, "a read of many streams ignores exceptions", nil, rightsTier, []string{"rights"}},
	{planted.ExceptionFollowed, "a subscription ignores exceptions", nil, rightsTier, []string{"rights"}},
	{planted.ConsumesUnreadable, "a group delivers what its consumer may not read", nil, rightsTier, []string{"rights"}},
	{planted.RoleDenyForgotten, "a role's exceptions do not apply to its users", nil, rightsTier, []string{"rights"}},
	{planted.SuspendedSignsIn, "a suspended user is let in", nil, rightsTier, []string{"rights"}},
	{planted.RightsCheckedOnce, "a subscription keeps the rights that it began with", nil, accessTier, []string{"rights"}},
	{planted.SnapshotBelieved, "a client's state is stored for a fold of the cluster", nil, accessTier, []string{"rights"}},
}

// TestPlantedTable compares the table with the bugs that package planted names,
// and these with the places in the code where they are planted.
func TestPlantedTable(t *testing.T) {
	var names, listed []string
	source, err := os.ReadFile("../planted/bugs.go")
	if err != nil {
		t.Fatal(err)
	}
	shipped := shippedSources(t)
	for _, m := range regexp.MustCompile(`(?m)^\t(\w+)\s+Bug = "([^"]+)"$`).FindAllStringSubmatch(string(source), -1) {
		names = append(names, m[2])
		if uses := strings.Count(shipped, "planted.Is(planted."+m[1]+")"); uses == 0 {
			t.Errorf("%s is planted nowhere", m[1])
		}
	}
	for _, b := range plantedBugs {
		listed = append(listed, string(b.bug))
	}
	slices.Sort(names)
	slices.Sort(listed)
	if !slices.Equal(names, listed) {
		t.Errorf("package planted names\n%v\nthe table has\n%v", names, listed)
	}
}

// shippedSources returns all Go sources of the module but its tests.
func shippedSources(t *testing.T) string {
	var all strings.Builder
	err := filepath.WalkDir("../../..", func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		all.Write(source)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all.String()
}
