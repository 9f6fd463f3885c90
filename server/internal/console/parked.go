package console

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

type parkedAction struct{ Verb, Done, Effect string }

var parkedActions = map[string]parkedAction{
	"replay": {"Replay", "Replayed", "Replayed events are delivered to the group's consumers again, followed by the events that wait for them. This cannot be undone."},
	"drop":   {"Drop", "Dropped", "The group gives up on dropped events and delivers those that wait for them. They stay in their streams, and you can redeliver them."},
}

// parkedChange is a replay or a drop, which the viewer confirms after seeing Count.
type parkedChange struct {
	parkedAction
	Group, Action string
	Back          string
	Positions     []string
	All           bool
	IDs           []string
	Count         uint64
	Grown         bool // more events are concerned than the viewer has confirmed

	route      string
	selections []jsonapi.ParkedSelection
}

// countParked reads the form, and counts the events that it selects.
func countParked(v *visit) (*parkedChange, error) {
	c := &parkedChange{Group: v.param("group"), Action: v.param("do"), Back: v.origin(), All: v.param("all") != ""}
	route, err := groupRoute(c.Group)
	if err != nil {
		return nil, err
	}
	c.route, c.parkedAction = route+"/"+c.Action, parkedActions[c.Action]
	c.IDs = slices.Compact(slices.Sorted(slices.Values(v.r.Form["id"])))
	c.Positions = slices.Compact(slices.Sorted(slices.Values(v.r.Form["position"])))
	switch picked := len(c.IDs) + len(c.Positions); {
	case c.Verb == "":
		return nil, firn.Errorf(firn.ErrInvalid, "the action %.20q is unknown; choose replay or drop", c.Action)
	case picked > eventsPerPage:
		return nil, firn.Errorf(firn.ErrInvalid, "%d events are selected; select at most %d, or all", picked, eventsPerPage)
	case c.All:
		c.IDs, c.Positions, c.selections = nil, nil, []jsonapi.ParkedSelection{{All: true}}
	}
	for _, text := range c.Positions {
		position, err := parsePosition(text)
		if err != nil {
			return nil, err
		}
		c.selections = append(c.selections, jsonapi.ParkedSelection{Position: position})
	}
	for _, text := range c.IDs {
		id, err := firn.ParseID(text)
		if err != nil {
			return nil, err
		}
		c.selections = append(c.selections, jsonapi.ParkedSelection{ID: id})
	}
	c.Count, err = c.run(v, true)
	return c, err
}

func (c *parkedChange) run(v *visit, dry bool) (total uint64, err error) {
	for _, selection := range c.selections {
		selection.DryRun = dry
		n, err := post[jsonapi.Count](v, c.route, selection)
		if err != nil {
			return total, err
		}
		total += n.Count
	}
	return total, nil
}

func (c *parkedChange) page(status int) page {
	return page{template: "parked", data: c, status: status, Title: c.Verb + " parked events", Section: "groups"}
}

func confirmParked(v *visit) (answer, error) {
	c, err := countParked(v)
	if err != nil {
		return nil, err
	}
	return c.page(http.StatusOK), nil
}

func changeParked(v *visit) (answer, error) {
	c, err := countParked(v)
	if err != nil {
		return nil, err
	}
	if confirmed, err := strconv.ParseUint(v.param("count"), 10, 64); err != nil || c.Count > confirmed {
		c.Grown = true
		return c.page(http.StatusConflict), nil
	}
	done, err := c.run(v, false)
	if err != nil {
		return nil, fmt.Errorf("%s %d of %s, then: %w", strings.ToLower(c.Done), done, count(c.Count, "event"), err)
	}
	return v.returnWith(c.Action, done), nil
}
