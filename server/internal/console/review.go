package console

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/planned"
	"github.com/firndb/firn/internal/shell"
)

// review is the step between the editor and saving. It shows the plan, and asks.
type review struct {
	Editor   *editor
	Name     string               // under which the text is saved
	expect   string               // the version of that name that it replaces, or "none"
	versions []jsonapi.Definition // of that name, the newest first
	Replace  string               // see [editor.Replacement]; "": the viewer has not chosen to replace a newer version

	Plan        *plan
	PlanProblem error // why there is no plan
}

// reviewAndSave saves the text if the viewer has confirmed its plan, and otherwise shows the plan.
func (e *editor) reviewAndSave(v *visit) (_ answer, err error) {
	r := &review{Editor: e, expect: e.Expect}
	if r.Name, err = e.nameToSave(); err != nil {
		return nil, err
	}
	if replaced, ok := strings.CutPrefix(v.param("replace"), r.Name+" "); ok {
		r.expect, r.Replace = replaced, v.param("replace")
	} else if e.creates(r.Name) {
		r.expect = "none"
	}
	return confirm(v, r)
}

func (r *review) readVersions(v *visit) (err error) {
	r.versions, err = v.versions(r.Editor.Kind, r.Name)
	return ignore(err, firn.ErrNotFound)
}

func (r *review) isSaved() bool {
	return len(r.versions) > 0 && string(r.versions[0].Source) == r.Editor.Source
}

// checkVersion puts a newer version beside the viewer's text, so that the next save replaces it knowingly.
func (r *review) checkVersion() error {
	e := r.Editor
	if len(r.versions) == 0 || expectationOf(r.versions[0]) == r.expect || r.isSaved() {
		return nil
	}
	e.Newer = &r.versions[0]
	if e.creates(r.Name) {
		return firn.Errorf(firn.ErrConflict, "nothing was saved: there is a %s named %s already; choose another name, or replace it", e.Noun(), r.Name)
	}
	return firn.Errorf(firn.ErrConflict, "nothing was saved: the %s %s has a newer version", e.Noun(), r.Name)
}

func (r *review) ask(v *visit) (page, error) {
	if err := r.readVersions(v); err != nil {
		return page{}, err
	}
	if err := r.checkVersion(); err != nil {
		return page{}, err
	}
	if r.isSaved() {
		r.Plan = new(plan) // firn apply would move a lenient definition, but saving does not
	} else if r.Plan, r.PlanProblem = r.Editor.plan(v); r.Plan != nil {
		r.Plan.Asks = true
		for _, w := range r.Plan.Warnings {
			r.Plan.Notes = slices.DeleteFunc(r.Plan.Notes, func(note string) bool { return note == w.Text })
		}
	}
	if r.mayBeInvalid() {
		if err := r.Editor.check(v); isAny(err, firn.ErrInvalid, firn.ErrProgram) {
			return page{}, err // the editor marks its lines
		}
	}
	return page{template: "review", data: r, Title: "Save " + r.Name, Section: "definitions", Address: r.Editor.address()}, nil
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

func (r *review) apply(v *visit, plan string) (answer, error) {
	request := map[string]any{"source": r.Editor.Source, "expect": r.expect, "accept": v.r.Form["accept"], "plan": strings.TrimPrefix(plan, noBasis)}
	saved, err := send[jsonapi.Definition](v, http.MethodPut, definitionRoute(r.Editor.Kind, r.Name), request)
	if err == nil {
		return r.showSaved(v, &saved), nil
	}
	if _, isOpen := errors.AsType[*jsonapi.UnacceptedError](err); isOpen {
		return nil, firn.Errorf(firn.ErrConflict, "nothing was saved, because the plan has an effect that you have not accepted; check it again")
	}
	if !isAny(err, firn.ErrConflict, firn.ErrAlreadyExists, firn.ErrNotFound) {
		return nil, err
	}
	if r.readVersions(v) == nil && r.isSaved() { // the form was sent twice
		return r.showSaved(v, &r.versions[0]), nil
	}
	return nil, planned.Outdated("a definition has changed")
}

func (r *review) showSaved(v *visit, saved *jsonapi.Definition) answer {
	e := r.Editor
	if saved.Affected == nil || len(saved.Affected.Notes) == 0 {
		return redirect(link("definition", params{"kind": e.Kind, "name": saved.Name}))
	}
	e.Saved, e.Name, e.Expect = saved, saved.Name, expectationOf(*saved)
	_ = r.readVersions(v) // the page can do without them
	e.compare(r.versions)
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
