package console

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// redeliveryView is the form that selects events, or the confirmation of their number.
type redeliveryView struct {
	Group, Back string
	Typed       params               // the form
	Counted     *jsonapi.Redelivered // nil: nothing was counted
	Confirmed   params               // the form with absolute times, so that it selects what was counted
	Problem     error
}

var redeliveryFields = []string{"ids", "streams", "types", "from", "to", "where"}

// EditLink leads back to the form.
func (r *redeliveryView) EditLink() string { return link("redeliver", r.Typed, params{"edit": 1}) }

func newRedelivery(v *visit) (*redeliveryView, error) {
	r := &redeliveryView{Group: v.param("group"), Back: v.origin(), Typed: params{}, Confirmed: params{}}
	for _, name := range append([]string{"group", "back"}, redeliveryFields...) {
		r.Typed[name], r.Confirmed[name] = v.param(name), v.param(name)
	}
	_, err := groupRoute(r.Group)
	return r, err
}

func (r *redeliveryView) ask(v *visit) (page, error) {
	if v.param("edit") == "" {
		r.Problem = r.count(v)
	}
	if isAny(r.Problem, firn.ErrUnauthenticated, firn.ErrForbidden) {
		return page{}, r.Problem
	}
	return page{template: "redeliver", data: r, status: formStatus(r.Problem), Title: "Redeliver events", Section: "groups"}, nil
}

func (r *redeliveryView) count(v *visit) error {
	request, err := readRedelivery(v)
	if err != nil {
		return err
	}
	request.DryRun = true
	counted, err := postToGroup[jsonapi.Redelivered](v, "redeliver", request)
	if err != nil {
		return err
	}
	r.Counted = &counted
	r.Confirmed["from"], r.Confirmed["to"], r.Confirmed["through"] = request.From, request.To, counted.Through
	return nil
}

func (r *redeliveryView) apply(v *visit, plan string) (answer, error) {
	request, err := readRedelivery(v)
	if err != nil {
		return nil, err
	}
	if request.Through, err = parsePosition(v.param("through")); err != nil {
		return nil, err
	}
	request.Plan = plan
	done, err := postToGroup[jsonapi.Redelivered](v, "redeliver", request)
	return v.returnWith("redeliver", done.Count), err
}

func readRedelivery(v *visit) (r jsonapi.Redelivery, err error) {
	r = jsonapi.Redelivery{Streams: namesIn(v.param("streams")), Types: namesIn(v.param("types")), Where: strings.TrimSpace(v.param("where"))}
	for text := range strings.FieldsSeq(v.param("ids")) {
		id, err := firn.ParseID(text)
		if err != nil {
			return r, firn.Errorf(firn.ErrInvalid, "the event id %v", err)
		}
		r.IDs = append(r.IDs, id)
	}
	from, err := v.parseStart(v.param("from"))
	if err != nil {
		return r, err
	}
	to, err := v.parsePoint(v.param("to"), false)
	if !from.IsZero() {
		r.From = from.String()
	}
	if !to.IsZero() {
		r.To = to.String()
	}
	return r, err
}

// namesIn reads one name from each line, because a name may contain commas and spaces. It returns
// nil for none: the API refuses an empty list.
func namesIn(text string) []string {
	return slices.Collect(strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == '\r' }))
}
