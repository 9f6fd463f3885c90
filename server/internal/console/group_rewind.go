package console

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// rewindView is the form that takes a point, or the confirmation of its effect.
type rewindView struct {
	Group, To string
	Preview   *jsonapi.Rewound
	Skipped   string // how many events; "": the group does not move forward
	Problem   error
}

// Target is the position that was previewed. "end" or "1h" would be a later one at the confirmation.
func (r *rewindView) Target() firn.Point {
	if r.Preview.To == 0 {
		return firn.StartPoint()
	}
	return firn.PositionPoint(r.Preview.To)
}

func readRewind(v *visit) (*rewindView, error) {
	_, err := groupRoute(v.param("group"))
	return &rewindView{Group: v.param("group"), To: v.param("to")}, err
}

func (r *rewindView) ask(v *visit) (page, error) {
	if r.To != "" {
		r.Preview, r.Problem = requestRewind(v, jsonapi.RewindRequest{DryRun: true})
	}
	if r.Problem == nil && r.Preview != nil && r.Preview.To > r.Preview.From {
		if r.Skipped, r.Problem = countSkipped(v, r.Preview); r.Problem != nil {
			r.Preview = nil
		}
	}
	if isAny(r.Problem, firn.ErrUnauthenticated, firn.ErrForbidden) {
		return page{}, r.Problem
	}
	return page{template: "rewind", data: r, status: formStatus(r.Problem), Title: "Rewind a group", Section: "groups"}, nil
}

// countSkipped counts as a redelivery does, which sees only so many events, and no deleted ones.
// The lag has all, but also those after the skip.
func countSkipped(v *visit, skip *jsonapi.Rewound) (string, error) {
	info, err := readGroup(v)
	if err != nil {
		return "", err
	}
	between := jsonapi.Redelivery{From: firn.PositionPoint(skip.From + 1).String(), To: firn.PositionPoint(skip.To).String(), DryRun: true}
	found, err := postToGroup[jsonapi.Redelivered](v, "redeliver", between)
	n, most := found.Pending+found.Retrying, min(info.Lag, uint64(skip.To-skip.From))
	mayHaveMore := most > n && (skip.To >= info.Head || info.Held != nil)
	if err != nil || mayHaveMore {
		return "up to " + count(most, "event"), nil
	}
	return count(n, "event"), nil
}

func (r *rewindView) apply(v *visit, plan string) (answer, error) {
	done, err := requestRewind(v, jsonapi.RewindRequest{Plan: plan})
	if err != nil {
		return nil, err
	}
	if done.To > done.From {
		return v.returnWith("skip", done.Redelivered), nil
	}
	return v.returnWith("rewind", done.Redelivered), nil
}

func requestRewind(v *visit, r jsonapi.RewindRequest) (*jsonapi.Rewound, error) {
	to, err := v.parsePoint(v.param("to"), false)
	if err != nil {
		return nil, err
	}
	if to.IsZero() {
		return nil, firn.Errorf(firn.ErrInvalid, "a point to rewind to is required; enter a time, a position, start or end")
	}
	r.To = to.String()
	return postToGroup[*jsonapi.Rewound](v, "rewind", r)
}
