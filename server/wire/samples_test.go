package wire_test

import (
	"bytes"
	"encoding/json"
	"math"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// sample is a message as it might go over a connection. Together they use every
// kind and every field, and are the vectors in testdata.
type sample struct {
	name    string // of the vector's file
	call    uint64
	message wire.Message
}

var (
	someID    = firn.ID{0x01, 0x89, 0x0a, 0x5d, 0xac, 0x96, 0x77, 0x4b, 0xbc, 0xce, 0xb3, 0x02, 0x09, 0x9a, 0x80, 0x57}
	otherID   = firn.ID{15: 1}
	someTime  = time.Date(2026, 3, 1, 14, 32, 7, 123456000, time.UTC)
	earlyTime = time.Date(1969, 7, 20, 20, 17, 40, 0, time.UTC)
)

var someFold = firn.FoldVersion{0xab, 15: 0xcd}

var (
	someAsked = firn.StateQuery{Stream: "cart-7", Fold: "cart", At: firn.MomentPoint(someTime), Consistency: firn.Consistency{Local: true}}
	someState = firn.StreamState{
		Stream: "cart-7", Fold: "cart", State: []byte{}, Revision: 120, Position: 69990, Time: someTime, Begun: 3, Past: 70003, Open: true, Partial: true,
	}
	someEvent = &firn.EventInfo{Revision: 120, Position: 69990, Time: someTime, ID: someID, Type: "ItemAdded", Actor: "ann"}
)

func withState(s firn.StreamState, state string) firn.StreamState {
	s.State = []byte(state)
	return s
}

var someDefinition = firn.Definition{
	Class: firn.FoldDefinition, Name: "cart", Version: 3, Position: 70004, Time: someTime, Actor: "ann", Source: []byte("fold: cart\n"),
}

func someDraft() []byte {
	return record.AppendDraft(nil, &firn.Draft{
		ID: someID, Type: "OrderPlaced", Schema: 2, Data: []byte(`{"total": 100.10}`), Metadata: []byte(`{"by":"ann"}`), Occurred: earlyTime,
	})
}

func someRecord(stream string, p firn.Position, r firn.Revision) []byte {
	return record.Encode(&firn.Event{
		Stream: stream, Position: p, Revision: r, Time: someTime, Count: 1,
		ID: someID, Type: "OrderPlaced", ContentType: firn.JSON, Data: []byte(`{"total": 100.10}`), Actor: "ann",
	})
}

var someMatch = firn.Match{{Types: []string{"Booked", "Cancelled"}, Tags: []string{"room:1", "day:3"}}, {All: true}}

func samples() []sample {
	limits := wire.DefaultLimits()
	info := firn.StreamInfo{
		Name: "order-42", State: firn.Live, Position: 1200, Revision: 9, FirstRevision: 2, Events: 8, Bytes: 2048,
		FirstTime: someTime, LastTime: someTime.Add(time.Hour), MaxAge: 36 * time.Hour, MaxCount: 1000, Metadata: []byte(`{"owner":"shop"}`), Open: true,
	}
	group := firn.Group{
		Name: "billing", Category: "order", Types: []string{"OrderPlaced"}, TypePrefixes: []string{"Order"}, StreamPrefixes: []string{"order-4"},
		From: firn.PositionPoint(17), OnPark: firn.ParkContinues, MaxAttempts: 10, Lease: 30 * time.Second, InFlight: 256,
		RetryMin: time.Second, RetryMax: 5 * time.Minute,
	}
	scheduled := []wire.Write{{Stream: "order-42", Expect: firn.At(0), Records: [][]byte{
		record.AppendDraft(nil, &firn.Draft{ID: firn.DeriveID(someID, 0), Type: "PaymentOverdue", CausationID: someID.String()}),
	}}, {Condition: &firn.Condition{FailIfEventsMatch: someMatch}}}
	schedule := firn.ScheduleInfo{
		Key: "order-42/payment", ID: someID, State: firn.ScheduleFailed, Due: someTime, Position: 9, Actor: "ann",
		Streams: []string{"order-42"}, Events: 1, Reason: firn.Errorf(firn.ErrTombstoned, "the stream is gone"),
	}
	recurring := schedule
	recurring.Recurrence = firn.Recurrence{Cron: "0 6 1 * *", TimeZone: "Europe/Zurich", CatchUp: firn.CatchUpAll, Until: someTime}
	recurring.Fired, recurring.LastDue = 3, earlyTime
	withheld := schedule
	withheld.Withheld = true
	return []sample{
		{"append-schedules", 1, &wire.Append{Writes: []wire.Write{
			{Schedule: &wire.ScheduleOp{ScheduleOp: firn.ScheduleOp{Action: firn.ScheduleSet, Key: "a", ID: someID, In: new(time.Hour)}, Writes: scheduled}},
			{Schedule: &wire.ScheduleOp{ScheduleOp: firn.ScheduleOp{Action: firn.ScheduleMove, Key: "b", ID: otherID, Due: someTime, RequirePending: true, CorrelationID: "x", CausationID: "y"}}},
		}}},
		{"appended-schedules", 1, &wire.Appended{Position: 9, Schedules: []firn.ScheduleResult{
			{ID: someID, State: firn.SchedulePending, Due: someTime, Position: 9, Overdue: true}, {Repeated: true},
		}}},
		{"append-recurring", 1, &wire.Append{Writes: []wire.Write{
			{Schedule: &wire.ScheduleOp{ScheduleOp: firn.ScheduleOp{Action: firn.ScheduleSet, Key: "a", ID: someID, Recurrence: firn.Recurrence{Every: time.Hour, CatchUp: firn.CatchUpOnce}}, Writes: scheduled}},
		}}},
		{"appended-doomed", 1, &wire.Appended{Position: 9, Schedules: []firn.ScheduleResult{{ID: someID, State: firn.SchedulePending, Due: someTime, Position: 9, Doomed: "why"}}}},
		{"append-schedule-dates", 1, &wire.Append{Writes: []wire.Write{{Schedule: &wire.ScheduleOp{ScheduleOp: firn.ScheduleOp{
			Action: firn.ScheduleSet, Key: "a", ID: someID, Due: earlyTime, Recurrence: recurring.Recurrence, DueIsDate: true, UntilIsDate: true,
		}, Writes: scheduled}}}}},
		{"appended-warning", 1, &wire.Appended{Position: 9, Schedules: []firn.ScheduleResult{{ID: someID, State: firn.SchedulePending, Due: someTime, Position: 9, Warning: "what"}}}},
		{"schedule-list-recurring", 3, &wire.ScheduleList{Schedules: []firn.ScheduleInfo{recurring}}},
		{"schedule", 2, &wire.Schedule{Key: schedule.Key}},
		{"schedule-is", 2, &wire.ScheduleIs{Info: schedule, Writes: scheduled}},
		{"schedule-is-withheld", 2, &wire.ScheduleIs{Info: withheld, Writes: scheduled}},
		{"schedules", 3, &wire.Schedules{Query: firn.ScheduleQuery{State: firn.ScheduleFailed, Prefix: "order-", DueBy: someTime, ByKey: true, After: schedule.Cursor(), Limit: 5}, Credit: 1024}},
		{"schedule-list", 3, &wire.ScheduleList{Schedules: []firn.ScheduleInfo{schedule}}},
		{"cancel-schedules", 4, &wire.CancelSchedules{Prefix: "order-42/"}},
		{"pause-schedules", 5, &wire.Plain{Is: wire.KindPauseSchedules}},
		{"resume-schedules", 6, &wire.Plain{Is: wire.KindResumeSchedules}},
		{"schedule-status", 7, &wire.Plain{Is: wire.KindScheduleStatus}},
		{"schedule-status-is", 7, &wire.ScheduleStatusIs{Status: firn.ScheduleStatus{Paused: true, Now: someTime, Next: earlyTime, Pending: 3, Skipped: 2, Failed: 1}}},
		{"append-condition", 1, &wire.Append{Writes: []wire.Write{
			{Stream: "booking-7", Records: [][]byte{record.AppendDraft(nil, &firn.Draft{ID: someID, Type: "Booked", Tags: []string{"room:1", "day:3"}})}},
			{Condition: &firn.Condition{FailIfEventsMatch: someMatch, After: 41, History: otherID}},
		}}},
		{"append-command", 1, &wire.Append{
			Writes:  []wire.Write{{Stream: "order-42", Records: [][]byte{someDraft()}}},
			Command: &firn.Command{ID: otherID, Target: firn.ID{1}, Input: firn.ID{2}, Stream: "order-42", Last: &firn.Condition{FailIfEventsMatch: someMatch}},
		}},
		{"append-narrowed", 1, &wire.Append{Writes: []wire.Write{
			{Condition: &firn.Condition{FailIfEventsMatch: someMatch, Stream: "order-42"}},
			{Condition: &firn.Condition{FailIfEventsMatch: someMatch, After: 41, Category: "order"}},
			{Condition: &firn.Condition{FailIfEventsMatch: someMatch, History: otherID, Prefix: "acme-"}},
		}}},
		{"error-condition", 1, &wire.Error{Err: &firn.Error{Kind: firn.ErrConflict, Message: "an event matches", Stream: "booking-6", Condition: &firn.ConditionError{
			Index: 1, Head: 44, Position: 42, Stream: "booking-6", Revision: 2, Type: "Booked", ID: someID,
		}}}},
		{"read-match", 2, &wire.Read{Query: firn.Query{Match: someMatch, Mark: new(firn.Mark)}, Credit: 1024}},
		{"read-empty-match", 2, &wire.Read{Query: firn.Query{All: true, Match: firn.Match{}}, Credit: 1024}},
		{"streams-match", 3, &wire.Streams{Query: firn.StreamQuery{Match: &someMatch}, Credit: 1024}},
		{"create-group-match", 4, &wire.DefineGroup{Is: wire.KindCreateGroup, ID: someID, Group: firn.Group{Name: "cleaning", Match: someMatch}}},
		{"hello", 0, &wire.Hello{VersionMin: 1, VersionMax: 3, Token: "secret", Limits: wire.Limits{FrameBytes: 1 << 20}, Client: "shop/1.4"}},
		{"hello-cluster", 0, &wire.Hello{VersionMin: 1, VersionMax: 1, Cluster: firn.ID{1, 2, 3}}},
		{"hello-bare", 0, &wire.Hello{VersionMin: 1, VersionMax: 1}},
		{"welcome", 0, &wire.Welcome{
			Version: 1, Limits: limits, Node: "n1", Cluster: someID, History: otherID, Leader: "10.0.0.2:7400",
			Features: []string{"verify"}, Release: "1.0.0", KeepAlive: 30 * time.Second,
		}},
		{"welcome-bare", 0, &wire.Welcome{Version: 1, Limits: limits, Node: "n1"}},
		{"error-conflict", 7, &wire.Error{Err: (&firn.ConflictError{Stream: "account-1", Expected: firn.At(7), Actual: firn.At(9), Deleted: true}).Err()}},
		{"error-conflict-none", 7, &wire.Error{Err: (&firn.ConflictError{Stream: "account-1", Expected: firn.Exists, Actual: firn.None}).Err()}},
		{"error-not-leader", 7, &wire.Error{Err: &firn.Error{Kind: firn.ErrNotLeader, Message: "n1 is not the leader; ask 10.0.0.2:7400", Leader: "10.0.0.2:7400"}}},
		{"error-final", 7, &wire.Error{Err: &firn.Error{Kind: firn.ErrTimeout, Message: "the query has met its time limit", Final: true}}},
		{"error-archive", 7, &wire.Error{Err: &firn.Error{Kind: firn.ErrUnavailable, Message: "the bucket is unreachable", Archive: true}}},
		{"error-constraint", 7, &wire.Error{Err: &firn.Error{Kind: firn.ErrInvalid, Message: "a constraint refuses the event", Stream: "account-7", Constraint: &firn.ConstraintError{
			Name: "no-overdraft", Fold: "account", Stream: "account-7", Index: 1,
		}}}},
		{"error-conserved", 7, &wire.Error{Err: &firn.Error{Kind: firn.ErrInvalid, Message: "the changes do not sum to 0", Stream: "account-7", Constraint: &firn.ConstraintError{
			Name: "money", Fold: "account", Stream: "account-7", Index: 1, Type: firn.ConservedConstraint, Difference: "-12.5", Currency: "EUR",
		}}}},
		{"error-unique", 7, &wire.Error{Err: &firn.Error{Kind: firn.ErrInvalid, Message: "another stream holds the same value", Stream: "member-2", Constraint: &firn.ConstraintError{
			Name: "email", Fold: "member", Stream: "member-2", Type: firn.UniqueConstraint, Holder: "member-1",
		}}}},
		{"error-history", 0, &wire.Error{Err: &firn.Error{Kind: firn.ErrUnauthenticated, Message: "the token is not valid"}, History: someID}},
		{"error-id-reused", 7, &wire.Error{Err: &firn.Error{Kind: firn.ErrIDReused, Message: "the id is in use", Stream: "order-42", Positions: []firn.Position{17, 70000}, IDs: []firn.ID{someID, otherID}}}},
		{"ping", 0, &wire.Plain{Is: wire.KindPing}},
		{"pong", 0, &wire.Plain{Is: wire.KindPong}},
		{"goodbye", 0, &wire.Plain{Is: wire.KindGoodbye}},
		{"cancel", 7, &wire.Plain{Is: wire.KindCancel}},
		{"credit", 7, &wire.Credit{Bytes: 524288}},
		{"end", 7, &wire.Plain{Is: wire.KindEnd}},
		{"append", 1 << 40, &wire.Append{Writes: []wire.Write{{Stream: "order-42", Expect: firn.None, Records: [][]byte{someDraft()}}}}},
		{"append-transfer", 8, &wire.Append{Writes: []wire.Write{
			{Stream: "account-1", Expect: firn.At(7), Records: [][]byte{someDraft()}},
			{Stream: "account-2", Expect: firn.At(300), Records: [][]byte{someDraft(), bytes.Repeat([]byte{7}, 300)}},
			{Stream: "limit-1", Expect: firn.At(0)},
			{Stream: "gate", Expect: firn.Any},
		}}},
		{"append-nothing", 9, &wire.Append{}},
		{"append-at", 9, &wire.AppendAt{Time: earlyTime, Writes: []wire.Write{{Stream: "order-42", Expect: firn.None, Records: [][]byte{someDraft()}}, {Stream: "gate"}}}},
		{"append-history", 9, &wire.AppendHistory{Times: []time.Time{earlyTime}, Writes: []wire.Write{{Stream: "order-42", Records: [][]byte{someDraft()}}}}},
		{"appended", 8, &wire.Appended{
			Writes:   []wire.WrittenAt{{FirstRevision: 8, LastRevision: 8, FirstPosition: 70000, LastPosition: 70000}, {FirstRevision: 301, LastRevision: 302, FirstPosition: 70001, LastPosition: 70002}},
			Position: 70002, Time: someTime, Repeated: true,
		}},
		{"appended-condition", 8, &wire.Appended{Position: 5}},
		{"read-stream", 10, &wire.Read{Credit: 2 << 20, Query: firn.Query{
			Stream: "order-42", Types: []string{"OrderPlaced", "OrderPaid"}, From: firn.RevisionPoint(3), Bound: firn.MomentPoint(someTime),
			Backwards: true, Limit: 100, Raw: true,
		}}},
		{"read-all", 11, &wire.Read{Credit: 1, Query: firn.Query{All: true, System: true, From: firn.PositionPoint(1 << 33), Bound: firn.EndPoint(), Consistency: firn.Consistency{Local: true, AtLeast: 99}}}},
		{"read-category", 12, &wire.Read{Query: firn.Query{Category: "order", From: firn.StartPoint(), Bound: firn.MomentPoint(earlyTime)}}},
		{"read-prefixes", 12, &wire.Read{Query: firn.Query{All: true, TypePrefixes: []string{"Order"}, StreamPrefixes: []string{"order-4", "cart"}, History: otherID}}},
		{"read-correlation", 13, &wire.Read{Query: firn.Query{Correlation: "order 42"}}},
		{"read-causation", 13, &wire.Read{Query: firn.Query{Causation: "command 17"}}},
		{"read-id", 13, &wire.Read{Query: firn.Query{ID: someID}}},
		{"events", 10, &wire.Events{Records: []wire.Record{
			{Stream: "order-42", Bytes: someRecord("order-42", 17, 3)},
			{Stream: "order-42", Bytes: someRecord("order-42", 18, 4)},
			{Stream: "order-7", Bytes: someRecord("order-7", 19, 0)},
		}}},
		{"events-none", 10, &wire.Events{}},
		{"stream", 14, &wire.Stream{Name: "order-42", At: firn.PositionPoint(17)}},
		{"stream-info", 14, &wire.StreamInfo{Info: info}},
		{"stream-info-expires", 14, &wire.StreamInfo{Info: firn.StreamInfo{Name: "order-42", State: firn.Live, Position: 3, Revision: 1, Expires: true}}},
		{"stream-info-tombstoned", 14, &wire.StreamInfo{Info: firn.StreamInfo{Name: "order-42", State: firn.Tombstoned, Position: 3, Revision: 1}}},
		{"streams-bytes", 15, &wire.Streams{Credit: 4096, Query: firn.StreamQuery{Bytes: true}}},
		{"streams", 15, &wire.Streams{Credit: 4096, Query: firn.StreamQuery{Prefix: "order-", Category: "order", After: "order-41", Limit: 10, Bound: firn.PositionPoint(17), System: true, Consistency: firn.Consistency{Local: true}}}},
		{"stream-list", 15, &wire.StreamList{Infos: []firn.StreamInfo{info, {Name: "order-43", State: firn.Deleted, Position: 1200}}}},
		{"change-delete", 16, &wire.Change{Stream: "order-42", ID: someID, Expect: firn.Exists, Life: firn.Delete{}}},
		{"change-tombstone", 16, &wire.Change{Stream: "order-42", ID: someID, Life: firn.Tombstone{}}},
		{"change-truncate", 16, &wire.Change{Stream: "order-42", ID: someID, Expect: firn.At(9), Life: firn.Truncate{Before: 5}}},
		{"change-limits", 16, &wire.Change{Stream: firn.CategoriesStream, ID: someID, Life: firn.Limits{Category: "order", MaxAge: 36 * time.Hour, MaxCount: 1000}}},
		{"change-metadata", 16, &wire.Change{Stream: "order-42", ID: someID, Life: firn.Metadata{Data: []byte(`{"owner":"shop"}`)}}},
		{"changed", 16, &wire.Changed{Position: 70003}},
		{"head", 17, &wire.Head{}},
		{"head-at", 17, &wire.HeadAt{Position: 70003, Time: someTime}},
		{"head-at-empty", 17, &wire.HeadAt{}},
		{"resolve", 18, &wire.Resolve{Point: firn.MomentPoint(someTime), Consistency: firn.Consistency{AtLeast: 5}}},
		{"resolved", 18, &wire.Resolved{Position: 70003, Open: true}},
		{"stats", 19, &wire.Plain{Is: wire.KindStats}},
		{"stats-are", 19, &wire.Stats{Events: 8577, Streams: 1434, Bytes: 3 << 20, Layers: 2, DiskBytes: 5 << 20, Head: 8577, HeadTime: someTime, Figures: []wire.Figure{{Name: "block_cache_hits", Value: 12}}}},
		{"status", 20, &wire.Plain{Is: wire.KindStatus}},
		{"status-is", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Cluster: someID, History: otherID, Version: 1, Nodes: []wire.NodeStatus{
			{ID: "n1", Role: "voter", Up: true, Address: "10.0.0.1:7400", Peer: "10.0.0.1:7410", HTTP: "10.0.0.1:7420", Applied: 1000, Version: "1.0.0", DiskFree: 1 << 35},
			{ID: "n2", Role: "learner", Lag: 12},
		}, Access: "users"}},
		{"status-is-damaged", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Nodes: []wire.NodeStatus{
			{ID: "n2", Role: "voter", Up: true, Applied: 1000, Damage: "layer 7 is damaged"}, {ID: "n3", Role: "voter"},
		}}},
		{"status-is-tasks", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Access: "open", Tasks: []wire.TaskStatus{
			{Node: "n1", Name: "schedules", Scope: "term"},
			{Node: "n2", Name: "scrub", Scope: "node", Failures: 3, LastError: "the disk is full", FailedAt: time.UnixMicro(1790000000000000).UTC()},
		}}},
		{"status-is-warned", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Access: "open", Warnings: []string{"the store's time is ahead", "the disk is full"}}},
		{"status-is-backed-up", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, LastBackup: someTime}},
		{"status-is-bucket", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Bucket: &wire.BucketStatus{
			URL: "s3://firn/shop", Endpoint: "https://s3.example.com", Keep: time.Hour, Lag: time.Second, Upload: someTime, Base: earlyTime,
			Spans: []wire.BucketSpan{{From: 3, To: 70003, FromTime: earlyTime, ToTime: someTime}}, Stranded: true, Trouble: "no answer", Advice: "a rule expires objects",
		}}},
		{"status-is-checked", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Bucket: &wire.BucketStatus{
			URL: "s3://firn/shop", Checked: someTime, Unopened: 3, Loss: "an object is missing", LossFound: earlyTime, Claim: firn.ID{7},
		}}},
		{"status-is-copying", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Nodes: []wire.NodeStatus{
			{ID: "n2", Role: "learner", Up: true, Copied: 700, CopyBytes: 1000}, {ID: "n3", Role: "learner", CopyBytes: 1000, CopyGivenUp: "the disk of n1 is full"},
		}}},
		{"status-is-scrubbed", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Nodes: []wire.NodeStatus{{ID: "n1", Role: "voter", LastScrub: someTime}}}},
		{"status-is-copied", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Version: 7, CopiedAt: time.UnixMicro(1772375527000000).UTC()}},
		{"status-is-held", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Version: 7, Nodes: []wire.NodeStatus{{ID: "n1", Role: "voter", HoldVersion: 7}}}},
		{"status-is-moved", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Nodes: []wire.NodeStatus{{ID: "n3", Role: "voter", Peer: "10.0.0.9:7410", MovedFrom: "10.0.0.3:7410"}}}},
		{"dismiss", 23, &wire.Dismiss{Node: "n3"}},
		{"dismiss-recovery", 23, &wire.Dismiss{Recovery: true}},
		{"add-node", 21, &wire.AddNode{Node: "n4", Peer: "10.0.0.4:7410"}},
		{"remove-node", 22, &wire.Named{Is: wire.KindRemoveNode, Node: "n4"}},
		{"remove-node-forced", 22, &wire.Named{Is: wire.KindRemoveNode, Node: "n4", Force: true}},
		{"promote-node", 23, &wire.Named{Is: wire.KindPromoteNode, Node: "n4"}},
		{"promote-node-forced", 23, &wire.Named{Is: wire.KindPromoteNode, Node: "n4", Force: true}},
		{"transfer", 24, &wire.Transfer{}},
		{"done", 24, &wire.Plain{Is: wire.KindDone}},
		{"status-is-archive", 20, &wire.ClusterStatus{Leader: "n1", Term: 7, Bucket: &wire.BucketStatus{URL: "s3://firn/shop", Archive: &wire.ArchiveStatus{
			State: wire.ArchiveOn, Layers: 90, Through: 11796480, Bytes: 3 << 30, LocalLayers: 33, LocalBytes: 1 << 30,
			CachedBytes: 5 << 20, CacheBytesMax: 1 << 30, Retired: 2, Trouble: "no answer", Holds: []firn.ID{otherID}, Copying: 4,
		}}}},
		{"claim-bucket", 25, &wire.BucketDecision{Is: wire.KindClaimBucket, DryRun: true}},
		{"confirm-bucket", 25, &wire.BucketDecision{Is: wire.KindConfirmBucket}},
		{"bucket-effects", 25, &wire.BucketEffects{Effects: []string{"new backups are not encrypted"}}},
		{"verify-archive", 25, &wire.Plain{Is: wire.KindVerifyArchive}},
		{"verify", 25, &wire.Plain{Is: wire.KindVerify}},
		{"progress", 25, &wire.Progress{Done: 100, Total: 8577}},
		{"bisected-skipped", 25, &wire.Bisected{Bisected: firn.Bisected{State: firn.StreamState{Stream: "order-42", Fold: "order", State: []byte{}}, Skipped: 11}, Loads: 1}},
		{"verified-needed", 25, &wire.Report{Events: 1, NeededSnapshots: 2}},
		{"verified", 25, &wire.Report{Events: 8577, Streams: 1434, Layers: 2, ChainIndex: 900, ChainHash: 1 << 63, Faults: []wire.Fault{{Invariant: 3, Key: []byte("e\x00"), Stream: "order-42", Position: 17, Text: "revision 3 stands twice"}}}},
		{"scavenge", 25, &wire.Scavenge{ID: someID}},
		{"scavenge-dry", 25, &wire.Scavenge{Dry: true}},
		{"scavenged", 25, &wire.Scavenged{Position: 70003, Time: someTime, Layers: 3, Events: 1200, Bytes: 400_000}},
		{"who-am-i", 26, &wire.Plain{Is: wire.KindWhoAmI}},
		{"caller-is", 26, &wire.CallerIs{Caller: firn.Caller{
			Name: "ann", Proof: "token", Roles: []string{"analyst"}, Rights: firn.RightRead, Until: someTime,
			Rules: firn.Rules{Allow: []firn.Rule{{Rights: firn.RightRead}}, Deny: []firn.Rule{{Rights: firn.StreamRights, Prefix: "payroll-"}}},
		}}},
		{"connections", 27, &wire.Connections{Credit: 1 << 20}},
		{"connection-list", 27, &wire.ConnectionList{Connections: []wire.Connection{{Door: "client", Remote: "10.0.0.7:50312", Since: someTime, User: "ann", Proof: "certificate", Serial: "4f1c"}}}},
		{"snapshots", 28, &wire.Snapshots{Stream: "order-42", Credit: 1 << 20}},
		{"snapshot-list-partial", 28, &wire.SnapshotList{Snapshots: []wire.SnapshotInfo{{Stream: "a-1", Fold: "sum", Revision: 99, Whole: true}, {Stream: "a-1", Fold: "sum", Revision: 199, Partial: true}}}},
		{"snapshot-list", 28, &wire.SnapshotList{Snapshots: []wire.SnapshotInfo{{Stream: "order-42", Fold: "cart", Version: firn.FoldVersion{1}, Revision: 99, Bytes: 300, Needed: true}}}},
		{"copy", 9, &wire.Copy{Parts: []wire.CopyPart{
			{Stream: "order-41", Record: []byte{}, Steps: []wire.CopyStep{{ID: firn.ID{1}, Life: firn.Truncate{Before: 7}, Metadata: []byte("{}")}}},
			{Stream: "order-42", Time: earlyTime, Revision: 300, Record: someDraft()},
		}}},
		{"remove-snapshots", 29, &wire.RemoveSnapshots{Stream: "order-42", Fold: "cart", Force: true}},
		{"bisected-warnings", 25, &wire.Bisected{Bisected: firn.Bisected{State: firn.StreamState{Stream: "order-42", Fold: "order", State: []byte{}, Warnings: []string{"the condition reads .totl"}}}, Loads: 1}},
		{"bisected-claimed", 30, &wire.Bisected{Bisected: firn.Bisected{State: someState, Found: true, Event: &firn.EventInfo{ID: someID, Type: "Refunded", Actor: "shop", ClaimedActor: "boss"}}}},
		{"purge", 25, &wire.Purge{ID: someID}},
		{"purge-dropping", 25, &wire.Purge{ID: someID, DropBackups: true}},
		{"purged-bucket", 25, &wire.Purged{
			Scavenged: wire.Scavenged{Position: 70003, Time: someTime},
			Bucket:    &wire.PurgedBucket{Until: someTime, Others: []firn.ID{otherID}, NotDropped: "the bucket does not answer"},
		}},
		{"purged", 25, &wire.Purged{
			Scavenged: wire.Scavenged{Position: 70003, Time: someTime, Layers: 3, Events: 1200, Bytes: 400_000},
			Members:   []wire.PurgedMember{{ID: "n1"}, {ID: "n2", Left: "it does not answer"}},
		}},
		{"subscribe", 26, &wire.Subscribe{Credit: 2 << 20, Query: firn.Query{Category: "order", From: firn.PositionPoint(70003), TypePrefixes: []string{"Order"}, History: otherID}}},
		{"subscribe-began", 26, &wire.Subscribe{Credit: 1, Query: firn.Query{All: true, From: firn.PositionPoint(18)}, Began: firn.Beginning{Position: 8577, Time: someTime}, AcceptMissed: true}},
		{"marks-began", 26, &wire.Marks{Marks: []firn.Mark{{Kind: firn.Checkpoint, At: 17, History: otherID, Time: earlyTime, Began: firn.Beginning{Position: 8577, Time: someTime}}}}},
		{"scavenged-held", 25, &wire.Scavenged{Position: 70003, Time: someTime, Holds: []firn.Hold{{Kind: "group", Name: "billing", Events: 2, Bytes: 300, Since: earlyTime, Until: someTime}}, Lost: []string{"group mail: 1 event"}}},
		{"group-info-paced", 34, &wire.GroupInfo{Info: firn.GroupInfo{
			Group: firn.Group{Name: "billing", All: true, Rate: firn.Rate{Events: 5, Per: time.Second}, Concurrency: 2, Hold: time.Hour, Lost: "1 event"},
			Held:  &firn.Hold{Kind: "group", Name: "billing", Events: 2, Bytes: 300, Since: earlyTime, Until: someTime},
		}}},
		{"subscribe-stream", 27, &wire.Subscribe{Credit: 1, Query: firn.Query{Stream: "order-42", From: firn.RevisionPoint(3), Types: []string{"OrderPaid"}}}},
		{"marks", 26, &wire.Marks{Marks: []firn.Mark{
			{Kind: firn.Checkpoint, At: 70100, History: otherID},
			{Kind: firn.LifeMark, At: 70101, History: otherID, Stream: "order-42", Life: firn.Truncate{Before: 5}, Time: someTime, Actor: "ann"},
			{Kind: firn.CaughtUp, At: 70101, History: otherID},
		}}},
		{"load", 96, &wire.Load{Credit: 2 << 20, Query: firn.LoadQuery{Stream: "cart-7", Fold: "cart", Version: someFold, Bound: firn.MomentPoint(someTime), Raw: true, Consistency: firn.Consistency{Local: true}}}},
		{"loaded", 96, &wire.Loaded{Version: someFold, Revision: 120, Position: 70003, Open: true, Snapshot: &firn.Snapshot{Fold: "cart", Revision: 99, Partial: true, State: []byte(`{"items":[]}`)}}},
		{"loaded-nothing", 96, &wire.Loaded{Position: 70003, Partial: true}},
		{"define", 98, &wire.Define{Class: firn.FoldDefinition, Name: "cart", ID: someID, Expect: firn.At(2), Source: []byte("fold: cart\n")}},
		{"define-numbers", 98, &wire.Define{Class: firn.FoldDefinition, Name: "cart", ID: someID, Source: []byte("fold: cart\n"), Options: firn.DefineOptions{Numbers: firn.DecimalNumbers, Force: true}}},
		{"define-weaken", 98, &wire.Define{Class: firn.FoldDefinition, Name: "cart", ID: someID, Source: []byte("fold: cart\n"), Options: firn.DefineOptions{Weaken: true}}},
		{"defined-numbers", 98, &wire.Defined{Definition: firn.Definition{Class: firn.FoldDefinition, Name: "cart", Version: 1, Time: someDefinition.Time, Source: []byte("fold: cart\n"), Numbers: firn.DecimalNumbers}}},
		{"defined-applied", 98, &wire.Defined{Definition: firn.Definition{Class: firn.SchemaDefinition, Name: "Paid.1", Version: 2, Time: someDefinition.Time, Source: []byte("{}"), Applied: true}}},
		{"deploy-weaken", 98, &wire.Deploy{ID: someID, Deployment: firn.Deployment{
			Planned: 70003, Definitions: []firn.Definition{{Class: firn.FoldDefinition, Name: "cart", Source: []byte("fold: cart\n")}}, Weaken: true,
		}}},
		{"deploy", 98, &wire.Deploy{ID: someID, Deployment: firn.Deployment{
			Planned: 70003, Groups: []firn.Group{{Name: "audit", All: true}}, DryRun: true,
			Definitions: []firn.Definition{{Class: firn.FoldDefinition, Name: "cart", Source: []byte("fold: cart\n")}, {Class: firn.GroupDefinition, Name: "mail", Source: []byte{}}},
		}}},
		{"defined", 98, &wire.Defined{Definition: someDefinition}},
		{"definitions", 99, &wire.Definitions{Class: firn.UpcasterDefinition, At: firn.PositionPoint(17), Consistency: firn.Consistency{Local: true}, Credit: 2 << 20}},
		{"definitions-of-one", 99, &wire.Definitions{Class: firn.FoldDefinition, VersionsOf: "cart"}},
		{"definition-list", 99, &wire.DefinitionList{Definitions: []firn.Definition{someDefinition, {Class: firn.FoldDefinition, Name: "cart", Version: 4, Position: 80000, Time: someTime, Source: []byte{}}}}},
		{"faults-renamed", 10, &wire.Faults{Renamed: []wire.Renamed{{Position: 17, StoredType: "OrderPaied"}}}},
		{"faults-renamed-twice", 10, &wire.Faults{Renamed: []wire.Renamed{{Position: 17, StoredType: "OrderPaied", TypesBetween: []string{"OrderPayed"}}}}},
		{"faults", 10, &wire.Faults{Faults: []wire.ShownFault{{Position: 17, Kind: firn.ErrProgram, Message: "an event of type \"OrderPlaced\" could not be upcast"}}}},
		{"state", 104, &wire.State{Query: someAsked}},
		{"state-is", 104, &wire.StateIs{State: withState(someState, `{"items":[]}`)}},
		{"state-is-empty", 104, &wire.StateIs{State: firn.StreamState{Stream: "cart-7", Fold: "merge", State: []byte("{}"), Empty: true}}},
		{"diff", 105, &wire.Diff{Query: firn.DiffQuery{Stream: "cart-7", Fold: "cart", From: firn.StartPoint(), To: firn.RevisionPoint(120), Consistency: firn.Consistency{AtLeast: 17}}}},
		{"diff-is", 105, &wire.DiffIs{Diff: firn.StateDiff{
			From: someState, To: someState,
			Patch: []firn.PatchOperation{
				{Op: "add", Path: "/items/0", Is: []byte(`{"sku":"a"}`)}, {Op: "remove", Path: "/note", Was: []byte(`null`)},
				{Op: "replace", Path: "/total", Was: []byte("0"), Is: []byte("100.10")},
			},
		}}},
		{"blame", 106, &wire.Blame{Query: firn.BlameQuery{StateQuery: someAsked, Path: "/items"}}},
		{"blame-is", 106, &wire.BlameIs{Blame: firn.Blame{State: someState, Fields: []firn.BlamedField{
			{Path: "/items/0/sku", Value: []byte(`"a"`), Event: someEvent}, {Path: "/total", Value: []byte("0")},
		}}}},
		{"bisect", 107, &wire.Bisect{Query: firn.BisectQuery{StateQuery: someAsked, Where: ".total > 100"}, Scan: true}},
		{"bisected", 107, &wire.Bisected{Bisected: firn.Bisected{
			State: someState, Found: true, Event: someEvent, HasState: []byte(`{"total":120}`), Had: []byte(`{"total":90}`), AtEnd: true, Changes: 1,
		}, Loads: 21}},
		{"backup", 108, &wire.Backup{Held: []wire.HeldFile{{Bytes: 1 << 24, Sum: [32]byte{0xab, 31: 0xcd}}, {}}, Rate: 64 << 20, Credit: 1 << 20}},
		{"backup-first", 109, &wire.Backup{Local: true, Credit: 1}},
		{"backup-object", 110, &wire.Backup{Credit: 1, Object: new("h/layers/1")}},
		{"backup-begins", 108, &wire.BackupBegins{Bytes: 1 << 32}},
		{"backup-part", 108, &wire.BackupPart{Part: []byte("FIRNIMG\x01")}},
		{"bisected-nothing", 107, &wire.Bisected{Bisected: firn.Bisected{State: someState, Exact: true}, Loads: 1}},
		{"save-snapshot", 97, &wire.SaveSnapshot{Snapshot: firn.Snapshot{Stream: "cart-7", Fold: "cart", Version: someFold, Revision: 99, Partial: true, State: []byte(`{"items":[]}`)}}},
		{"create-group", 30, &wire.DefineGroup{Is: wire.KindCreateGroup, ID: someID, Group: group}},
		{"create-group-bare", 30, &wire.DefineGroup{Is: wire.KindCreateGroup, ID: someID, Group: firn.Group{Name: "audit", All: true}}},
		{"update-group-filter", 31, &wire.DefineGroup{Is: wire.KindUpdateGroupFilter, ID: someID, Group: firn.Group{Name: "one", Category: "order", Types: []string{"Paid"}}}},
		{"update-group", 31, &wire.DefineGroup{Is: wire.KindUpdateGroup, ID: someID, Group: firn.Group{Name: "one", Stream: "order-42", Unordered: true, From: firn.EndPoint()}}},
		{"delete-group", 32, &wire.DeleteGroup{ID: someID, Name: "billing"}},
		{"pause-group", 32, &wire.PauseGroup{Name: "billing", Paused: true}},
		{"group-list-paused", 33, &wire.GroupList{Groups: []firn.Group{{Name: "audit", All: true, Paused: true}}}},
		{"groups", 33, &wire.Groups{Credit: 4096}},
		{"group-list", 33, &wire.GroupList{Groups: []firn.Group{{Name: "audit", All: true}, group}}},
		{"group", 34, &wire.Group{Name: "billing"}},
		{"group-info-hidden", 34, &wire.GroupInfo{Info: firn.GroupInfo{Group: group, Passed: 5, Head: 5, LagExact: true, Hidden: 3}}},
		{"group-info-checkpoint", 34, &wire.GroupInfo{Info: firn.GroupInfo{Group: group, Passed: 5, Head: 9, Lag: 1, Checkpoint: 8}}},
		{"settle-extend", 36, &wire.Settle{Consume: 35, Extend: []firn.Token{{Epoch: 7, Number: 1}}}},
		{"state-occurred", 37, &wire.State{Query: firn.StateQuery{Stream: "order-42", At: firn.MomentPoint(someTime), Occurred: true}}},
		{"state-is-warnings", 37, &wire.StateIs{State: firn.StreamState{Stream: "order-42", Fold: "merge", State: []byte("{}"), Time: someTime, Warnings: []string{"the state differs"}}}},
		{"group-info", 34, &wire.GroupInfo{Info: firn.GroupInfo{
			Group: group, Passed: 100, Head: 8577, Lag: 70000, LagExact: true, LagTime: 90 * time.Second,
			InFlight: 12, Retrying: 3, Parked: 2, Waiting: 1, Consumers: 4, Delivered: 1234.5, Settled: 0.125,
		}}},
		{"consume", 35, &wire.Consume{Group: "billing", InFlight: 8, Credit: 2 << 20}},
		{"deliveries", 35, &wire.Deliveries{Items: []wire.Delivery{
			{Stream: "order-42", Token: firn.Token{Epoch: 7, Number: 1}, Attempt: 1, Record: someRecord("order-42", 17, 3)},
			{Stream: "order-7", Token: firn.Token{Epoch: 7, Number: 300}, Attempt: 2, Replay: true, Record: someRecord("order-7", 19, 0), Fault: &wire.DeliveryFault{Kind: firn.ErrInvalid, Message: "the upcaster order-shape failed"}},
		}}},
		{"deliveries-renamed", 35, &wire.Deliveries{Items: []wire.Delivery{
			{Stream: "order-42", Token: firn.Token{Epoch: 7, Number: 1}, Attempt: 1, Record: someRecord("order-42", 17, 3), StoredType: "OrderPaied"},
		}}},
		{"deliveries-renamed-twice", 35, &wire.Deliveries{Items: []wire.Delivery{
			{Stream: "order-42", Token: firn.Token{Epoch: 7, Number: 1}, Attempt: 1, Record: someRecord("order-42", 17, 3), TypesBetween: []string{"OrderPayed"}},
		}}},
		{"appended-hidden", 35, &wire.Appended{Writes: []wire.WrittenAt{{0, 1, 17, 18}}, Position: 18, Time: someTime, Repeated: true, Hidden: true}},
		{"appended-last-unchecked", 35, &wire.Appended{Writes: []wire.WrittenAt{{0, 0, 18, 18}}, Position: 18, Time: someTime, LastUnchecked: "order-42"}},
		{"deliveries-none", 35, &wire.Deliveries{}},
		{"settle", 36, &wire.Settle{Consume: 35, Answers: []firn.Settlement{
			{Token: firn.Token{Epoch: 7, Number: 1}, Outcome: firn.Ack},
			{Token: firn.Token{Epoch: 7, Number: 300}, Outcome: firn.RetryLater, Delay: 1500 * time.Millisecond, Reason: "the mail server is down"},
			{Token: firn.Token{Epoch: 7, Number: 301}, Outcome: firn.Park, Reason: "no such customer"},
			{Token: firn.Token{Epoch: 6, Number: 9}, Outcome: firn.Skip},
			{Token: firn.Token{Epoch: 7, Number: 302}, Outcome: firn.GiveBack},
		}}},
		{"settle-prefetch", 36, &wire.Settle{Consume: 35, Prefetch: &wire.Prefetch{Count: 255, Release: []firn.Token{{Epoch: 7, Number: 300}}}}},
		{"settle-asks-due", 36, &wire.Settle{Consume: 35, AsksDue: true}},
		{"still-due", 36, &wire.StillDue{Tokens: []firn.Token{{Epoch: 7, Number: 300}}}},
		{"counted", 36, &wire.Counted{Count: 1}},
		{"clock", 38, &wire.Plain{Is: wire.KindClock}},
		{"advance-clock", 38, &wire.AdvanceClock{Advance: firn.Advance{ID: firn.ID{15: 1}, By: time.Hour, Jump: true, Groups: []string{"billing"}}}},
		{"clock-is", 38, &wire.ClockIs{Status: firn.ClockStatus{Now: time.Unix(1_772_000_000, 0).UTC(), Ahead: time.Hour, SchedulesPaused: true}}},
		{"wait-idle", 39, &wire.WaitIdle{Groups: []string{"billing", "mail"}, Wait: time.Second}},
		{"idle-is", 39, &wire.IdleIs{Idle: firn.Idle{Parked: 1, Retrying: 2, NextRetry: time.Unix(1_772_000_000, 0).UTC()}}},
		{"check-types", 40, &wire.CheckTypes{Category: "order", Types: []string{"OrderPayed"}, Written: []string{"OrderCancelled"}}},
		{"types-checked", 40, &wire.TypesChecked{Notes: []string{`no event has the type "OrderPayed"; did you mean "OrderPaid"?`}}},
		{"settle-not-now", 40, &wire.Settle{Consume: 3, Answers: []firn.Settlement{{Token: firn.Token{Epoch: 2, Number: 7}, Outcome: firn.NotNow, Delay: time.Second, Reason: "busy"}}}},
		{"unsettled", 37, &wire.Unsettled{Group: "billing"}},
		{"unsettled-are", 37, &wire.UnsettledAre{Unsettled: firn.Unsettled{More: true, Events: []firn.UnsettledEvent{{
			Stream: "order-7", Revision: 1, Position: 19, ID: someID, Type: "OrderPaid", Age: time.Minute,
			InFlight: true, Held: time.Second, Due: someTime, Failures: 4, LastError: "the mail server is down",
		}}}}},
		{"parked", 37, &wire.Parked{Group: "billing", Credit: 4096}},
		{"parked-list", 37, &wire.ParkedList{Events: []firn.ParkedEvent{
			{Stream: "order-42", Revision: 3, Position: 17, ID: someID, Type: "OrderPlaced", Attempts: 10, Reason: "no such customer", Time: someTime, Behind: 4},
		}}},
		{"unpark-replay", 38, &wire.Unpark{Group: "billing", What: wire.UnparkReplay, Which: firn.ParkedSelection{Stream: "order-42"}}},
		{"unpark-drop", 38, &wire.Unpark{Group: "billing", What: wire.UnparkDrop, Which: firn.ParkedSelection{ID: someID}}},
		{"unpark-position", 38, &wire.Unpark{Group: "billing", What: wire.UnparkReplay, Which: firn.ParkedSelection{Position: 17}}},
		{"unpark-all", 38, &wire.Unpark{Group: "billing", What: wire.UnparkDrop, Which: firn.ParkedSelection{All: true}}},
		{"group-info-waiting", 37, &wire.GroupInfo{Info: firn.GroupInfo{
			Group: firn.Group{Name: "billing", All: true, BypassTypes: []string{"PaymentOverdue"}}, Parked: 1, Waiting: 1, WaitingEvents: 3, WaitingEstimated: true,
		}}},
		{"deliveries-last-attempt", 37, &wire.Deliveries{Items: []wire.Delivery{{Stream: "order-42", Token: firn.Token{Epoch: 2, Number: 7}, Attempt: 10, Record: []byte{1}, LastAttempt: true}}}},
		{"outstanding", 37, &wire.Outstanding{Query: firn.OutstandingQuery{Stream: "order-42", From: 3, Count: 50}}},
		{"outstanding-is", 37, &wire.OutstandingIs{Outstanding: firn.Outstanding{
			Restricted: true,
			Schedules: []firn.StreamSchedule{{
				ScheduleInfo: firn.ScheduleInfo{Key: "order-42/payment", ID: firn.ID{1}, State: firn.SchedulePending, Due: someTime, Position: 16, Streams: []string{"order-42"}, Events: 1},
				Types:        []string{"PaymentOverdue"}, CorrelationID: "order 42",
			}},
			Groups: []firn.StreamGroup{{Group: "billing", Consumers: 2, MayConsume: true, Events: []firn.EventStatus{
				{Revision: 3, Position: 17, ID: firn.ID{2}, Type: "OrderPaid", State: firn.DeliveryParked, Failures: 10, LastError: "no such address", Time: someTime},
				{Revision: 4, Position: 19, ID: firn.ID{3}, Type: "OrderSent", State: firn.DeliveryWaiting, WaitsFor: 3},
			}}},
		}}},
		{"redeliver", 39, &wire.Redeliver{Group: "billing", Which: firn.Redelivery{
			IDs: []firn.ID{{2}}, Streams: []string{"order-42"}, Types: []string{"OrderPaid"}, From: firn.MomentPoint(someTime), To: firn.PositionPoint(90),
			Where: ".total > 100", Through: 8577, DryRun: true,
		}}},
		{"redelivered", 39, &wire.Redelivered{Redelivered: firn.Redelivered{Handled: 5, Parked: 4, Retrying: 3, Waiting: 2, Pending: 1, Through: 8577, Estimated: true}}},
		{"rewind", 39, &wire.Rewind{Group: "billing", To: firn.MomentPoint(someTime), DryRun: true}},
		{"rewound", 39, &wire.Rewound{Rewound: firn.Rewound{From: 8577, To: 16, Redelivered: 1434}}},
		{"wait-group", 40, &wire.WaitGroup{Group: "billing", Position: 8577}},
		{"sql-arguments", 41, &wire.SQL{Query: firn.SQLQuery{
			SQL: "SELECT ?, ?, ?", Args: []any{int64(-5), "open", 0.1}, At: firn.MomentPoint(someTime), Consistency: firn.Consistency{AtLeast: 8577},
		}}},
		{"watch-sql", 41, &wire.WatchSQL{Query: firn.SQLQuery{SQL: "SELECT :a, :b", Named: map[string]any{"b": nil, "a": []byte{0, 255}}}, Credit: 4096}},
		{"sql-rows", 41, &wire.SQLRows{Rows: [][]any{
			{nil, true, int64(math.MinInt64), int64(math.MaxInt64), "", []byte{}},
			{2.0, -math.MaxFloat64, math.Inf(1), earlyTime, json.Number("100.10"), json.RawMessage(`{"a":1.0}`)},
		}}},
		{"sql-answer", 41, &wire.SQLAnswer{Result: firn.SQLResult{
			Columns: someColumns, Rows: [][]any{{someTime, int64(65)}}, Position: 8577, Views: []firn.ViewUsed{{Name: "permits", Version: 2, Failed: 1}},
		}}},
		{"sql-long-incomplete", 41, &wire.SQL{Query: firn.SQLQuery{SQL: "SELECT 1", AllowIncomplete: true, Timeout: time.Minute}}},
		{"sql-fail-on-warning", 41, &wire.SQL{Query: firn.SQLQuery{SQL: "SELECT ?", Args: []any{json.Number("1.10")}, FailOnWarning: true}}},
		{"sql-answer-elapsed", 41, &wire.SQLAnswer{Result: firn.SQLResult{Position: 7, Elapsed: 1500 * time.Microsecond}}},
		{"slow-queries", 41, &wire.Plain{Is: wire.KindSlowQueries}},
		{"slow-queries-are", 41, &wire.SlowQueriesAre{Queries: firn.SlowQueries{Node: "n1", Threshold: time.Second, Total: 300, Latest: []firn.SlowQuery{{
			Time: someTime, Elapsed: 2 * time.Second, Statement: "SELECT ?", Result: "ok", Rows: 1, User: "shop", Client: "10.0.0.7:51544", Watch: true,
		}}}}},
		{"sql-answer-warnings", 41, &wire.SQLAnswer{Result: firn.SQLResult{
			Columns: []firn.Column{{Name: "total", StaticType: firn.DecimalColumn, Scale: firn.ShortScale}}, Position: 8577,
			Views:    []firn.ViewUsed{{Name: "permits", Version: 2, Partial: 3, Keyless: 4}},
			Warnings: []firn.SQLWarning{{Kind: firn.WarnPartialRows, Message: "the view permits has 3 partial rows"}},
		}}},
		{"view-list-gaps", 42, &wire.ViewList{Views: []firn.View{{Name: "permits", Partial: 3, Keyless: 4, FirstKeyless: "permit-7/3 @17 Sent"}}}},
		{"view-checked-gaps", 45, &wire.ViewChecked{Check: firn.ViewCheck{Name: "permits", Partial: 3}}},
		{"view-list-bytes", 42, &wire.ViewList{Views: []firn.View{{Name: "permits", Bytes: 1 << 20}}}},
		{"view-list-retention", 42, &wire.ViewList{Views: []firn.View{{Name: "permits", History: true, Retention: time.Hour}}}},
		{"view-checked-bytes", 45, &wire.ViewChecked{Check: firn.ViewCheck{Name: "permits", EstimatedBytes: 1 << 20}}},
		{"view-checked-notes", 45, &wire.ViewChecked{Check: firn.ViewCheck{Name: "permits", Notes: []string{"keep the rows small"}}}},
		{"feed-page-gaps", 47, &wire.FeedPage{Checkpoint: "abc", Outdated: true, Keyless: 4, FirstKeyless: "permit-7/3 @17 Sent"}},
		{"view-list-truncated", 42, &wire.ViewList{Views: []firn.View{{Name: "permits", FirstTruncated: "permit-7"}}}},
		{"view-list-refolding", 42, &wire.ViewList{Views: []firn.View{{Name: "permits", Refolding: true}}}},
		{"feed-page-truncated", 47, &wire.FeedPage{Checkpoint: "abc", FirstTruncated: "permit-7"}},
		{"views", 42, &wire.Views{Consistency: firn.Consistency{Local: true}, Credit: 4096}},
		{"view-list", 42, &wire.ViewList{Views: []firn.View{
			{Name: "permits", Follows: []string{"permit-"}, Columns: someColumns, History: true, Version: 2, Position: 8570, Lag: 7, Rows: 1434, Failed: 1},
			{Name: "workload", Building: &firn.ViewBuild{Version: 1, Position: 400, Head: 8577}, Trouble: "the disk is full"},
		}}},
		{"view-failures", 43, &wire.ViewFailures{Query: firn.ViewFailureQuery{View: "permits", After: 16, Limit: 100}, Credit: 4096}},
		{"failure-list", 43, &wire.FailureList{Failures: someFailures}},
		{"rebuild-view", 44, &wire.RebuildView{ID: someID, View: "permits"}},
		{"check-view", 45, &wire.CheckView{Source: []byte("view: permits\n")}},
		{"view-checked", 45, &wire.ViewChecked{Check: firn.ViewCheck{
			Name: "permits", Events: 8577, Complete: true, Rows: 1433, Failed: 1, Failures: someFailures,
			LargestKey: "permit-9", LargestBytes: 120, EventsPerSecond: 25000, Warnings: []string{"the column sent is always null"},
		}}},
		{"view-feed-erasures", 47, &wire.ViewFeed{View: "permits", Checkpoint: "abc", OnlyErasures: true}},
		{"view-feed", 47, &wire.ViewFeed{View: "permits", Checkpoint: "abc", Limit: 100, Wait: 2 * time.Second, Consistency: firn.Consistency{AtLeast: 8577}}},
		{"feed-page", 47, &wire.FeedPage{
			Start: wire.FeedExpired, Columns: someColumns, Rows: [][]any{{someTime, int64(65)}}, Removed: []string{"permit-9"},
			Checkpoint: "abd", CaughtUp: true, Pending: 3, Position: 8577, Version: 2, Total: 1433, Failed: 1,
		}},
		{"suggest-view", 46, &wire.SuggestView{Category: "permit"}},
		{"view-suggested", 46, &wire.ViewSuggested{Source: []byte("view: permit\n")}},
		{"erase", 47, &wire.Erase{Request: firn.EraseRequest{ID: someID, Subject: "customer:78", Purge: true, Force: true}}},
		{"erase-dry", 47, &wire.Erase{Request: firn.EraseRequest{Stream: "person-78", DryRun: true}}},
		{"erased", 47, &wire.Erased{Erasure: firn.Erasure{
			ID: someID, Subject: "customer:78", Rules: []byte("[]"), Actor: "ann", Requested: earlyTime, Finished: someTime, Through: 8577, Events: 3, Schedules: 1,
			Types: []firn.ErasureType{{Type: "OrderPlaced", Events: 3, Fields: []string{"/name"}}}, Unruled: []firn.ErasureType{{Type: "OrderPaid", Events: 2}},
			NeedsForce: []string{"order-42"}, Repeated: true, Nodes: []firn.ErasureNode{{ID: "n1", Purged: someTime}, {ID: "n2"}},
			BackupsUntil: someTime, OtherHistories: []firn.ID{otherID},
		}}},
		{"erased-unattributed", 47, &wire.Erased{Erasure: firn.Erasure{ID: someID, Subject: "customer:78", Unattributed: []string{"order-7"}}}},
		{"erase-streams", 47, &wire.EraseStreams{Request: firn.EraseRequest{ID: someID, StreamPrefixes: &[]string{"invoice-acme-", "order-acme-"}, Purge: true}}},
		{"erased-scope", 47, &wire.Erased{Erasure: firn.Erasure{
			StreamPrefixes: []string{"order-acme-"}, Matches: []firn.ErasureMatch{{Prefix: "order-acme-", Streams: 2}}, NearMisses: []firn.ErasureMatch{{Prefix: "order-acme2-", Streams: 1}},
			GroupsChecked: true, Unhandled: []firn.ErasureGroup{{Group: "mail", Events: 3, Parked: 1}},
		}}},
		{"erase-within", 47, &wire.EraseWithin{Request: firn.EraseRequest{ID: someID, Subject: "customer:78", Prefix: "north-"}}},
		{"erased-details", 47, &wire.Erased{Erasure: firn.Erasure{
			Subject: "customer:78", Prefix: "north-", Checked: true, Streams: []string{"north-7"}, StreamCount: 1, SharedEvents: 2,
			Findings: []firn.ErasureFinding{
				{Kind: firn.FindingValueRemains, Type: "OrderPlaced", Path: "/note", Events: 2, Positions: []firn.Position{7, 8577}},
				{Kind: firn.FindingSimilarSubject, Type: "OrderPlaced", Detail: "customer:78.0", Events: 1},
			},
		}}},
		{"erasures", 48, &wire.Erasures{Consistency: firn.Consistency{Local: true}, Credit: 4096}},
		{"erasure-list", 48, &wire.ErasureList{Erasures: []firn.Erasure{{ID: someID, Stream: "person-78", Requested: someTime}}}},
		{"subscribe-erasures", 26, &wire.Subscribe{Credit: 4096, Query: firn.Query{Category: "order"}, Erasures: true}},
		{"subscribe-checkpoint", 26, &wire.Subscribe{Credit: 4096, Query: firn.Query{All: true, From: firn.PositionPoint(8579), History: otherID, CheckpointTime: someTime}}},
		{"marks-erasure", 26, &wire.Marks{Marks: []firn.Mark{{
			Kind: firn.ErasureMark, At: 8578, History: otherID, Stream: "order-42", Time: someTime, Actor: "ann",
			Erased: &firn.Erased{Erasure: someID, Subject: "customer:78", First: 1, Last: 3},
		}}}},
		{"save-snapshot-read-at", 97, &wire.SaveSnapshot{Snapshot: firn.Snapshot{Stream: "cart-7", Fold: "cart", Version: someFold, Revision: 99, State: []byte("{}"), ReadAt: 8577}}},
	}
}

