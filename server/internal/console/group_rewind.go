package console

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// rewindView is the form that takes a point, or the confirmation of its effect.
type rewindView struct {
	Group, To string
	Preview   *firn.Rewound
	Problem   error
}

// Target is the position that was previewed. "end" or "1h" would be a later one at the confirmation.
func (r *rewindView) Target() firn.Point {
	if r.Preview.To == 0 {
		return firn.StartPoint()
	}
	return firn.PositionPoint(r.Preview.To)
}

func showRewind(v *visit) (answer, error) {
	r := &rewindView{Group: v.param("group"), To: v.param("to")}
	if _, err := groupRoute(r.Group); err != nil {
		return nil, err
	}
	if r.To != "" {
		r.Preview, r.Problem = requestRewind(v, true)
	}
	if isAny(r.Problem, firn.ErrUnauthenticated, firn.ErrForbidden) {
		return nil, r.Problem
	}
	return page{template: "rewind", data: r, status: formStatus(r.Problem), Title: "Rewind a group", Section: "groups"}, nil
}

func rewind(v *visit) (answer, error) {
	done, err := requestRewind(v, false)
	if err != nil {
		return nil, err
	}
	return v.returnWith("rewind", done.Redelivered), nil
}

func requestRewind(v *visit, dryRun bool) (*firn.Rewound, error) {
	to, err := v.parsePoint(v.param("to"), false)
	if err != nil {
		return nil, err
	}
	if to.IsZero() {
		return nil, firn.Errorf(firn.ErrInvalid, "a point to rewind to is required; enter a time, a position, start or end")
	}
	return postToGroup[*firn.Rewound](v, "rewind", jsonapi.RewindRequest{To: to.String(), DryRun: dryRun})
}
