package command

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Kind is the number of a kind of item.
type Kind uint8

// The kinds. New ones are only added at the end.
const (
	KindAppend      Kind = 1 // Append: events for one or more streams, and conditions
	KindChange      Kind = 2 // Change: a change in a stream's life
	KindSetIdentity Kind = 3 // SetIdentity: the first item of a history, with the store's identity
	KindVersion     Kind = 4 // Version: which commands and formats may be used from now on
	KindDefine      Kind = 5 // Define: a definition for the whole cluster
	KindSettle      Kind = 6 // Settle: the progress of a consumer group
	KindSnapshot    Kind = 7 // Snapshot: a fold's state of one stream at one revision
	KindAppendAt    Kind = 8 // AppendAt: an Append whose events get the given time
	KindScavenge    Kind = 9 // Scavenge: what is hidden now is gone for reads as of any point

	KindScavengeAt      Kind = 10 // ScavengeAt: a Scavenge that judges ages by a given time; since Version3
	KindChangeAll       Kind = 11 // ChangeAll: several changes in a stream's life; since Version3
	KindRemoveSnapshots Kind = 12 // RemoveSnapshots: of one stream and one version of a fold; since Version3
	KindCopy            Kind = 13 // Copy: a part of another store's log; since Version3
	KindAppendHistory   Kind = 14 // AppendHistory: an Append with a time for each write; since Version3

	KindFire           Kind = 18 // Fire: schedules that are due; since Version3
	KindPauseSchedules Kind = 19 // PauseSchedules: whether schedules fire; since Version3

	KindReviewSchedules Kind = 20 // ReviewSchedules: the next step of a review; since VersionDeadlines
	KindErase           Kind = 21 // Erase: a step of an erasure; since VersionErasure

	KindArchive        Kind = 22 // Archive: the object of a layer; since VersionArchive, like the next three
	KindReleaseArchive Kind = 23 // ReleaseArchive: all layers come back to the nodes
	KindForgetObjects  Kind = 24 // ForgetObjects: retired objects that are deleted
	KindSearched       Kind = 25 // Searched: another item, with what its proposer has found

	KindSetBucketRecord Kind = 26 // SetBucketRecord: what the cluster remembers about its bucket; since VersionBucketRecord

	KindDefineAll Kind = 27 // DefineAll: several definitions at once; since VersionDeployments

	KindChecked Kind = 28 // Checked: another item, with the leader's verdicts on constraints; since VersionConstraints
)