var (
	someColumns  = []firn.Column{{Name: "opened", Type: firn.TimeColumn}, {Name: "steps", Type: firn.IntegerColumn}}
	someFailures = []firn.ViewFailure{{Key: "ann", Stream: "permit-7", Revision: 3, Position: 17, Type: "Sent", Reason: "steps is no integer"}}
)

// bad is what a reader must refuse.
type bad struct {
	name string
	kind firn.Kind // of the error
	why  string
	hex  string // of a whole frame
}

// bads are whole frames, most of them of kind Head (1a) on call 7.
func bads() []bad {
	return []bad{
		{"bad-frame-version", firn.ErrUnsupported, "the frame's version is 2", "0000000d 02 1a 0000000000000007 9192c2 00"},
		{"bad-frame-short", firn.ErrInvalid, "the length does not cover version, kind and call", "00000009 01 1a 0000000000000007"},
		{"bad-frame-huge", firn.ErrTooLarge, "a length of 4 GiB", "ffffffff 01 1a 0000000000000007"},
		{"bad-kind-unknown", firn.ErrUnsupported, "kind 200 is in no list", "0000000b 01 c8 0000000000000007 90"},
		{"bad-kind-zero", firn.ErrUnsupported, "kind 0 is no kind", "0000000b 01 00 0000000000000007 90"},
		{"bad-body-empty", firn.ErrInvalid, "a body is an array at least", "0000000a 01 1a 0000000000000007"},
		{"bad-body-trailing", firn.ErrInvalid, "a byte is left over behind the array", "0000000f 01 1a 0000000000000007 9192c200 c0"},
		{"bad-body-wrong-type", firn.ErrInvalid, "an integer where a boolean belongs", "0000000e 01 1a 0000000000000007 91920100"},
		{"bad-body-negative", firn.ErrInvalid, "a position of -1", "0000000e 01 1a 0000000000000007 9192c2ff"},
		{"bad-body-count", firn.ErrInvalid, "an array of 4 Gi fields in 5 bytes", "00000010 01 1a 0000000000000007 91ddffffffff"},
		{"bad-string-length", firn.ErrInvalid, "a string of 4 GiB in a Stream", "00000010 01 14 0000000000000007 92dbffffffff"},
		{"bad-bin-length", firn.ErrInvalid, "a record of 4 GiB in an Append", "00000017 01 10 0000000000000007 91 91 93 a161 9100 91c6ffffffff"},
		{"bad-nested-arrays", firn.ErrInvalid, "arrays inside arrays where a later release's field might be, cut short", "00000014 01 1a 0000000000000007 9292c200 919191919191"},
		{"bad-float", firn.ErrInvalid, "a sort of value that the protocol does not use, where a later release's field might be", "00000013 01 1a 0000000000000007 9292c200 ca00000000"},
		{"bad-expectation", firn.ErrInvalid, "an exact expectation without its revision", "00000012 01 10 0000000000000007 91 91 93 a161 9103 90"},
		{"bad-expectation-kind", firn.ErrInvalid, "an expectation of kind 9", "00000012 01 10 0000000000000007 91 91 93 a161 9109 90"},
		{"bad-point", firn.ErrInvalid, "a point of kind 6", "0000000f 01 14 0000000000000007 92 a161 9106"},
		{"bad-events-no-stream", firn.ErrInvalid, "a record before any stream's name", "0000000f 01 13 0000000000000007 91 91 c40100"},
		{"bad-change-no-id", firn.ErrInvalid, "a change without an id", "00000012 01 18 0000000000000007 94 a161 c0 9100 9101"},
		{"bad-change-life", firn.ErrInvalid, "a change of life of number 6", "00000023 01 18 0000000000000007 94 a161 c41001890a5dac96774bbcceb302099a8057 9100 9106"},
		{"bad-mark-life", firn.ErrInvalid, "a mark with a change of life of number 6", "00000015 01 41 0000000000000007 91 91 97 03 05 c0 a0 9106 c0 a0"},
		{"bad-group-no-id", firn.ErrInvalid, "a definition of a group without an id", "0000000e 01 52 0000000000000007 92 c0 a161"},
		{"bad-group-on-park", firn.ErrInvalid, "a group that does 2 on park", "0000002f 01 50 0000000000000007 92 c41001890a5dac96774bbcceb302099a8057 9f a161 a0 a0 c3 90 90 90 9100 c2 02 00 00 00 00 00"},
		{"bad-settle-outcome", firn.ErrInvalid, "an answer of outcome 6", "00000013 01 59 0000000000000007 92 01 91 95 01 01 06 00 a0"},
		{"bad-backup-sum", firn.ErrInvalid, "a SHA-256 of one byte", "00000014 01 70 0000000000000007 94 91 92 01 c401ab 00 c2 01"},
		{"bad-deliveries-count", firn.ErrInvalid, "4 Gi deliveries in 5 bytes", "00000010 01 58 0000000000000007 91 ddffffffff"},
		{"bad-unpark", firn.ErrInvalid, "something to do with parked events that is neither to replay nor to drop", "00000011 01 5c 0000000000000007 95 a161 03 a0 c0 c3"},
		{"bad-sql-value", firn.ErrInvalid, "a value with the tag 9", "00000010 01 82 0000000000000007 91 91 91 92 09 a0"},
		{"bad-sql-names", firn.ErrInvalid, "two arguments of one name", "0000001d 01 80 0000000000000007 91 96 a0 90 92 92a16101 92a16102 9100 c2 92c200"},
		{"bad-error-kind", firn.ErrInvalid, "an error of kind 0", "00000012 01 03 0000000000000007 97 00 a0 a0 c0 a0 90 90"},
	}
}
