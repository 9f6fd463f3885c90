package deploy

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"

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
	for _, name := range p.names() {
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

// names returns those of the harmful findings and of the likely mistakes.
func (p *Plan) names() (all []string) {
	for i := range p.Findings {
		if f := &p.Findings[i]; f.Harmful {
			all = append(all, f.AcceptName())
		}
	}
	for _, note := range p.Warnings {
		all = append(all, dryrun.NoteName(note))
	}
	return all
}

// Named yields the name and the text of each harmful finding and each likely mistake.
func (p *Plan) Named() iter.Seq2[string, string] {
	return func(yield func(name, text string) bool) {
		for i := range p.Findings {
			if f := &p.Findings[i]; f.Harmful && !yield(f.AcceptName(), f.String()) {
				return
			}
		}
		for _, note := range p.Warnings {
			if !yield(dryrun.NoteName(note), note) {
				return
			}
		}
	}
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
}

// Review compares the plan with what is accepted. A plan without changes fits any fingerprint, so that a
// run can be repeated.
func (p *Plan) Review(a Acceptance) (r Review) {
	basis, reviewed := p.basis(), strings.Split(a.Fingerprint, "-")
	r.IsOtherPlan = a.Fingerprint != "" && len(p.Changes) > 0 && reviewed[0] != basis
	used := p.names()
	accepts := func(name string) bool {
		return slices.Contains(a.Names, name) || reviewed[0] == basis && slices.Contains(reviewed[1:], hashOfName(basis, name))
	}
	for i := range p.Findings {
		f := &p.Findings[i]
		used = append(used, f.CoveredBy()...)
		if f.Harmful && !accepts(f.AcceptName()) && !slices.ContainsFunc(f.CoveredBy(), accepts) {
			r.Harms = append(r.Harms, f.AcceptName())
		}
	}
	for _, note := range p.Warnings {
		if name := dryrun.NoteName(note); !accepts(name) {
			r.Warnings = append(r.Warnings, name)
		}
	}
	for _, name := range a.Names {
		if slices.Contains(used, name) {
			continue
		}
		message := fmt.Sprintf("--accept %q names nothing in this plan; ", name)
		if near := spelling.Nearest(name, slices.Concat(r.Harms, r.Warnings)); near != "" {
			r.Unused = append(r.Unused, fmt.Sprintf("%sdid you mean %s?", message, near))
		} else {
			r.Unused = append(r.Unused, message+"remove it, or it may accept a later change")
		}
	}
	return r
}