// The cluster versions. All kinds belong to version 1, where they do not say otherwise.
const (
	VersionInterleaved = 2 // since this version, a stream may occur in several writes of an append

	// Version3 changes this:
	//   - a scavenge names the time by which it judges ages (ScavengeAt)
	//   - trace context is not compared when an append is repeated
	//   - a repetition says whether its events are hidden, and is refused where it
	//     expects a new stream that was deleted since
	//   - a repetition is found at the start and at the end of its stream, however
	//     old it is and whatever it expects
	//   - the audit stream accepts appends and limits
	//   - there are links, lenient writes, ChangeAll, Copy and AppendHistory
	//   - there are tags, conditions, and definitions of ClassTags
	//   - there are schedules: ScheduleOp, Fire and PauseSchedules
	//   - a layer of long-lived streams is sealed at twice the size
	Version3 = 3

	// Version4 is the version after Version3. Each change that it brings has a name below.
	Version4 = 4

	VersionForks       = Version4 // a new history records where it left the one before
	VersionNarrowed    = Version4 // a condition may name a stream, a category or a prefix
	VersionHiddenCount = Version4 // a group stores how many events were hidden before it handled them
	VersionViews       = Version4 // there are definitions of ClassView

	// VersionDeadlines: deletes and matches since its setting stop a schedule, and the
	// repetition of an operation on a schedule must have the same content.
	VersionDeadlines  = Version4
	VersionSharedKeys = Version4 // several schedules may have one key: ScheduleOp.Target

	// VersionNoDigests leaves no hash by which a purged event could be guessed: the id of a
	// gone event alone makes a repetition, sweeps drop digests, and a scavenge salts the chain.
	VersionNoDigests = Version4

	// VersionErasure has Erase, and snapshots that say when their events were read.
	VersionErasure = Version4

	// VersionShortPostings: the index of tags has blocks of version 2.
	VersionShortPostings = Version4

	VersionArchive = Version4 // layers may be archived

	// Version5 is the version after Version4. Each change that it brings has a name below.
	Version5 = 5

	VersionBucketRecord = Version5 // the cluster remembers its bucket: SetBucketRecord

	VersionScheduleTraces = Version5 // an Erase may replace events of firn.SchedulesStream

	VersionDecimals = Version5 // the rules of folds, views and upcasters may have decimal numbers

	VersionZonedColumns = Version5 // a view may have columns of the type time(ZONE)

	// VersionDeployments has DefineAll, the right define, changes of a group's filter, and $event in
	// the steps of upcasters.
	VersionDeployments = Version5

	// VersionOptionalCauses: a repetition may leave out the correlation and causation ids, if it
	// leaves out both.
	VersionOptionalCauses = Version5

	// Version6 is the version after Version5. Each change that it brings has a name below.
	Version6 = 6

	// VersionFixedReasons: a schedule that fails for a reason without a text of its own stores a
	// general one, and not the error's message.
	VersionFixedReasons = Version6

	VersionSingleReviews = Version6 // a ReviewSchedules may name one schedule

	VersionLists = Version6 // a view may have replace, and use $index

	// VersionExactRules: decimal rules keep all digits and compare timestamps as instants, and a
	// snapshot has the marks Exact and Rounded.
	VersionExactRules = Version6

	VersionWholeSnapshots = Version6 // a partial snapshot neither replaces nor evicts a whole one

	// VersionOrderedAppends: any write of a stream that is in several may expect something of it. A
	// repetition is looked for, and a schedule's is compared, stream by stream.
	VersionOrderedAppends = Version6

	// VersionTenantErasure: an Erase may tombstone several streams, and replace their metadata.
	VersionTenantErasure = Version6

	// VersionCleared: a Searched may have Cleared, the store counts the loosenings of retention
	// policies, and a scavenge leaves long searches for schedules to a ReviewSchedules.
	VersionCleared = Version6

	// VersionConstraints: a fold may make its category permanent, and may have constraints. An append
	// to a category with constraints must come in a Checked.
	VersionConstraints = Version6

	// VersionRedelivery: a group may have bypass types, the asides after AsideParked, larger steps, and
	// a position since which it has left out no event.
	VersionRedelivery = Version6

	// VersionRecurrence: a schedule may recur, and a setting answers whether its schedule is doomed.
	VersionRecurrence = Version6

	// Version7 is the version after Version6. Each change that it brings has a name below.
	Version7 = 7

	VersionConstraintTypes = Version7 // a constraint may be limited to types

	VersionEventWording = Version7 // the refusal of an id that an append has twice says "events"

	// VersionPeriods: a setting names the due time that it follows, a cron expression may have a day such
	// as 30L, and scheduled events have occurred when they were due.
	VersionPeriods = Version7

	VersionInvariants = Version7 // a fold may have conserved and unique, and a Checked may name a term

	VersionStateSchema = Version7 // a fold may have the key state

	// Version8 is the version after Version7. Each change that it brings has a name below.
	Version8 = 8

	// VersionSoundSettings: setting a schedule is refused if it would lose one for other streams, bring
	// back one that was stopped, or never fire.
	VersionSoundSettings = Version8

	VersionSeenSchedules = Version8 // a ScheduleOp may have Seen

	VersionErasedReasons = Version8 // an Erase may remove the reasons of a group's failures
	VersionCheckedRules  = Version8 // new definitions are not lenient, and snapshots have marks for that

	// VersionHolds: consumers get the events that are hidden before they reach them, and a scavenge
	// may leave events.
	VersionHolds = Version8

	VersionGroupPace = Version8 // a group may have a rate and a concurrency

	// VersionMin is the lowest version at which a node serves: that of the previous release. Only
	// code that replays old logs or opens old stores may ask for a version up to it.
	VersionMin = Version7

	VersionNow = Version8 // the highest that this release supports
)

