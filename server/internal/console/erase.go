package console

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// eraseView is the form that erases, and the record of erasures.
type eraseView struct {
	Kind, Name   string // "stream" or "subject", and which
	Prefix       string
	Purge, Force bool
	Accept       bool
	ID           firn.ID // of the form, so that sending it twice erases once

	Example *erasureExample // nil: none was found

	Plan    *jsonapi.Erasure // the dry run
	Done    *jsonapi.Erasure // what the viewer has just erased
	Problem error
	Harmful bool // the plan is refused unless it is forced

	Erasures []jsonapi.Erasure // the newest first
	Total    int
	Older    string // an address; "": there are none
}

func newEraseView(v *visit) *eraseView {
	return &eraseView{
		Kind: cmp.Or(v.param("kind"), "subject"), Name: v.param("name"), Prefix: v.param("prefix"), ID: firn.NewID(),
		Purge: v.param("purge") != "", Force: v.param("force") != "", Accept: v.param("accept") != "",
	}
}

func showErase(v *visit) (answer, error) { return newEraseView(v).ask(v) }

func (e *eraseView) ask(v *visit) (page, error) {
	if err := e.list(v); err != nil {
		return page{}, err
	}
	if e.Name != "" {
		plan, err := e.send(v, jsonapi.EraseRequest{DryRun: true})
		if e.Problem = cmp.Or(e.Problem, err); err == nil {
			e.Plan = &plan
		} else if record := recordIn(err); record != nil {
			e.Plan, e.Harmful = new(jsonapi.ErasureOf(record)), isAny(err, firn.ErrConflict)
			if refusal, ok := errors.AsType[*jsonapi.ErasureError](err); ok {
				e.Plan.Plan = refusal.Plan
			}
		}
	} else if e.Done == nil && !v.viewer.NoEvents {
		e.Example = v.exampleSubject()
	}
	p := page{template: "erase", data: e, status: formStatus(e.Problem), Title: "Erase", Section: "erase"}
	if v.r.Method == http.MethodPost {
		p.Address = link("erase", params{"kind": e.Kind, "name": e.Name, "prefix": e.Prefix})
	}
	return p, nil
}

func submitErase(v *visit) (answer, error) {
	e := newEraseView(v)
	if err := e.ID.UnmarshalText([]byte(v.param("id"))); err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the form has no valid id; start with a dry run on the Erase page")
	}
	if v.param("confirm") != e.Name {
		e.Problem = firn.Errorf(firn.ErrInvalid, "nothing was erased, because you typed %.80q and not %.80q", v.param("confirm"), e.Name)
		return e.ask(v)
	}
	return confirm(v, e)
}

func (e *eraseView) apply(v *visit, plan string) (answer, error) {
	done, err := e.send(v, jsonapi.EraseRequest{ID: e.ID, Purge: e.Purge, Force: e.Force, AcceptFindings: e.Accept, Plan: plan})
	switch record := recordIn(err); {
	case record != nil && !record.Finished.IsZero():
		done.ID = record.ID // the page shows its failure
	case isAny(err, firn.ErrConflict):
		e.Force, e.Accept = false, false // they were for other effects
		return nil, err
	case err != nil:
		e.Problem = err
		return e.ask(v)
	}
	return redirect(link("erase", params{"done": done.ID})), nil
}

// recordIn returns the record or the plan that an error has, or nil.
func recordIn(err error) *firn.Erasure {
	if failed, ok := errors.AsType[*firn.Error](err); ok {
		return failed.Erasure
	}
	return nil
}

func (e *eraseView) send(v *visit, r jsonapi.EraseRequest) (jsonapi.Erasure, error) {
	r.Prefix = e.Prefix
	switch e.Kind {
	case "stream":
		r.Stream = e.Name
	case "subject":
		r.Subject = e.Name
	default:
		return jsonapi.Erasure{}, firn.Errorf(firn.ErrInvalid, "the kind %.20q is unknown; choose stream or subject", e.Kind)
	}
	return post[jsonapi.Erasure](v, link("/v1/erase", params{"timeout": workTimeout}), r)
}

// list reads all erasures, because the API has the newest ones last.
func (e *eraseView) list(v *visit) error {
	var all []jsonapi.Erasure
	for p := (params{"limit": 1000}); ; {
		found, err := get[jsonapi.ErasurePage](v, "/v1/erasures", p)
		if err != nil {
			return err
		}
		if all, p["after"] = append(all, found.Erasures...), found.Next; !found.More {
			break
		}
	}
	slices.Reverse(all)
	index := func(param string) int {
		return slices.IndexFunc(all, func(x jsonapi.Erasure) bool { return x.ID.String() == v.param(param) })
	}
	if i := index("done"); i >= 0 {
		e.Done, e.Problem = &all[i], cmp.Or(e.Problem, all[i].Err())
	}
	if e.Total, e.Erasures = len(all), all[index("before")+1:]; len(e.Erasures) > eventsPerPage {
		e.Erasures = e.Erasures[:eventsPerPage]
		e.Older = link("erase", params{"before": e.Erasures[eventsPerPage-1].ID})
	}
	return nil
}
