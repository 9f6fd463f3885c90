package server

// startTasks starts the background work that outlasts a replica. Each task must return when
// n.ctx ends; [Node.Close] waits for it. Work on one replica is listed in service/tasks.go.
func (n *Node) startTasks() error {
	for _, task := range []struct {
		run    func()
		wanted bool
	}{
		{n.expireKeptTables, true},
		{n.join, !n.wasMember},
		{n.findMembers, n.wasMember && n.config.Join != ""},
		{n.watchTime, true},
		{n.scrub, n.config.Scrub.Rate > 0},
	} {
		if task.wanted {
			n.running.Go(task.run)
		}
	}
	return nil
}