const entryVersion = 1

// ErrUnknownKind says that an entry contains something of a later release.
var ErrUnknownKind = errors.New("an item of a later release")

// Item is one change: [*Append], [*Change], [*SetIdentity], [*Version], [*Define],
// [*Settle], [*Snapshot], [*RemoveSnapshots], [*AppendAt], [*Scavenge], [*ScavengeAt],
// [*Fire], [*PauseSchedules], [*ReviewSchedules], [*ChangeAll], [*Copy], [*Erase],
// [*Archive], [*ReleaseArchive], [*ForgetObjects], [*Searched], [*SetBucketRecord], [*DefineAll] or [*Checked].
type Item interface {
	kind() Kind
	appendBody(dst []byte) []byte
	parseBody(r *codec.Reader)
}

// Result is the result of applying one item. Either Err or the other fields are
// set.
type Result struct {
	Appended firn.Appended // for an Append; for a Change, Define or DefineAll only Position, Time and Repeated; for a Settle nothing
	Version  uint64        // for a Define: the new version of the definition
	Err      *firn.Error

	Outcomes []Outcome // for a Checked, also with Err: one for each verdict, or none if all were ignored
}

// IsFatal reports whether an error of applying an item is the fault of one replica, which
// must stop, and so cannot be the item's result.
func IsFatal(e *firn.Error) bool {
	return e.Kind == firn.ErrDamaged || e.Kind == firn.ErrInternal || e.Kind == firn.ErrUnsupported
}

// FreesSpace reports whether an encoded item hides or removes events or a view, or leads to
// that, as the command does with which a purge ends the Raft log's old part. Such an
// item is accepted as long as possible while a disk is full.
func FreesSpace(item []byte) bool {
	if len(item) == 0 {
		return false
	}
	switch Kind(item[0]) {
	case KindChange, KindChangeAll, KindScavenge, KindScavengeAt, KindReviewSchedules, KindVersion, KindErase, KindArchive, KindSetBucketRecord:
		return true
	case KindSearched:
		r := codec.Reader{Rest: item[1:]}
		return FreesSpace(r.Bytes())
	}
	// A group must be stopped before a scavenge takes what it holds, and deleting it ends its hold.
	d, defines := defineIn(item)
	return defines && d.Class == ClassGroup || DeletesView(item)
}

// DeletesView reports whether an encoded item ends the definition of a view.
func DeletesView(item []byte) bool {
	d, defines := defineIn(item)
	return defines && d.Class == ClassView && len(d.Body) == 0
}

func defineIn(item []byte) (d Define, found bool) {
	if len(item) == 0 {
		return d, false
	}
	r := codec.Reader{Rest: item[1:]}
	switch Kind(item[0]) {
	case KindSearched:
		return defineIn(r.Bytes())
	case KindDefine:
		d.parseBody(&codec.Reader{Rest: r.Bytes()})
		return d, true
	}
	return d, false
}

// AppendItem appends an encoded item.
func AppendItem(dst []byte, item Item) []byte {
	// The head is written last, into room before the body, so that records are copied once.
	var buf [1 + binary.MaxVarintLen64]byte
	b := item.appendBody(make([]byte, len(buf)))
	head := binary.AppendUvarint(append(buf[:0], byte(item.kind())), uint64(len(b)-len(buf)))
	b = b[len(buf)-len(head):]
	copy(b, head)
	if dst == nil {
		return b
	}
	return append(dst, b...)
}

// AppendEntry appends a Raft entry of encoded items. micros is the time that
// the leader proposes.
func AppendEntry(dst []byte, micros int64, items ...[]byte) []byte {
	dst = append(dst, entryVersion)
	dst = binary.AppendUvarint(dst, uint64(micros))
	dst = binary.AppendUvarint(dst, uint64(len(items)))
	for _, item := range items {
		dst = append(dst, item...)
	}
	return dst
}

// Entry is a parsed Raft entry. The items' slices point into its bytes.
type Entry struct {
	Micros int64
	Items  []Item
}

