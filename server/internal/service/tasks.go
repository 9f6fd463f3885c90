package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/tasks"
)

// tasks lists the background work on a replica. Each task has a goroutine from when the replica
// is put to use, and must return when its context ends, which is before the replica is closed.
// Work that outlasts a replica is listed in server/tasks.go.
func (l *lead) tasks() []func(context.Context) {
	r := &tasks.Replica{
		Engine: l.replica.Engine, Log: l.replica.Log, Logger: l.service.options.Logger,
		Leading: l.leading, Refuse: l.refuseSchedule,
	}
	return []func(context.Context){
		// On every node.
		l.follow,
		l.followUsers,
		l.finishJoining,
		l.writeAudit,
		l.sweeper.run,
		l.keepViews,
		r.IndexIDs,
		r.IndexTags,
		r.ShortenTags,

		// These act only while the node leads.
		l.followDefinitions,
		l.keeper.run,
		l.finishErasures,
		r.FireSchedules,
		r.EnforceTagRules,
	}
}

// startLead starts the tasks of a replica.
func (s *Service) startLead(r *Replica) *lead {
	ctx, cancel := context.WithCancel(context.Background())
	l := &lead{service: s, replica: r, stopped: ctx.Done(), cancel: cancel, groups: make(map[string]*coordinated), changed: make(chan struct{})}
	l.keeper, l.sweeper = newKeeper(l), newSweeper(l)
	l.views, l.eraser = s.newViews(r), s.newEraser(r)
	for _, task := range l.tasks() {
		l.running.Go(func() { task(ctx) })
	}
	return l
}

// close ends the tasks, and waits for them.
func (l *lead) close() {
	l.cancel()
	l.running.Wait()
	l.lay(firn.Errorf(firn.ErrUnavailable, "this node is stopping, or being set up from an image; ask another node"))
}
