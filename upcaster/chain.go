package upcaster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// chain has the steps of one type. Each step starts at the version where the
// previous one ends.
type chain struct {
	first uint32  // the version at which the first step starts
	steps []*link // the step from version first+i
}

// link is a step in its chain.
type link struct {
	*step
	target *chain // the chain of the type that the step results in; nil: that type has no steps
}

// at returns the step that starts at a version, or nil.
func (c *chain) at(version uint32) *link {
	if c == nil || version < c.first || version-c.first >= uint32(len(c.steps)) {
		return nil
	}
	return c.steps[version-c.first]
}

// end returns the version after the last step. Events of this version or a
// later one need no step.
func (c *chain) end() uint32 { return c.first + uint32(len(c.steps)) }

// fault says why steps cannot be joined.
type fault struct {
	step *step
	why  string
}

// join makes the chains of all types. Each step must lead to a later version or
// another type.
func join(steps []*step) (map[string]*chain, []fault) {
	var faults []fault
	sorted := slices.Clone(steps)
	slices.SortStableFunc(sorted, func(a, b *step) int {
		return cmp.Or(strings.Compare(a.typ, b.typ), cmp.Compare(a.from, b.from))
	})
	chains := map[string]*chain{}
	for _, s := range sorted {
		c := chains[s.typ]
		if c == nil {
			c = &chain{first: s.from}
			chains[s.typ] = c
		}
		switch {
		case s.from < c.end():
			faults = append(faults, fault{s, fmt.Sprintf("two steps begin at version %d of %q%s", s.from, clip(s.typ), others(c.at(s.from).step, s))})
		case s.from > c.end():
			faults = append(faults, fault{s, fmt.Sprintf("a step is missing: none leads from version %d of %q to version %d, where %s begins", c.end(), clip(s.typ), s.from, s)})
			c.first, c.steps = s.from, nil // continue to look for faults from here
			fallthrough
		default:
			c.steps = append(c.steps, &link{step: s})
		}
	}
	if len(faults) > 0 {
		return nil, faults
	}
	for _, s := range sorted {
		l := chains[s.typ].at(s.from)
		if l.target = chains[s.becomes()]; l.target != nil && s.to < l.target.first {
			faults = append(faults, fault{s, fmt.Sprintf("a step is missing: %s leads to version %d of %q, whose first step begins at version %d", s, s.to, clip(s.becomes()), l.target.first)})
		}
	}
	return chains, append(faults, circles(sorted, chains)...)
}

// others names the two definitions of conflicting steps, if they differ.
func others(a, b *step) string {
	if a.upcaster == b.upcaster {
		return ""
	}
	return fmt.Sprintf(" (of the upcasters %s and %s)", a.upcaster, b.upcaster)
}

// circles finds steps that lead back to where they started. Versions never
// decrease, so only renamed types can form a circle.
func circles(steps []*step, chains map[string]*chain) []fault {
	var faults []fault
	done := map[*link]bool{}
	for _, s := range steps {
		var way []*link
		for l := chains[s.typ].at(s.from); l != nil && !done[l]; l = l.target.at(l.to) {
			if i := slices.Index(way, l); i >= 0 {
				names := ""
				for _, on := range way[i:] {
					names += fmt.Sprintf("%q, ", clip(on.typ))
				}
				faults = append(faults, fault{l.step, fmt.Sprintf("the type renames form a cycle: %sand back to %q", names, clip(l.typ))})
				break
			}
			way = append(way, l)
		}
		for _, l := range way {
			done[l] = true
		}
	}
	return faults
}
