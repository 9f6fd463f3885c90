package deploy

import "github.com/firndb/firn/internal/deploy/dryrun"

// Report is a plan as firn apply and the HTTP API write it in JSON.
type Report struct {
	Harmful   bool             `json:"harmful"`
	Sampled   bool             `json:"sampled"`
	Changes   []ReportedChange `json:"changes"`
	Unchanged int              `json:"unchanged"`
	Rebuilt   []string         `json:"rebuilt"`
	Refolded  []string         `json:"refolded"`
	Findings  []dryrun.Finding `json:"findings"`
	Notes     []string         `json:"notes"`
	Unlisted  []string         `json:"unlisted"`

	Warnings    []ReportedWarning `json:"warnings,omitempty"`
	Fingerprint string            `json:"fingerprint,omitzero"`
}

// ReportedWarning is a note on a likely mistake, with its name.
type ReportedWarning struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// ReportedChange is a [Change] in a [Report].
type ReportedChange struct {
	Action Action `json:"action"`
	Kind   Kind   `json:"kind"`
	Name   string `json:"name"`
	File   string `json:"file"`
	Drift  string `json:"drift,omitzero"`
	Diff   string `json:"diff"`
}

// Report describes the plan. None of its lists is nil.
func (p *Plan) Report() Report {
	r := Report{
		Harmful: p.Harms() > 0, Sampled: p.Sampled, Changes: []ReportedChange{}, Unchanged: p.Unchanged,
		Rebuilt: notNil(p.Rebuilt), Refolded: notNil(p.Refolded), Findings: notNil(p.Findings), Notes: append(notNil(p.Warnings), p.Notes...), Unlisted: []string{},
	}
	for i := range r.Findings {
		if f := &r.Findings[i]; f.Harmful {
			f.Name = f.AcceptName()
		}
	}
	for _, note := range p.Warnings {
		r.Warnings = append(r.Warnings, ReportedWarning{dryrun.NoteName(note), note})
	}
	r.Fingerprint = p.Fingerprint()
	for _, c := range p.Changes {
		r.Changes = append(r.Changes, ReportedChange{c.Action, c.Kind, c.Name, c.Place(), c.Drift, c.Diff()})
	}
	for _, item := range p.Unlisted {
		r.Unlisted = append(r.Unlisted, item.String())
	}
	return r
}

func notNil[T any](list []T) []T { return append([]T{}, list...) }
