package console

import (
	"net/http"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// pauseOrResume asks only if the group has lost events, because otherwise each undoes the other.
func pauseOrResume(v *visit) (answer, error) {
	c, err := readContinuation(v)
	switch action := v.param("do"); {
	case err != nil:
		return nil, err
	case action == "pause":
		_, err = call[struct{}](v, http.MethodPost, c.route+"/pause", nil)
		return redirect(v.origin()), err
	case action != "resume":
		return nil, firn.Errorf(firn.ErrInvalid, "the action %.20q is unknown; choose pause or resume", action)
	}
	if c.GroupInfo, err = readGroup(v); err != nil {
		return nil, err
	} else if c.Lost != "" {
		return redirect(link("continue", params{"group": c.Group.Name})), nil
	}
	return c.apply(v, c.Plan)
}

// continuation resumes a group without the events that it has lost.
type continuation struct {
	jsonapi.GroupInfo
	route string
}

func readContinuation(v *visit) (*continuation, error) {
	route, err := groupRoute(v.param("group"))
	return &continuation{route: route}, err
}

func readGroup(v *visit) (info jsonapi.GroupInfo, _ error) {
	route, err := groupRoute(v.param("group"))
	if err != nil {
		return info, err
	}
	return get[jsonapi.GroupInfo](v, route)
}

func (c *continuation) ask(v *visit) (_ page, err error) {
	c.GroupInfo, err = readGroup(v)
	return page{template: "continue", data: c, Title: "Resume a group", Section: "groups"}, err
}

func (c *continuation) apply(v *visit, plan string) (answer, error) {
	_, err := call[struct{}](v, http.MethodPost, link(c.route+"/resume", params{"plan": plan}), nil)
	return redirect(v.origin()), err
}
