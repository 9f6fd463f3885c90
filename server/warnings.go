package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/fixedtext"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/replication"
)

// aheadMax is how far the store's time may be ahead of this node's clock: the clock of
// a leader may be off by half of it, and this one's too.
const aheadMax = 10 * time.Second

// Warnings says what is wrong with this node and its store, though it may answer.
func (h host) Warnings() (all []string) {
	r, err := h.current()
	if err != nil {
		return nil // which every call is told
	}
	all = append(all, startWarnings(h.config.ID, h.flagWarnings())...)
	cluster := r.raft.Status()
	if cluster.Trouble != "" {
		all = append(all, cluster.Trouble)
	}
	all = append(all, cluster.Warnings...)
	if ahead := h.storeAhead(r); ahead > aheadMax {
		all = append(all, fmt.Sprintf("the store's time is %v ahead of this node's clock, because an event was appended while a clock was wrong: new events get the time %s until then",
			ahead.Round(time.Second), h.storeNow().Add(ahead).UTC().Format(time.RFC3339)))
	}
	if status, err := r.engine.ScheduleStatus(); err == nil && status.Paused {
		all = append(all, fixedtext.SchedulesPaused+": none fires until firn schedule resume")
	}
	if paused := pausedGroups(r); paused > 0 { // without names, because every user sees warnings
		all = append(all, fmt.Sprintf("consumer groups are paused (%d): they deliver nothing until firn group resume", paused))
	}
	if down := tagRulesWaitFor(r); down != nil {
		all = append(all, fmt.Sprintf("tag rules are waiting for nodes that are down (%s): queries and conditions with their keys are refused until these are back or removed; see firn upcaster tags",
			strings.Join(down, ", ")))
	}
	if folds := h.service.UnbuiltUnique(); folds > 0 {
		all = append(all, fmt.Sprintf("the index of unique values is being built (%d): while this node leads, appends that claim a value are unavailable, and their categories' schedules wait", folds))
	}
	if err := r.gate.Check(); err != nil {
		all = append(all, err.Error())
	}
	if r.backer != nil {
		all = append(all, r.backer.Warnings()...)
	}
	all = append(all, h.connectionsWarnings()...)
	all = append(all, h.bucketSettingsWarnings(r)...)
	all = append(all, h.archiveWarnings(r)...)
	return append(all, h.viewWarnings()...)
}

func pausedGroups(r *replica) (paused int) {
	definitions, _ := r.engine.Definitions(command.ClassGroup)
	for _, d := range definitions {
		if g, _, err := group.Decode(d.Name, d.Body); err == nil && g.Paused {
			paused++
		}
	}
	return paused
}

// startWarningsMax bounds the warnings of one member in the status.
const startWarningsMax = 20

// startWarnings returns a member's warnings with its name.
func startWarnings(id string, warnings []string) (all []string) {
	for _, w := range warnings[:min(len(warnings), startWarningsMax)] {
		all = append(all, fmt.Sprintf("member %s: %s", id, w))
	}
	return all
}

func stuckWarning(n replication.NodeStatus) string {
	return fmt.Sprintf("member %s makes no progress: it has applied nothing for %v, and its lag is %d; check its link to the leader, its disk and its log",
		n.ID, n.Stuck.Round(time.Second), n.Lag)
}

// tagRulesWaitFor returns the members that are down while a rule for tags is not in force.
func tagRulesWaitFor(r *replica) (down []string) {
	waiting := false
	for _, rules := range r.engine.TagRules().Derivations {
		waiting = waiting || rules.Since == 0
	}
	if !waiting {
		return nil
	}
	for _, n := range r.raft.Status().Nodes {
		if !n.Up {
			down = append(down, n.ID)
		}
	}
	return down
}

// storeAhead returns how far the time of the last event is ahead of this node's clock.
func (n *Node) storeAhead(r *replica) time.Duration {
	_, last := r.engine.Head()
	return last.Sub(n.storeNow())
}

// clockTask logs when the store's time gets ahead of the clock, and when that ends.
func (n *Node) clockTask() task.Task {
	wasTooFar := false
	// Node task: Logs when the store's time is ahead of the system clock.
	return task.Task{Name: "clock", Step: func(context.Context) (task.Next, error) {
		r, err := n.current()
		if err != nil {
			return task.Skip(aheadMax), nil
		}
		ahead := n.storeAhead(r)
		if tooFar := ahead > aheadMax; tooFar != wasTooFar {
			wasTooFar = tooFar
			n.log.Warn("the offset between the store's time and this node's clock crossed the warning threshold", "ahead", max(0, ahead), "too_far", tooFar)
		}
		return task.After(aheadMax), nil
	}}
}
