package server

import "github.com/firndb/firn/internal/task"

// startTasks starts the background work that outlasts a replica. Work on one replica is listed
// in service/tasks.go.
func (n *Node) startTasks() error {
	all := []task.Task{n.keptTablesTask(), n.clockTask()}
	switch {
	case !n.wasMember:
		all = append(all, n.joinTask())
	case n.config.Join != "":
		all = append(all, n.findMembersTask())
	}
	if n.config.Scrub.Rate > 0 {
		all = append(all, n.scrubTask())
	}
	n.runTasks(task.Node, all...)
	return nil
}

// runTasks runs tasks until they are done, or [Node.Close] ends them and waits for them.
func (n *Node) runTasks(scope task.Scope, tasks ...task.Task) {
	n.running.Go(func() { n.tasks.Run(n.ctx, scope, tasks...) })
}
