package console

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/planned"
)

type parkedAction struct{ Verb, Done, Effect string }

var parkedActions = map[string]parkedAction{
	"replay": {"Replay", "Replayed", "Replayed events are delivered to the group's consumers again, followed by the events that wait for them. This cannot be undone."},
	"drop":   {"Drop", "Dropped", "The group gives up on dropped events and delivers those that wait for them. They stay in their streams, and you can redeliver them."},
}

// parkedChange is a replay or a drop.
type parkedChange struct {
	parkedAction
	Group, Action, Back string
	Positions           []string // of the selected events that are still parked
	All                 bool

	Count  uint64
	Events []firn.ParkedEvent // the first of them
	Plan   string             // one for each selection

	route      string
	selections []jsonapi.ParkedSelection
}

func readParked(v *visit) (*parkedChange, error) {
	c := &parkedChange{Group: v.param("group"), Action: v.param("do"), Back: v.origin(), All: v.param("all") != ""}
	route, err := groupRoute(c.Group)
	if err != nil {
		return nil, err
	}
	c.route, c.parkedAction = route, parkedActions[c.Action]
	c.Positions = slices.Compact(slices.Sorted(slices.Values(v.r.Form["position"])))
	switch picked := len(c.Positions); {
	case c.Verb == "":
		return nil, firn.Errorf(firn.ErrInvalid, "the action %.20q is unknown; choose replay or drop", c.Action)
	case picked > eventsPerPage:
		return nil, firn.Errorf(firn.ErrInvalid, "%d events are selected; select at most %d, or all", picked, eventsPerPage)
	case c.All:
		c.Positions, c.selections = nil, []jsonapi.ParkedSelection{{All: true}}
	}
	for _, text := range c.Positions {
		position, err := parsePosition(text)
		if err != nil {
			return nil, err
		}
		c.selections = append(c.selections, jsonapi.ParkedSelection{Position: position})
	}
	return c, nil
}

func (c *parkedChange) ask(v *visit) (page, error) {
	c.Positions = nil
	var plans []string
	for _, selection := range c.selections {
		selection.DryRun = true
		found, err := post[jsonapi.Unparked](v, c.route+"/"+c.Action, selection)
		if err != nil {
			return page{}, err
		}
		if found.Count == 0 {
			continue
		}
		c.Count, plans = c.Count+found.Count, append(plans, found.Plan)
		if err := c.name(v, &selection); err != nil {
			return page{}, err
		}
	}
	c.Plan = strings.TrimSpace(strings.Join(plans, " "))
	return page{template: "parked", data: c, Title: c.Verb + " parked events", Section: "groups"}, nil
}

// name adds a selection to the form, and its events to those that the page lists.
func (c *parkedChange) name(v *visit, s *jsonapi.ParkedSelection) error {
	const listedMax = 10
	query := params{"limit": listedMax}
	if s.Position > 0 {
		c.Positions, query = append(c.Positions, fmt.Sprint(uint64(s.Position))), params{"after": uint64(s.Position - 1), "limit": 1}
	}
	found, err := get[jsonapi.ParkedPage](v, c.route+"/parked", query)
	c.Events = append(c.Events, found.Parked...)
	return err
}

// apply has a request for each selection. So it first makes sure of all, lest it stop halfway.
func (c *parkedChange) apply(v *visit, plan string) (answer, error) {
	plans := strings.Fields(plan)
	if len(plans) != len(c.selections) {
		return nil, planned.Outdated("the selection has changed")
	}
	for i, selection := range c.selections {
		selection.DryRun = true
		found, err := post[jsonapi.Unparked](v, c.route+"/"+c.Action, selection)
		if err != nil {
			return nil, err
		} else if !c.All && found.Plan != plans[i] {
			return nil, planned.Outdated("the group has changed, or an event was replayed or dropped")
		}
	}
	var done uint64
	for i, selection := range c.selections {
		selection.Plan = plans[i]
		changed, err := post[jsonapi.Unparked](v, c.route+"/"+c.Action, selection)
		if err != nil && done > 0 {
			return nil, fmt.Errorf("%s %s; of the next one, %w", strings.ToLower(c.Done), count(done, "event"), err)
		} else if err != nil {
			return nil, err
		}
		done += changed.Count
	}
	return v.returnWith(c.Action, done), nil
}
