package console

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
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
	PlanProblem error  // why there is no plan
	Basis       string // see readBasis
	Stale       bool   // the viewer has confirmed a plan with another basis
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
	if err := r.readBasis(v); err != nil {
		return nil, err
	}
	confirmed := v.param("do") == "confirm"
	if confirmed && v.param("basis") == r.Basis {
		return r.save(v)
	}
	r.Stale = confirmed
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

// readBasis hashes the text and the versions of all definitions, since any of them can change a plan.
func (r *review) readBasis(v *visit) error {
	basis := fmt.Appendf(nil, "%s %q %q", r.Editor.Kind, r.Name, r.Editor.Source)
	for _, kind := range definitionKinds {
		inForce, err := v.definitions(kind.Kind)
		if err != nil {
			return err
		}
		for _, d := range inForce {
			basis = fmt.Appendf(basis, " %s %q %d", kind.Kind, d.Name, d.Version)
		}
	}
	sum := sha256.Sum256(basis)
	r.Basis = hex.EncodeToString(sum[:])
	return nil
}

func (r *review) ask(v *visit) (answer, error) {
	r.Plan, r.PlanProblem = r.Editor.plan(v, "save-all")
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
	request := map[string]any{"source": r.Editor.Source, "expect": r.expect}
	if v.param("weaken") != "" {
		request["weaken"] = true
	}
	saved, err := send[jsonapi.Definition](v, http.MethodPut, definitionRoute(r.Editor.Kind, r.Name), request)
	if err == nil {
		return r.showSaved(&saved), nil
	}
	if isAny(err, firn.ErrConflict, firn.ErrAlreadyExists, firn.ErrNotFound) {
		if readErr := r.readVersions(v); readErr == nil && r.hasNewerVersion() {
			return r.showNewerVersion()
		}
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

// IsRisky reports whether the change is harmful, or may be.
func (r *review) IsRisky() bool { return r.Plan == nil || r.Plan.Harmful }

// Weakens reports whether the plan shows that a fold loses protections. Only then may saving remove them.
func (r *review) Weakens() bool { return r.Plan != nil && deploy.Weakens(r.Plan.Findings) }
