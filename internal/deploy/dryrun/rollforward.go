package dryrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// RollForward has the steps that restore the old shapes of all rolled-back types of an upcaster.
type RollForward struct {
	Upcaster string            `json:"upcaster"`
	Steps    []string          `json:"steps"`             // each is one line of YAML
	Versions map[string]uint32 `json:"versions"`          // that readers then get, by type
	Missing  []string          `json:"missing,omitempty"` // types whose steps the user must write
}

// RollbackFindings returns those of finished checks. The last one of an upcaster has its steps.
// All are harmful, because a plan sees neither applications nor the states after a schedule fires.
func RollbackFindings(checks []*RollbackCheck) (findings []Finding) {
	forward, last := mustRollForward(checks), map[string]int{}
	for _, c := range forward {
		last[c.Upcaster] = len(findings)
		findings = append(findings, c.result())
	}
	for name, i := range last {
		findings[i].RollForward = rollForwardOf(name, forward)
	}
	for _, c := range checks {
		if c.unknown != nil && !slices.Contains(forward, c) {
			findings = append(findings, c.result())
		}
	}
	return findings
}

// mustRollForward returns the checks that found a newer shape, and those whose steps stay with theirs.
func mustRollForward(checks []*RollbackCheck) []*RollbackCheck {
	forward := slices.DeleteFunc(slices.Clone(checks), func(c *RollbackCheck) bool { return !c.HasNew() })
	for i := 0; i < len(forward); i++ {
		for _, c := range checks {
			if c.SharesUpcaster(forward[i].Rollback) && !slices.Contains(forward, c) {
				forward = append(forward, c)
			}
		}
	}
	return forward
}

// rollForwardOf returns nil if there are no steps to offer.
func rollForwardOf(upcaster string, checks []*RollbackCheck) *RollForward {
	r := &RollForward{Upcaster: upcaster, Versions: map[string]uint32{}}
	for _, c := range checks {
		switch {
		case c.Upcaster != upcaster:
		case c.noForward != nil || c.unknown != nil:
			r.Missing = append(r.Missing, c.Type)
		default:
			r.Steps, r.Versions[c.Type] = append(r.Steps, c.forward.Steps...), c.forward.Version
		}
	}
	if r.Steps == nil {
		return nil
	}
	return r
}

func (c *RollbackCheck) result() Finding {
	if c.unknown != nil {
		text := fmt.Sprintf("this rolls back %s, and it is unknown whether events have the newer shape: %s", c.Rollback, reasonOf(c.unknown))
		return Finding{Kind: Unchecked, Subject: c.finding.Subject, Harmful: true, Text: text}
	}
	f := c.finding
	f.Harmful, f.Text = true, fmt.Sprintf("this rolls back %s, but %s. %s", c.Rollback, c.obstacle(), c.advice())
	if c.HasNew() && !c.hasOld {
		f.Text += ". No event has the old shape, so accept this only if all readers and writers stay with the newer one"
	}
	return f
}

func (c *RollbackCheck) obstacle() string {
	var holders []string
	if c.finding.Changed > 0 {
		holders = append(holders, Count(c.finding.Changed, "stored event"))
	}
	if c.schedules > 0 {
		holders = append(holders, Count(c.schedules, "schedule"))
	}
	switch {
	case holders == nil:
		return "its upcaster must stay for another type"
	case c.OnlyVersion():
		return strings.Join(holders, " and ") + " would keep the newer version"
	}
	return strings.Join(holders, " and ") + " would keep the newer shape"
}

func (c *RollbackCheck) advice() string {
	switch {
	case c.OnlyVersion():
		return fmt.Sprintf("The data is the same, and only the version differs. Keep the upcaster %s with these steps if typed clients read the type", c.Upcaster)
	case c.noForward != nil:
		return fmt.Sprintf("Roll forward instead: keep the steps of the upcaster %s, and write a further one that restores the old shape. Firn cannot derive it: %v", c.Upcaster, c.noForward)
	case c.forward.Steps == nil:
		return fmt.Sprintf("Keep the upcaster %s: its steps already restore the old shape", c.Upcaster)
	case c.leavesEmpty:
		return "Roll forward instead; the objects that a move has created then stay, empty"
	}
	return "Roll forward instead"
}

// Instructions returns the lines that tell a person what to do.
func (r *RollForward) Instructions() []string {
	var versions []string
	for _, typ := range slices.Sorted(maps.Keys(r.Versions)) {
		versions = append(versions, fmt.Sprintf("%s version %d", typ, r.Versions[typ]))
	}
	add := "the following"
	if r.Missing != nil {
		add += " and your own steps for " + strings.Join(r.Missing, " and ")
	}
	lines := []string{
		fmt.Sprintf("1. Deploy typed clients that also declare and handle %s, with the old fields.", strings.Join(versions, " and ")),
		fmt.Sprintf("2. Keep the upcaster %s with all its steps, add %s, and apply it with the reverted folds and views:", r.Upcaster, add),
	}
	for _, step := range r.Steps {
		lines = append(lines, "  - "+step)
	}
	return lines
}
