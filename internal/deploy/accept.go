package deploy

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/spelling"
)

// A fingerprint is a hash of the changes and of the definitions in force, followed by a short hash for the
// name of each harmful finding and each likely mistake:
//
//	3f9a1c0b7d2e4a61-a1b2c3-d4e5f6
//
// No count goes into it, so appends leave it valid. The names have hashes of their own so that a harm may
// vanish before the plan is applied, and a new one can be named.
var fingerprintForm = regexp.MustCompile(`^[0-9a-f]{16}(-[0-9a-f]{6})*$`)

// IsFingerprint reports whether a text has the form of [Plan.Fingerprint].
func IsFingerprint(text string) bool { return fingerprintForm.MatchString(text) }

// Fingerprint identifies the plan for [Acceptance]. It is "" if there are no changes.
func (p *Plan) Fingerprint() string {
	if len(p.Changes) == 0 {
		return ""
	}
	basis := p.basis()
	var parts []string
	for _, name := range (Acceptance{}).Review(p.Findings, p.Warnings).Names() {
		parts = append(parts, hashOfName(basis, name))
	}
	slices.Sort(parts)
	return strings.Join(append([]string{basis}, slices.Compact(parts)...), "-")
}

func (p *Plan) basis() string {
	var text []byte
	for _, c := range p.Changes {
		text = fmt.Appendf(text, "%s %q %q\n", c.Action, c.Item, c.Text)
		if c.before != nil {
			text = fmt.Appendf(text, "was %q\n", c.before.Text)
		} else if c.Kind == Group {
			text = fmt.Appendf(text, "from %q\n", c.document.textOf("from"))
		}
	}
	for _, item := range p.state.items {
		if item.Kind.isDefinition() {
			text = fmt.Appendf(text, "%q %q %q\n", item, item.Text, item.stored.Numbers)
		}
	}
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%x", sum[:8])
}

func hashOfName(basis, name string) string {
	sum := sha256.Sum256([]byte(basis + name))
	return fmt.Sprintf("%x", sum[:3])
}

// Acceptance is what a pipeline has accepted in advance.
type Acceptance struct {
	Names       []string
	Fingerprint string // of a reviewed plan; "": there is none
}

// Review is what an [Acceptance] leaves open.
type Review struct {
	Harms, Warnings []string // by name, one for each finding or note
	Unused          []string // a message for each accepted name that the plan does not have
	IsOtherPlan     bool     // the fingerprint is for other changes, or other definitions in force

	fingerprint string // that was accepted
	rollsBack   bool   // one of the harms advises against a rollback
}

// Review compares the plan with what is accepted. A plan without changes fits any fingerprint, so that a
// run can be repeated.
func (p *Plan) Review(a Acceptance) Review {
	basis, reviewed := p.basis(), strings.Split(a.Fingerprint, "-")
	r := a.review(p.Findings, p.Warnings, func(name string) bool {
		return slices.Contains(a.Names, name) || reviewed[0] == basis && slices.Contains(reviewed[1:], hashOfName(basis, name))
	})
	r.fingerprint, r.IsOtherPlan = a.Fingerprint, a.Fingerprint != "" && len(p.Changes) > 0 && reviewed[0] != basis
	return r
}

// Review compares some findings and likely mistakes with the accepted names.
func (a Acceptance) Review(findings []dryrun.Finding, warnings []string) Review {
	return a.review(findings, warnings, func(name string) bool { return slices.Contains(a.Names, name) })
}

func (a Acceptance) review(findings []dryrun.Finding, warnings []string, accepts func(name string) bool) (r Review) {
	var used []string
	for i := range findings {
		f := &findings[i]
		if !f.Harmful {
			continue
		}
		names := append(f.CoveredBy(), f.AcceptName())
		if used = append(used, names...); !slices.ContainsFunc(names, accepts) {
			r.Harms, r.rollsBack = append(r.Harms, f.AcceptName()), r.rollsBack || f.Kind == dryrun.Rollback
		}
	}
	for _, note := range warnings {
		name := dryrun.NoteName(note)
		if used = append(used, name); !accepts(name) {
			r.Warnings = append(r.Warnings, name)
		}
	}
	for _, name := range a.Names {
		if slices.Contains(used, name) {
			continue
		}
		message := fmt.Sprintf("--accept %q names nothing in this plan; ", name)
		if near := spelling.Nearest(name, r.Names()); near != "" {
			r.Unused = append(r.Unused, fmt.Sprintf("%sdid you mean %s?", message, near))
		} else {
			r.Unused = append(r.Unused, message+"remove it, or it may accept a later change")
		}
	}
	return r
}

// Names returns those that would accept the rest.
func (r Review) Names() []string { return slices.Compact(slices.Concat(r.Harms, r.Warnings)) }

// String counts what is open, as in "1 harmful effect and 2 likely mistakes".
func (r Review) String() string {
	var parts []string
	if n := uint64(len(r.Harms)); n > 0 {
		parts = append(parts, dryrun.Count(n, "harmful effect"))
	}
	if n := uint64(len(r.Warnings)); n > 0 {
		parts = append(parts, dryrun.Count(n, "likely mistake"))
	}
	return strings.Join(parts, " and ")
}

// Err is the rule for every deployment: it is nil only if each harmful finding and likely mistake is accepted.
func (r Review) Err() error {
	const again = "nothing was changed. Review the plan of a new dry run"
	advice := "Correct the definitions"
	switch {
	case r.IsOtherPlan:
		return firn.Errorf(firn.ErrConflict, "--plan %s was made from other files, or under other definitions in force; %s", r.fingerprint, again)
	case len(r.Names()) == 0:
		return nil
	case r.fingerprint != "":
		return fmt.Errorf("the reviewed plan did not have %s; %s", strings.Join(r.Names(), ", "), again)
	case r.rollsBack:
		advice = "After this rollback, readers could misread events, so change the definitions as the plan says"
	}
	return fmt.Errorf("found %s; nothing was changed. %s, or if this is intended, add --accept %s", r, advice, strings.Join(r.Names(), " --accept "))
}