// ParseEntry parses a whole Raft entry. The error wraps ErrUnknownKind if a
// later release wrote the entry. Any other error means damage.
func ParseEntry(b []byte) (Entry, error) {
	if len(b) == 0 {
		return Entry{}, errors.New("command: an empty entry")
	}
	if b[0] != entryVersion {
		return Entry{}, fmt.Errorf("command: entry of version %d, this release supports %d: %w", b[0], entryVersion, ErrUnknownKind)
	}
	r := codec.Reader{Rest: b[1:]}
	e := Entry{Micros: int64(r.Uvarint())}
	count := r.Uvarint()
	if count == 0 || count > uint64(len(r.Rest)) {
		r.Fail("count")
	}
	var body codec.Reader
	for i := uint64(0); i < count && r.Failed == ""; i++ {
		item, err := readItem(&r, &body)
		if err != nil {
			return Entry{}, fmt.Errorf("command: item %d of %d: %w", i, count, err)
		}
		e.Items = append(e.Items, item)
	}
	if !r.Done() {
		return Entry{}, fmt.Errorf("command: an entry of %d bytes is malformed at its %s", len(b), r.Failed)
	}
	return e, nil
}

// ParseItem parses one item in the format of AppendItem.
func ParseItem(b []byte) (Item, error) {
	r := codec.Reader{Rest: b}
	item, err := readItem(&r, new(codec.Reader))
	if err == nil && !r.Done() {
		err = fmt.Errorf("malformed at its %s", r.Failed)
	}
	if err != nil {
		return nil, fmt.Errorf("command: item of %d bytes: %w", len(b), err)
	}
	return item, nil
}

// readInner reads an item inside another one. It returns nil unless that is of one of the kinds.
func readInner(r *codec.Reader, kinds []Kind) Item {
	if len(r.Rest) > 0 && slices.Contains(kinds, Kind(r.Rest[0])) {
		if item, err := readItem(r, new(codec.Reader)); err == nil {
			return item
		}
	}
	r.Fail("item")
	return nil
}

// readItem reads the next item of r. It overwrites body, which the items of an entry share.
func readItem(r, body *codec.Reader) (Item, error) {
	kind := Kind(r.Byte())
	*body = codec.Reader{Rest: r.Bytes()}
	if r.Failed != "" {
		return nil, fmt.Errorf("malformed at its %s", r.Failed)
	}
	var item Item
	switch kind {
	case KindAppend:
		item = newAppend()
	case KindChange:
		item = new(Change)
	case KindSetIdentity:
		item = new(SetIdentity)
	case KindVersion:
		item = new(Version)
	case KindDefine:
		item = new(Define)
	case KindDefineAll:
		item = new(DefineAll)
	case KindSettle:
		item = new(Settle)
	case KindRemoveSnapshots:
		item = new(RemoveSnapshots)
	case KindSnapshot:
		item = new(Snapshot)
	case KindAppendHistory:
		item = new(AppendHistory)
	case KindAppendAt:
		item = new(AppendAt)
	case KindScavenge:
		item = new(Scavenge)
	case KindScavengeAt:
		item = new(ScavengeAt)
	case KindChangeAll:
		item = new(ChangeAll)
	case KindFire:
		item = new(Fire)
	case KindPauseSchedules:
		item = new(PauseSchedules)
	case KindReviewSchedules:
		item = new(ReviewSchedules)
	case KindErase:
		item = new(Erase)
	case KindCopy:
		item = new(Copy)
	case KindArchive:
		item = new(Archive)
	case KindReleaseArchive:
		item = new(ReleaseArchive)
	case KindForgetObjects:
		item = new(ForgetObjects)
	case KindSearched:
		item = new(Searched)
	case KindSetBucketRecord:
		item = new(SetBucketRecord)
	case KindChecked:
		item = new(Checked)
	default:
		return nil, fmt.Errorf("kind %d: %w", kind, ErrUnknownKind)
	}
	item.parseBody(body)
	if !body.Done() {
		return nil, fmt.Errorf("kind %d is malformed at its %s", kind, body.Failed)
	}
	return item, nil
}
