package service

import (
	"context"
	"sync"

	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/erasure"
	"github.com/firndb/firn/server/internal/tasks"
	"github.com/firndb/firn/server/internal/views"
)

// background is the background work on one replica, and the state that it shares with calls.
// Work that outlasts a replica is listed in server/tasks.go.
type background struct {
	service *Service
	replica *Replica

	store   *tasks.Replica
	groups  *coordinators
	keeper  *keeper
	offers  *offers
	cover   *archiveCover
	sweeper *sweeper
	holds   *holds
	eraser  *erasure.Eraser
	views   *views.Views // nil: they are off

	stopped <-chan struct{} // closed when the tasks are to end
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// replicaTasks run on every node, from when the replica is put to use until before it is closed.
func (b *background) replicaTasks() []task.Task {
	all := []task.Task{
		b.usersTask(),
		b.sweeper.task(),
		b.holds.task(),
		b.store.IndexIDs(),
		b.store.IndexTags(),
	}
	if b.replica.Joining != nil {
		all = append(all, b.catchUpTask())
	}
	return all
}

// serve does the rest of the work on a replica, once it may serve.
func (b *background) serve(ctx context.Context) {
	if b.replica.awaitVersion(ctx) != nil {
		return // it is being closed
	}
	b.running.Go(func() { b.keepViews(ctx) })
	all := []task.Task{
		// Replica task: Starts and stops the `term` tasks. If it fails: The `term` tasks do not run.
		task.WhileLeading("leadership", b.replica.Log, b.lead),
	}
	if b.service.options.Audit != nil {
		all = append(all, b.auditTask())
	}
	b.service.options.Tasks.Run(ctx, task.Replica, all...)
}

// lead runs the leader's tasks until ctx ends with the term.
func (b *background) lead(ctx context.Context, term uint64) {
	defer b.replica.checker.ForgetAll()
	b.service.options.Tasks.Run(ctx, task.Term,
		b.keeper.beginTerm(),
		b.offers.task(),
		b.cover.beginTerm(),
		b.groups.beginTerm(ctx, term),
		b.groups.readsTask(),
		b.erasuresTask(),
		b.resentTask(),
		b.store.FireSchedules(),
		b.store.IndexSchedules(),
		b.store.EnforceTagRules(),
	)
}

// leads reports whether this node leads, and has applied all that earlier leaders have acknowledged.
func (b *background) leads() bool {
	term, _ := b.groups.currentTerm()
	return term > 0
}

// newBackground returns the work on a replica, of which nothing runs yet.
func (s *Service) newBackground(r *Replica) *background {
	b := &background{service: s, replica: r, views: s.newViews(r), eraser: s.newEraser(r), offers: newOffers(s)}
	b.store = &tasks.Replica{Proposer: r.proposer(), Logger: s.options.Logger, Refuse: b.refuseSchedule, HasTestClock: s.options.TestClock != nil}
	b.cover = &archiveCover{service: s, engine: r.Engine}
	b.groups, b.keeper = newCoordinators(s, r), newKeeper(s, r)
	b.holds = newHolds(b.groups)
	b.sweeper = newSweeper(s, b.holds, b.leads)
	return b
}

func (b *background) start() {
	ctx, cancel := context.WithCancel(context.Background())
	b.stopped, b.cancel = ctx.Done(), cancel
	b.running.Go(func() { b.service.options.Tasks.Run(ctx, task.Replica, b.replicaTasks()...) })
	b.running.Go(func() { b.keepUniqueIndex(ctx) })
	b.running.Go(func() { b.serve(ctx) })
}

// close ends the tasks, and waits for them.
func (b *background) close() {
	b.cancel()
	b.replica.checker.Close()
	b.running.Wait()
}
