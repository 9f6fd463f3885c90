package server

import (
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/wire"
)

// startTasks starts the background work that outlasts a replica. Work on one replica is listed
// in service/tasks.go.
func (n *Node) startTasks() error {
	all := []task.Task{n.keptTablesTask(), n.clockTask(), n.bucketSettingsTask(), n.directoryTask()}
	switch {
	case !n.wasMember:
		all = append(all, n.joinTask())
	case n.config.Join != "":
		all = append(all, n.findMembersTask())
	}
	if n.wasMember && (n.config.Join != "" || len(n.config.Bootstrap) > 1) {
		all = append(all, n.strangersTask())
	}
	if len(n.doors) > 0 { // nobody can ask an embedded node for them
		all = append(all, n.trends.Task(), n.service.UsageTask())
	}
	if n.config.MemoryBytes > 0 {
		all = append(all, n.memoryTask())
	}
	if n.config.Scrub.Rate > 0 {
		all = append(all, n.scrubTask())
	}
	n.runTasks(all...)
	return nil
}

// runTasks runs tasks until they are done, or [Node.Close] ends them and waits for them.
func (n *Node) runTasks(tasks ...task.Task) {
	n.running.Go(func() { n.tasks.Run(n.ctx, task.Node, tasks...) })
}

// taskStatus returns all tasks of this node, and then the failing ones of the other members.
func (n *Node) taskStatus(members []replication.NodeStatus) (all []wire.TaskStatus) {
	add := func(node string, tasks []task.Status) {
		for _, t := range tasks {
			all = append(all, wire.TaskStatus{
				Node: node, Name: t.Name, Scope: string(t.Scope), Failures: uint64(t.Failures), LastError: t.LastError, FailedAt: t.FailedAt.UTC(),
			})
		}
	}
	add(n.config.ID, n.tasks.Status())
	for _, m := range members {
		if m.Up && m.ID != n.config.ID {
			add(m.ID, m.FailingTasks)
		}
	}
	return all
}
