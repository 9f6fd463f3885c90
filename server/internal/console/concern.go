package console

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
	"github.com/firndb/firn/internal/fixedtext"
)

// concern is something that needs a person's attention.
type concern struct {
	Text      string
	Urgent    bool
	Group     string // the group to look at, if any
	Schedules string // the state of the schedules to look at, if any
	Query     string // that shows the view to look at, if any
}

// Beyond these, the overview asks for attention.
const (
	nodeLagMax         = 1000 // log entries
	diskFreeBytesMin   = 2 << 30
	groupLagSecondsMax = 60
	viewLagMax         = 10_000 // positions
	scheduleLateMax    = time.Minute
)

// reportingNodes matches a warning that starts with the nodes that it comes from.
var reportingNodes = regexp.MustCompile(`^nodes? \S+(, \S+)*: `)

// clusterConcerns puts the urgent ones first.
func clusterConcerns(c *statusjson.Cluster) []concern {
	byUrgency := map[bool][]concern{}
	add := func(urgent bool, format string, args ...any) {
		byUrgency[urgent] = append(byUrgency[urgent], concern{Text: fmt.Sprintf(format, args...), Urgent: urgent})
	}
	if c.Leader == "" {
		add(true, "There is no leader. Appends fail until a quorum of the voters can reach each other.")
	}
	for _, n := range c.Nodes {
		if !n.Up {
			add(true, "Node %s is not responding.", n.ID)
			continue
		}
		if n.Damage != "" {
			add(true, "Node %s has corrupt data: %s.", n.ID, n.Damage)
		}
		if n.Lag > nodeLagMax {
			add(false, "Node %s is %s log entries behind the leader.", n.ID, number(n.Lag))
		}
		if n.DiskFree < diskFreeBytesMin {
			add(false, "Node %s has only %s of disk space left.", n.ID, humanize.IBytes(n.DiskFree))
		}
	}
	for _, warning := range c.Warnings {
		if strings.HasPrefix(warning, fixedtext.SchedulesPaused) || strings.HasPrefix(warning, fixedtext.SchedulesFailed) {
			continue // scheduleConcerns says it, with a link
		}
		if reportingNodes.MatchString(warning) {
			add(strings.Contains(warning, fixedtext.IssuersNotReloaded), "Node%s.", strings.TrimPrefix(warning, "node"))
		} else {
			add(false, "Node %s reports: %s.", c.Node, warning)
		}
	}
	for _, t := range c.Tasks {
		if t.Failures > 0 {
			isFailedReload := t.Name == "certificates"
			add(isFailedReload, "Task %s is failing on node %s: %s.", t.Name, t.Node, t.LastError)
		}
	}
	return slices.Concat(byUrgency[true], byUrgency[false])
}

func groupConcerns(groups []jsonapi.GroupInfo) (all []concern) {
	for _, g := range groups {
		add := func(text string) {
			all = append(all, concern{Text: "Group " + g.Group.Name + " " + text, Group: g.Group.Name})
		}
		if g.Lost != "" {
			add("has stopped, because it has lost " + g.Lost + ".")
		}
		if g.Parked > 0 && g.WaitingEvents > 0 {
			add("has " + count(g.Parked, "parked event") + ", and " + waitingEvents(g) + " waiting.")
		} else if g.Parked > 0 {
			add("has " + count(g.Parked, "parked event") + ".")
		}
		lag := count(g.Lag, "event")
		if !g.LagExact {
			lag = "about " + lag
		}
		switch {
		case g.Lag == 0 || g.Lost != "" || g.LagTime.Seconds() <= groupLagSecondsMax:
		case g.Consumers == 0:
			add("is " + lag + " behind and has no consumer.")
		default:
			add("is " + lag + " behind. The oldest is from " + span(g.LagTime) + " ago.")
		}
	}
	return all
}

func scheduleConcerns(s *firn.ScheduleStatus) (all []concern) {
	if s.Paused {
		all = append(all, concern{Text: "Schedules are paused, so none fires.", Schedules: "pending"})
	} else if late := s.Now.Sub(s.Next); s.Pending > 0 && late > scheduleLateMax {
		all = append(all, concern{Text: "The next schedule is " + span(late) + " overdue.", Schedules: "pending"})
	}
	if s.Failed > 0 {
		all = append(all, concern{Text: count(s.Failed, "schedule") + " failed.", Schedules: "failed"})
	}
	return all
}

func viewConcerns(views []firn.View) (all []concern) {
	for _, v := range views {
		add := func(urgent bool, text string) {
			all = append(all, concern{Text: "View " + v.Name + " " + text, Urgent: urgent, Query: selectFrom(v.Name)})
		}
		switch {
		case v.Trouble != "":
			add(true, "makes no progress on this node: "+v.Trouble+".")
		case v.Refolding:
			add(false, "is recomputing rows on this node, so its queries wait.")
		case v.Version > 0 && v.Lag > viewLagMax:
			add(false, "lags by "+count(v.Lag, "event")+" on this node, so its queries wait.")
		}
		if v.Failed > 0 {
			add(false, "has "+count(v.Failed, "failed row")+".")
		}
		if v.Keyless > 0 { // partial rows are no concern: limits on age and count make them every day
			add(false, "leaves out "+count(v.Keyless, "event")+" with a rule but no key.")
		}
	}
	return all
}
