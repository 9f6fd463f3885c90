// Package check compares what clients and consumers observed with what they
// were promised. It is for tests.
//
// A test runs clients while anything may happen to the cluster, and records
// what each of them observes: a history. At the end it reads the log, which is
// the truth, and asks a checker whether the history is possible. Checkers use
// no clock and do not guess: whatever they find is a bug, in the store or in
// the test.
//
// # Stores
//
// [Ledger] records what clients asked to append, and the outcome as far as they
// know it. [Ledger.Check] checks these promises:
//
//	acknowledged  acknowledged events are there, where the client was told
//	once          and they are there once, however often the append was retried
//	refused       refused events are not there
//	unasked       there are no events that nobody has appended
//	gapless       positions and revisions have no gap
//	winner        an event that was appended at an expected revision has the next one, so only one of several wins
//	torn          an append is there completely or not at all, in one piece
//	time          never goes back from one position to the next
//	content       an event is what was appended
//	condition     where an append took effect, no visible event matched its conditions
//	culprit       a refusal names the first condition that failed, and the first event that matched it
//	exclusive     of two decisions that exclude each other, at most one succeeds; see [Decider]
//
// [History] also records when each call began and ended, and reads.
// [History.Check] compares all of it with the log, in two independent ways:
//
//   - By position. Each answer has a position in the log, or several that would
//     explain it. One pass over the calls finds out whether positions can be
//     chosen so that no call takes effect after one that only began when it had
//     ended. This covers all streams at once, atomic appends to several
//     streams, and reads at every level of consistency.
//   - By search. porcupine gets the appends, changes and linearizable reads of
//     each stream, without positions, and looks for any order that explains the
//     answers.
//
// An append with an unknown outcome is one call from its first attempt to the
// last, and takes effect at any time, or never. The promises:
//
//	real time     an append comes after everything that was acknowledged or read before it was called
//	behind        a linearizable read includes everything that was acknowledged or read before it was called
//	waited        a read with AtLeast includes everything up to that position
//	prefix        any read shows the log as of one position, whole appends, nothing left out
//	answer        the state of the stream explains a refusal
//	linearizable  porcupine finds an order
//
// [SameAnswer] checks the answer to a retry of an acknowledged append (repeat).
// [Same] compares replicas and their hash chains (replicas). The log that these
// need has everything, including what readers no longer see.
//
// # Subscriptions
//
// [Heard] is what one subscriber received, over all its subscriptions.
// [Heard.Check] checks these guarantees of firn.Store.Subscribe:
//
//	order        events and life marks come in order of position
//	once         none comes twice
//	gap          every selected event that is owed has come before anything with a later position
//	torn         marks are only at the end of an append
//	caught up    the first caught-up mark covers what was committed when the subscription was opened
//	content      an event is the one that was appended, and was selected
//	missed       ErrMissed names the next selected event, and that was truncated
//
// The remaining guarantee, resumption, makes the others hold over several
// connections: [Heard.Resume] continues after a position that a consumer may
// have saved, and the checks do not know about it.
//
// # Groups
//
// [Group] is the history of a consumer group: deliveries, answers with their
// outcome, replays, drops and waits. [Group.Watch] wraps a store, so that
// everything that is consumed through it is recorded. Several processes can
// record to one file; see [Group.KeepIn]. [Group.Check] relies on two facts:
//
//   - The tokens of deliveries grow, over epochs and within one. So their order
//     is the order in which the group's leaders made the deliveries, wherever
//     these went and however long they took, and no clock is needed.
//   - An answer is stored (Settle returned nil), void (it was stale) or
//     unknown: the process or the leader crashed, or some of several answers
//     were stale. An unknown answer is never counted against the group.
//
// It checks these promises:
//
//	lost         in the end every event is settled, dropped, parked, or waits for a parked one
//	again        a settled or parked event is not delivered again, unless it was replayed or the group was rewound
//	order        in an ordered group, an event is delivered only after the earlier ones of its stream were settled;
//	             a stream that is retried or parked holds up only itself, or something else is lost
//	attempts     they count up, failed ones are counted, and there are no more than the group allows
//	stale        an answer changes nothing if the same event was delivered again after its delivery
//	parked       events are listed as parked if and only if they were parked, with their reason
//	wait         everything that a wait reports as passed was settled or parked
//	content      a delivery has an event that the group follows, as it was appended
//
// # Testing the checkers
//
// ledger_test.go and history_test.go give clients wrong answers and change
// logs, in a way that breaks each promise, and name the checks that must find
// it. TestPlanted enables the bugs that are planted in the shipped code, one
// after the other, and fails if one is not found; see package planted.
package check
