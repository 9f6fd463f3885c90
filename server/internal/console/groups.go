package console

import (
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonapi"
)

func showGroups(v *visit) (answer, error) {
	list, err := get[jsonapi.GroupList](v, "/v1/groups")
	return page{template: "groups", data: list.Groups, Title: "Consumer groups", Section: "groups", Poll: "groups"}, err
}

type groupView struct {
	jsonapi.GroupInfo
	Page jsonapi.ParkedPage
	Done string // what the viewer has just replayed or dropped
}

func (g groupView) Ordered() bool { return g.Group.Ordered == nil || *g.Group.Ordered }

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
	for name, action := range parkedActions {
		if n, err := strconv.ParseUint(v.param(name), 10, 64); err == nil {
			g.Done = action.Done + " " + count(n, "event") + "."
		}
	}
	return page{template: "group", data: g, Title: name, Section: "groups", Poll: link("group", after, params{"name": name})}, nil
}
