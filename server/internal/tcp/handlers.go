package tcp

import (
	"bytes"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

// handlers connects each [wire.Operation] with the backend, except appends; see [job.append].
var handlers = [256]handler{
	// Events and streams.
	wire.KindCopy:      byHand(job.copy),
	wire.KindRead:      byHand(job.readEvents),
	wire.KindSubscribe: byHand(job.subscribe),
	wire.KindStreams:   listed(streams),
	wire.KindStream: single(func(ctx context.Context, b Backend, m *wire.Stream) (wire.Message, error) {
		info, err := b.Stream(ctx, m.Name, m.At, firn.Consistency{})
		return &wire.StreamInfo{Info: info}, err
	}),
	wire.KindChange: single(func(ctx context.Context, b Backend, m *wire.Change) (wire.Message, error) {
		p, err := b.Change(ctx, m.ID, m.Stream, m.Expect, m.Life)
		return &wire.Changed{Position: p}, err
	}),
	wire.KindHead: single(func(ctx context.Context, b Backend, m *wire.Head) (wire.Message, error) {
		p, at, err := b.Head(ctx, m.Consistency)
		return &wire.HeadAt{Position: p, Time: at}, err
	}),
	wire.KindResolve: single(func(ctx context.Context, b Backend, m *wire.Resolve) (wire.Message, error) {
		p, open, err := b.Resolve(ctx, m.Point, m.Consistency)
		return &wire.Resolved{Position: p, Open: open}, err
	}),

	// Erasure.
	wire.KindErase:    byHand(job.erase),
	wire.KindErasures: listed(erasures),

	// The node and its cluster.
	wire.KindVerify:        byHand(job.verify),
	wire.KindEraseWithin:   byHand(job.eraseWithin),
	wire.KindEraseStreams:  byHand(job.eraseStreams),
	wire.KindVerifyArchive: byHand(job.verifyArchive),
	wire.KindScavenge:      byHand(job.scavenge),
	wire.KindClaimBucket:   byHand(job.decideBucket),
	wire.KindConfirmBucket: byHand(job.decideBucket),
	wire.KindPurge:         byHand(job.purge),
	wire.KindBackup:        byHand(job.backup),
	wire.KindConnections:   listed(connections),
	wire.KindWhoAmI: single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		who, err := b.WhoAmI(ctx)
		return &wire.CallerIs{Caller: who}, err
	}),
	wire.KindStats: single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		stats, err := b.Stats(ctx)
		return &stats, err
	}),
	wire.KindStatus: single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		status, err := b.Status(ctx)
		return &status, err
	}),
	wire.KindAddNode: single(func(ctx context.Context, b Backend, m *wire.AddNode) (wire.Message, error) {
		if m.Node == "" || m.Peer == "" {
			return nil, firn.Errorf(firn.ErrInvalid, "adding a node requires its id and peer address (got %q and %q)", m.Node, m.Peer)
		}
		return doneMessage, b.AddNode(ctx, m.Node, m.Peer)
	}),
	wire.KindRemoveNode: single(func(ctx context.Context, b Backend, m *wire.Named) (wire.Message, error) {
		if m.Node == "" {
			return nil, errNoNode(m.Is)
		}
		return doneMessage, b.RemoveNode(ctx, m.Node, m.Force)
	}),
	wire.KindPromoteNode: single(func(ctx context.Context, b Backend, m *wire.Named) (wire.Message, error) {
		if m.Node == "" {
			return nil, errNoNode(m.Is)
		}
		return doneMessage, b.PromoteNode(ctx, m.Node, m.Force)
	}),
	wire.KindDismiss: single(func(ctx context.Context, b Backend, m *wire.Dismiss) (wire.Message, error) {
		return doneMessage, b.Dismiss(ctx, m)
	}),
	wire.KindTransfer: single(func(ctx context.Context, b Backend, m *wire.Transfer) (wire.Message, error) {
		return doneMessage, b.Transfer(ctx, m.Node)
	}),

	// Schedules.
	wire.KindSchedules: listed(schedules),
	wire.KindSchedule: single(func(ctx context.Context, b Backend, m *wire.Schedule) (wire.Message, error) {
		info, err := b.Schedule(ctx, m.Key)
		if err != nil {
			return nil, err
		}
		writes, err := command.EncodeWrites(ctx, info.Writes)
		return &wire.ScheduleIs{Info: info, Writes: wire.WritesOf(writes)}, err
	}),
	wire.KindCancelSchedules: single(func(ctx context.Context, b Backend, m *wire.CancelSchedules) (wire.Message, error) {
		n, err := b.CancelSchedules(ctx, m.Prefix)
		return &wire.Counted{Count: n}, err
	}),
	wire.KindPauseSchedules: single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		return doneMessage, b.PauseSchedules(ctx)
	}),
	wire.KindResumeSchedules: single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		return doneMessage, b.ResumeSchedules(ctx)
	}),
	wire.KindScheduleStatus: single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		status, err := b.ScheduleStatus(ctx)
		return &wire.ScheduleStatusIs{Status: status}, err
	}),

	// Consumer groups.
	wire.KindConsume: byHand(job.consume),
	wire.KindSettle:  byHand(job.settle),
	wire.KindGroups:  listed(groups),
	wire.KindParked:  listed(parked),
	wire.KindCreateGroup: single(func(ctx context.Context, b Backend, m *wire.DefineGroup) (wire.Message, error) {
		p, err := b.CreateGroup(ctx, m.ID, m.Group)
		return &wire.Changed{Position: p}, err
	}),
	wire.KindUpdateGroup: single(func(ctx context.Context, b Backend, m *wire.DefineGroup) (wire.Message, error) {
		p, err := b.UpdateGroup(ctx, m.ID, m.Group)
		return &wire.Changed{Position: p}, err
	}),
	wire.KindUpdateGroupFilter: single(func(ctx context.Context, b Backend, m *wire.DefineGroup) (wire.Message, error) {
		p, err := b.UpdateGroupFilter(ctx, m.ID, m.Group)
		return &wire.Changed{Position: p}, err
	}),
	wire.KindDeleteGroup: single(func(ctx context.Context, b Backend, m *wire.DeleteGroup) (wire.Message, error) {
		p, err := b.DeleteGroup(ctx, m.ID, m.Name)
		return &wire.Changed{Position: p}, err
	}),
	wire.KindPauseGroup: single(func(ctx context.Context, b Backend, m *wire.PauseGroup) (wire.Message, error) {
		p, err := b.PauseGroup(ctx, m.Name, m.Paused)
		return &wire.Changed{Position: p}, err
	}),
	wire.KindGroup: single(func(ctx context.Context, b Backend, m *wire.Group) (wire.Message, error) {
		info, err := b.GroupInfo(ctx, m.Name)
		return &wire.GroupInfo{Info: info}, err
	}),
	wire.KindCheckTypes: fitting(single(func(ctx context.Context, b Backend, m *wire.CheckTypes) (wire.Message, error) {
		notes, err := b.CheckTypes(ctx, *m)
		return &wire.TypesChecked{Notes: notes}, err
	})),
	wire.KindUnsettled: fitting(single(func(ctx context.Context, b Backend, m *wire.Unsettled) (wire.Message, error) {
		all, err := b.Unsettled(ctx, m.Group)
		return &wire.UnsettledAre{Unsettled: all}, err
	})),
	wire.KindUnpark: single(func(ctx context.Context, b Backend, m *wire.Unpark) (wire.Message, error) {
		unpark := b.Replay
		if m.What == wire.UnparkDrop {
			unpark = b.Drop
		}
		n, err := unpark(ctx, m.Group, m.Which)
		return &wire.Counted{Count: n}, err
	}),
	wire.KindOutstanding: fitting(single(func(ctx context.Context, b Backend, m *wire.Outstanding) (wire.Message, error) {
		all, err := b.Outstanding(ctx, m.Query)
		return &wire.OutstandingIs{Outstanding: all}, err
	})),
	wire.KindRedeliver: single(func(ctx context.Context, b Backend, m *wire.Redeliver) (wire.Message, error) {
		done, err := b.Redeliver(ctx, m.Group, m.Which)
		return &wire.Redelivered{Redelivered: done}, err
	}),
	wire.KindRewind: single(func(ctx context.Context, b Backend, m *wire.Rewind) (wire.Message, error) {
		rewound, err := b.Rewind(ctx, m.Group, m.To, m.DryRun)
		return &wire.Rewound{Rewound: rewound}, err
	}),
	wire.KindWaitGroup: single(func(ctx context.Context, b Backend, m *wire.WaitGroup) (wire.Message, error) {
		parked, err := b.WaitGroup(ctx, m.Group, m.Position)
		return &wire.Counted{Count: parked}, err
	}),
	wire.KindWaitIdle: single(func(ctx context.Context, b Backend, m *wire.WaitIdle) (wire.Message, error) {
		left, err := b.WaitUntilIdle(ctx, m.Groups, m.Wait)
		return &wire.IdleIs{Idle: left}, err
	}),

	// The test clock.
	wire.KindClock: single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		status, err := b.Clock(ctx)
		return &wire.ClockIs{Status: status}, err
	}),
	wire.KindAdvanceClock: single(func(ctx context.Context, b Backend, m *wire.AdvanceClock) (wire.Message, error) {
		status, err := b.AdvanceClock(ctx, m.Advance)
		return &wire.ClockIs{Status: status}, err
	}),

	// Snapshots, definitions and the past.
	wire.KindLoad:        byHand(job.load),
	wire.KindSnapshots:   listed(snapshots),
	wire.KindDefinitions: listed(definitions),
	wire.KindSaveSnapshot: single(func(ctx context.Context, b Backend, m *wire.SaveSnapshot) (wire.Message, error) {
		return doneMessage, b.SaveSnapshot(ctx, m.Snapshot)
	}),
	wire.KindRemoveSnapshots: single(func(ctx context.Context, b Backend, m *wire.RemoveSnapshots) (wire.Message, error) {
		n, err := b.RemoveSnapshots(ctx, *m)
		return &wire.Counted{Count: n}, err
	}),
	wire.KindDefine: single(func(ctx context.Context, b Backend, m *wire.Define) (wire.Message, error) {
		// The answer has the source, and may be sent after the request's memory is reused.
		defined, err := b.Define(ctx, m.ID, m.Class, m.Name, bytes.Clone(m.Source), m.Expect, m.Options)
		return &wire.Defined{Definition: defined}, err
	}),
	wire.KindDeploy: single(func(ctx context.Context, b Backend, m *wire.Deploy) (wire.Message, error) {
		p, err := b.Deploy(ctx, m.ID, m.Deployment)
		return &wire.Changed{Position: p}, err
	}),
	wire.KindState: fitting(single(func(ctx context.Context, b Backend, m *wire.State) (wire.Message, error) {
		state, err := b.State(ctx, m.Query)
		return &wire.StateIs{State: state}, err
	})),
	wire.KindDiff: fitting(single(func(ctx context.Context, b Backend, m *wire.Diff) (wire.Message, error) {
		diff, err := b.Diff(ctx, m.Query)
		return &wire.DiffIs{Diff: diff}, err
	})),
	wire.KindBlame: fitting(single(func(ctx context.Context, b Backend, m *wire.Blame) (wire.Message, error) {
		blame, err := b.Blame(ctx, m.Query)
		return &wire.BlameIs{Blame: blame}, err
	})),
	wire.KindBisect: fitting(single(func(ctx context.Context, b Backend, m *wire.Bisect) (wire.Message, error) {
		found, err := b.Bisect(ctx, m.Query)
		return &wire.Bisected{Bisected: found}, err
	})),

	// Views.
	wire.KindSQL:          byHand(job.sql),
	wire.KindWatchSQL:     byHand(job.watchSQL),
	wire.KindViews:        listed(views),
	wire.KindViewFailures: listed(viewFailures),
	wire.KindViewFeed: fitting(single(func(ctx context.Context, b Backend, m *wire.ViewFeed) (wire.Message, error) {
		page, err := b.ViewFeed(ctx, *m)
		return &page, err
	})),
	wire.KindSlowQueries: fitting(single(func(ctx context.Context, b Backend, _ *wire.Plain) (wire.Message, error) {
		all, err := b.SlowQueries(ctx)
		return &wire.SlowQueriesAre{Queries: all}, err
	})),
	wire.KindRebuildView: single(func(ctx context.Context, b Backend, m *wire.RebuildView) (wire.Message, error) {
		defined, err := b.RebuildView(ctx, m.ID, m.View)
		return &wire.Defined{Definition: defined}, err
	}),
	wire.KindCheckView: single(func(ctx context.Context, b Backend, m *wire.CheckView) (wire.Message, error) {
		check, err := b.CheckView(ctx, m.Source)
		return &wire.ViewChecked{Check: check}, err
	}),
	wire.KindSuggestView: single(func(ctx context.Context, b Backend, m *wire.SuggestView) (wire.Message, error) {
		source, err := b.SuggestView(ctx, m.Category)
		return &wire.ViewSuggested{Source: source}, err
	}),
}

// doneMessage is shared by all calls, which only read it.
var doneMessage = &wire.Plain{Is: wire.KindDone}

func errNoNode(k wire.Kind) error {
	return firn.Errorf(firn.ErrInvalid, "%v requires a node id", k)
}
