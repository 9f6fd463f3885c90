package tcp

import (
	"context"
	"io"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/usage"
	"github.com/firndb/firn/server/wire"
)

// Backend is [service.Guard], where the methods are described. It is an interface so
// that tests can have a node stall, fail or lose its leadership in the middle of a call.
type Backend interface {
	WithCaller(ctx context.Context, p security.Presented) context.Context
	Authenticate(ctx context.Context) error
	Meter(ctx context.Context) *usage.Meter
	WhoAmI(ctx context.Context) (firn.Caller, error)
	Connections(ctx context.Context) iter.Seq2[wire.Connection, error]
	Identity() service.Identity

	// AppendThen must not use the writes after it has called done: the server reuses
	// their bytes.
	AppendThen(ctx context.Context, writes []command.Write, done func(firn.Appended, error))
	InOrder(ctx context.Context, writes []command.Write, call func(context.Context))
	AppendCommand(ctx context.Context, c *firn.Command, writes []command.Write) (firn.Appended, error)
	AppendAt(ctx context.Context, at time.Time, writes []command.Write) (firn.Appended, error)
	AppendHistory(ctx context.Context, times []time.Time, writes []command.Write) (firn.Appended, error)
	Change(ctx context.Context, id firn.ID, stream string, expect firn.Expectation, life firn.Life) (firn.Position, error)
	Copy(ctx context.Context, parts []wire.CopyPart) (firn.Position, error)

	CheckTypes(ctx context.Context, q wire.CheckTypes) (notes []string, err error)

	Records(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error]
	Follow(ctx context.Context, q firn.Query) (service.Subscription, error)
	Stream(ctx context.Context, name string, at firn.Point, c firn.Consistency) (firn.StreamInfo, error)
	Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error]
	Head(ctx context.Context, c firn.Consistency) (firn.Position, time.Time, error)
	Resolve(ctx context.Context, p firn.Point, c firn.Consistency) (pos firn.Position, open bool, err error)

	firn.Scheduler

	Erase(ctx context.Context, r firn.EraseRequest, progress func(done, total uint64)) (firn.Erasure, error)
	Erasures(ctx context.Context, c firn.Consistency) iter.Seq2[firn.Erasure, error]

	firn.History
	Load(ctx context.Context, q firn.LoadQuery) (service.Loading, error)
	SaveSnapshot(ctx context.Context, s firn.Snapshot) error
	Snapshots(ctx context.Context, stream string) iter.Seq2[wire.SnapshotInfo, error]
	RemoveSnapshots(ctx context.Context, which wire.RemoveSnapshots) (uint64, error)

	Define(ctx context.Context, id firn.ID, class firn.DefinitionClass, name string, source []byte, expect firn.Expectation, o firn.DefineOptions) (firn.Definition, error)
	Deploy(ctx context.Context, id firn.ID, d firn.Deployment) (firn.Position, error)
	Definitions(ctx context.Context, class firn.DefinitionClass, at firn.Point, c firn.Consistency) ([]firn.Definition, error)
	DefinitionVersions(ctx context.Context, class firn.DefinitionClass, name string, c firn.Consistency) ([]firn.Definition, error)

	SQL(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error)
	WatchSQL(ctx context.Context, q firn.SQLQuery, encoding service.SQLEncoding) iter.Seq2[io.Reader, error]
	Views(ctx context.Context, c firn.Consistency) ([]firn.View, error)
	ViewFailures(ctx context.Context, q firn.ViewFailureQuery) ([]firn.ViewFailure, error)
	ViewFeed(ctx context.Context, q wire.ViewFeed) (wire.FeedPage, error)
	RebuildView(ctx context.Context, id firn.ID, name string) (firn.Definition, error)
	CheckView(ctx context.Context, source []byte) (firn.ViewCheck, error)
	SlowQueries(ctx context.Context) (firn.SlowQueries, error)
	SuggestView(ctx context.Context, category string) ([]byte, error)

	CreateGroup(ctx context.Context, id firn.ID, g firn.Group) (firn.Position, error)
	UpdateGroup(ctx context.Context, id firn.ID, g firn.Group) (firn.Position, error)
	UpdateGroupFilter(ctx context.Context, id firn.ID, g firn.Group) (firn.Position, error)
	DeleteGroup(ctx context.Context, id firn.ID, name string) (firn.Position, error)
	PauseGroup(ctx context.Context, name string, paused bool) (firn.Position, error)
	Groups(ctx context.Context) ([]firn.Group, error)
	GroupInfo(ctx context.Context, name string) (firn.GroupInfo, error)
	Outstanding(ctx context.Context, q firn.OutstandingQuery) (firn.Outstanding, error)
	Redeliver(ctx context.Context, name string, which firn.Redelivery) (firn.Redelivered, error)
	Unsettled(ctx context.Context, name string) (firn.Unsettled, error)
	Consume(ctx context.Context, name string, inFlight uint32) (service.GroupConsumer, error)
	Parked(ctx context.Context, name string) iter.Seq2[firn.ParkedEvent, error]
	Replay(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error)
	Drop(ctx context.Context, name string, which firn.ParkedSelection) (uint64, error)
	Rewind(ctx context.Context, name string, to firn.Point, dryRun bool) (firn.Rewound, error)
	WaitGroup(ctx context.Context, name string, p firn.Position) (uint64, error)
	WaitUntilIdle(ctx context.Context, names []string, wait time.Duration) (firn.Idle, error)

	Clock(ctx context.Context) (firn.ClockStatus, error)
	AdvanceClock(ctx context.Context, a firn.Advance) (firn.ClockStatus, error)

	Status(ctx context.Context) (wire.ClusterStatus, error)
	AddNode(ctx context.Context, node, peer string) error
	Dismiss(ctx context.Context, m *wire.Dismiss) error
	RemoveNode(ctx context.Context, node string, force bool) error
	PromoteNode(ctx context.Context, node string, force bool) error
	Transfer(ctx context.Context, node string) error

	Stats(ctx context.Context) (wire.Stats, error)
	Verify(ctx context.Context, progress func(done, total uint64)) (wire.Report, error)
	DecideBucket(ctx context.Context, m *wire.BucketDecision, progress func(done, total uint64)) (wire.BucketEffects, error)
	VerifyArchive(ctx context.Context, progress func(done, total uint64)) (wire.Report, error)
	Backup(ctx context.Context, m *wire.Backup, read func(bytes uint64)) (size uint64, image io.ReadCloser, err error)
	Scavenge(ctx context.Context, id firn.ID, dry bool, progress func(done, total uint64)) (wire.Scavenged, error)
	Purge(ctx context.Context, id firn.ID, dropBackups bool, progress func(done, total uint64)) (wire.Purged, error)
}
