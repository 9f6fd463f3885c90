package console

import (
	"errors"
	"net/http"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/shell"
)

// review is the step between the editor and saving. It shows the plan, and asks.
type review struct {
	Editor   *editor
	Name     string               // under which the text is saved
	expect   string               // the version of that name that it replaces, or "none"
	versions []jsonapi.Definition // of that name, the newest first

	Plan        *plan
	PlanProblem error // why there is no plan
	Stale       bool  // the viewer has confirmed another plan, or has not accepted all of this one
}

// reviewAndSave saves the text if the viewer has confirmed its plan, and otherwise shows the plan.
func (e *editor) reviewAndSave(v *visit) (_ answer, err error) {
	r := &review{Editor: e, expect: e.Expect}
	if r.Name, err = e.nameToSave(); err != nil {
		return nil, err
	}
	if e.creates(r.Name) {
		r.expect = "none"
	}
	if err := r.readVersions(v); err != nil {
		return nil, err
	}
	if r.hasNewerVersion() {
		return r.showNewerVersion()
	}
	if v.param("do") == "confirm" {
		return r.save(v)
	}
	return r.ask(v)
}

func (r *review) readVersions(v *visit) (err error) {
	r.versions, err = v.versions(r.Editor.Kind, r.Name)
	return ignore(err, firn.ErrNotFound)
}

func (r *review) hasNewerVersion() bool {
	return len(r.versions) > 0 && expectationOf(r.versions[0]) != r.expect
}

// showNewerVersion puts it beside the viewer's text, so that the next save replaces it knowingly.
func (r *review) showNewerVersion() (answer, error) {
	e, latest := r.Editor, r.versions[0]
	if string(latest.Source) == e.Source { // the form was sent twice
		return r.showSaved(&latest), nil
	}
	e.Newer, e.Name, e.Expect = &latest, r.Name, expectationOf(latest)
	return nil, firn.Errorf(firn.ErrConflict, "nothing was saved: the %s %s is at version %d, which you have not seen; compare it with your text, then save again", e.Noun(), r.Name, latest.Version)
}

func (r *review) ask(v *visit) (answer, error) {
	if len(r.versions) > 0 && string(r.versions[0].Source) == r.Editor.Source {
		r.Plan = new(plan) // firn apply would move a lenient definition, but saving does not
	} else if r.Plan, r.PlanProblem = r.Editor.plan(v); r.Plan != nil {
		r.Plan.Asks = true
		for _, w := range r.Plan.Warnings {
			r.Plan.Notes = slices.DeleteFunc(r.Plan.Notes, func(note string) bool { return note == w.Text })
		}
	}
	if r.mayBeInvalid() {
		if err := r.Editor.check(v); isAny(err, firn.ErrInvalid, firn.ErrProgram) {
			return nil, err // the editor marks its lines
		}
	}
	p := page{template: "review", data: r, Title: "Save " + r.Name, Section: "definitions"}
	if r.Stale {
		p.status = http.StatusConflict
	}
	return p, nil
}

// mayBeInvalid reports whether the plan casts doubt on the text. A plan accepts any file of firn apply.
func (r *review) mayBeInvalid() bool {
	if r.Plan == nil {
		return isAny(r.PlanProblem, firn.ErrInvalid, firn.ErrProgram)
	}
	return slices.ContainsFunc(r.Plan.Changes, func(c deploy.ReportedChange) bool {
		return c.Action == deploy.Delete || string(c.Kind) != r.Editor.Noun()
	})
}

func (r *review) save(v *visit) (answer, error) {
	request := map[string]any{"source": r.Editor.Source, "expect": r.expect, "accept": v.r.Form["accept"], "plan": v.param("basis")}
	saved, err := send[jsonapi.Definition](v, http.MethodPut, definitionRoute(r.Editor.Kind, r.Name), request)
	if err == nil {
		return r.showSaved(&saved), nil
	}
	if isAny(err, firn.ErrConflict, firn.ErrAlreadyExists, firn.ErrNotFound) {
		if readErr := r.readVersions(v); readErr == nil && r.hasNewerVersion() {
			return r.showNewerVersion()
		}
	}
	if _, isOpen := errors.AsType[*jsonapi.UnacceptedError](err); isOpen || isAny(err, firn.ErrConflict) {
		r.Stale = true
		return r.ask(v)
	}
	return nil, err
}

func (r *review) showSaved(saved *jsonapi.Definition) answer {
	e := r.Editor
	if saved.Affected == nil || len(saved.Affected.Notes) == 0 {
		return redirect(link("definition", params{"kind": e.Kind, "name": saved.Name}))
	}
	e.Saved, e.Name, e.Expect = saved, saved.Name, expectationOf(*saved)
	e.Managed = managedOf(slices.Insert(r.versions, 0, *saved))
	return e.page()
}

func (r *review) Managed() *managed { return managedOf(r.versions) }

// Replaced returns the version in force, or "" for a new definition.
func (r *review) Replaced() string {
	if r.expect == "none" {
		return ""
	}
	return r.expect
}

// Undo returns the command that reverts the change.
func (r *review) Undo() string {
	if r.Replaced() == "" {
		return streamCommand(r.Name, r.Editor.Noun(), "delete")
	}
	return streamCommand(r.Name, r.Editor.Noun(), "rollback") + " " + shell.Quote(r.Replaced())
}

// IsRisky reports whether the plan has something to accept.
func (r *review) IsRisky() bool { return r.Plan.Harmful || len(r.Plan.Warnings) > 0 }
