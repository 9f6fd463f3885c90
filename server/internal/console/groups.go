package console

import (
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

func showGroups(v *visit) (answer, error) {
	list, err := get[jsonapi.GroupList](v, "/v1/groups")
	return page{template: "groups", data: list.Groups, Title: "Consumer groups", Section: "groups", Poll: "groups"}, err
}

type groupView struct {
	jsonapi.GroupInfo
	Page      jsonapi.ParkedPage
	Unsettled jsonapi.Unsettled
	Unlisted  error  // why Unsettled is not known
	Done      string // what the viewer has just replayed or dropped
	Trend     *groupTrend
}

func (g groupView) Ordered() bool { return g.Group.Ordered == nil || *g.Group.Ordered }

// State says how long a consumer has had an event, or when it is tried again.
func (groupView) State(e jsonapi.UnsettledEvent) string {
	switch wait := time.Until(e.Due); {
	case e.State == "in_flight":
		return "In flight for " + seconds(e.HeldSeconds)
	case wait > 0:
		return "Retry in " + span(wait)
	}
	return "Retry is due"
}

// Retries says what happens to an event that fails.
func (g groupView) Retries() string {
	retries, first, longest := g.Group.MaxAttempts-1, time.Duration(g.Group.RetryMin), time.Duration(g.Group.RetryMax)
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
	return "A consumer has " + exactSpan(time.Duration(g.Group.Lease)) + " for each attempt."
}

// exactSpan writes a length of time in the largest unit that needs no rounding.
func exactSpan(d time.Duration) string {
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{time.Hour, "hour"}, {time.Minute, "minute"}, {time.Second, "second"}, {time.Millisecond, "millisecond"}} {
		if d >= unit.length && d%unit.length == 0 {
			return count(int64(d/unit.length), unit.name)
		}
	}
	return d.String()
}

func groupRoute(name string) (string, error) {
	if name == "" {
		return "", firn.Errorf(firn.ErrInvalid, "the address names no group; choose one from the list of groups")
	}
	return "/v1/groups/" + segment(name), nil
}

func showGroup(v *visit) (answer, error) {
	name, after := v.param("name"), params{"after": v.param("after")}
	route, err := groupRoute(name)
	if err != nil {
		return nil, err
	}
	var g groupView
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
	for name, action := range parkedActions {
		if n, err := strconv.ParseUint(v.param(name), 10, 64); err == nil {
			g.Done = action.Done + " " + count(n, "event") + "."
		}
	}
	return page{template: "group", data: g, Title: name, Section: "groups", Poll: link("group", after, params{"name": name, "sampled": sampled.Unix()})}, nil
}
