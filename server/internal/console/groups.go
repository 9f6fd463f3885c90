package console

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

func showGroups(v *visit) (answer, error) {
	list, err := get[jsonapi.GroupList](v, "/v1/groups")
	return page{template: "groups", data: list.Groups, Title: "Consumer groups", Section: "groups", Poll: "groups"}, err
}

// waitingEvents writes the number of events that wait for a parked one.
func waitingEvents(g jsonapi.GroupInfo) string {
	if g.WaitingEstimated && g.WaitingEvents == 0 {
		return "unknown"
	}
	if g.WaitingEstimated {
		return "≈ " + number(g.WaitingEvents)
	}
	return number(g.WaitingEvents)
}

type groupView struct {
	jsonapi.GroupInfo
	Page      jsonapi.ParkedPage
	Unsettled jsonapi.Unsettled
	Unlisted  error  // why Unsettled is not known
	Done      string // what the viewer has just done
	Trend     *groupTrend

	Connected         jsonapi.ConsumerList
	ConsumersUnlisted error // why Connected is not known
}

func (g groupView) Ordered() bool { return g.Group.Ordered == nil || *g.Group.Ordered }

// Bypassing returns the types that do not wait for a parked event.
func (g groupView) Bypassing() []string {
	if g.Group.BypassTypes == nil {
		return nil
	}
	return *g.Group.BypassTypes
}

// LagNote explains the lag, which leaves out parked and waiting events.
func (g groupView) LagNote() string {
	switch isPaced := g.Group.Rate != "" || g.Group.Concurrency != nil; {
	case g.Lag > g.InFlight+g.Retrying && isPaced:
		return "Paced; oldest from " + span(g.LagTime) + " ago"
	case g.Lag > 0:
		return "Oldest from " + span(g.LagTime) + " ago"
	case g.Parked+g.WaitingEvents+g.Waiting > 0:
		return "Without parked and waiting events"
	case g.InFlight+g.Retrying > 0:
		return "Some events are not settled yet"
	}
	return "Nothing left to deliver"
}

// State says how long a consumer has had an event, or when it is tried again.
func (groupView) State(e jsonapi.UnsettledEvent, now time.Time) string {
	switch wait := e.Due.Sub(now); {
	case e.State == "in_flight":
		return "In flight for " + seconds(e.HeldSeconds)
	case wait > 0:
		return "Retry in " + span(wait)
	}
	return "Retry is due"
}

// Retries says what happens to an event that fails.
func (g groupView) Retries() string {
	retries, first, longest := g.Group.MaxAttempts-1, g.Group.RetryMin, g.Group.RetryMax
	if retries == 0 {
		return "None. An event that fails is parked at once."
	}
	pauses := "after " + exactSpan(first)
	if retries > 1 && longest > first {
		pauses = "first " + pauses + ". The pause doubles each time, up to " + exactSpan(longest)
	}
	return "An event that fails is tried up to " + count(retries, "more time") + ", " + pauses + ". Then it is parked."
}

func (g groupView) Lease() string {
	return "A consumer has " + exactSpan(g.Group.Lease) + " for each attempt."
}

// Holds says what happens to events that are hidden before they are handled.
func (g groupView) Holds() string {
	if g.Group.Hidden == "skip" {
		return "Skipped"
	}
	return "Delivered, and held for up to " + exactSpan(g.Group.Hold)
}

// exactSpan writes a length of time in the largest unit that needs no rounding.
func exactSpan(d time.Duration) string {
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{24 * time.Hour, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}, {time.Second, "second"}, {time.Millisecond, "millisecond"}} {
		if d >= unit.length && d%unit.length == 0 {
			return count(int64(d/unit.length), unit.name)
		}
	}
	return d.String()
}

func groupRoute(name string) (string, error) {
	if name == "" {
		return "", firn.Errorf(firn.ErrInvalid, "the URL requires a group; choose one from the list of groups")
	}
	return "/v1/groups/" + segment(name), nil
}

// postToGroup calls a route of the group that the form names.
func postToGroup[T any](v *visit, action string, request any) (result T, err error) {
	route, err := groupRoute(v.param("group"))
	if err != nil {
		return result, err
	}
	return post[T](v, route+"/"+action, request)
}

func showGroup(v *visit) (answer, error) {
	name, after := v.param("name"), params{"after": v.param("after")}
	route, err := groupRoute(name)
	if err != nil {
		return nil, err
	}
	g := groupView{Done: v.outcome()}
	if g.GroupInfo, err = get[jsonapi.GroupInfo](v, route); err != nil {
		return nil, err
	}
	if g.Page, err = get[jsonapi.ParkedPage](v, route+"/parked", after, params{"limit": eventsPerPage}); err != nil {
		return nil, err
	}
	if g.InFlight > 0 || g.Retrying > 0 {
		g.Unsettled, g.Unlisted = get[jsonapi.Unsettled](v, route+"/unsettled")
	}
	sampled := lastSampled(time.Now())
	if g.Trend, err = v.groupTrend(name, sampled); err != nil {
		return nil, err
	}
	if g.Consumers > 0 {
		g.Connected, g.ConsumersUnlisted = getOptional[jsonapi.ConsumerList](v, route+"/consumers")
	}
	return page{template: "group", data: g, Title: name, Section: "groups", Poll: link("group", after, params{"name": name, "sampled": sampled.Unix()})}, nil
}
