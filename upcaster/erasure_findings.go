package upcaster

import (
	"cmp"
	"slices"

	"github.com/firndb/firn"
)

const (
	findingsMax         = 100    // in a record
	findingsCountedMax  = 10_000 // while events are read
	findingPositionsMax = 10
)

// findingOrder has the most important kind first.
var findingOrder = []firn.FindingKind{
	firn.FindingUnchecked, firn.FindingValueRemains, firn.FindingValueInActor, firn.FindingStillRead, firn.FindingUnfollowedStep,
	firn.FindingSimilarSubject, firn.FindingNoRule, firn.FindingAddressInActor, firn.FindingUnmatchedPath, firn.FindingUnchangedType,
}

// Why a check is incomplete.
const (
	uncheckedInterrupted = "the erasure was interrupted, and the values that it had replaced by then could not be searched for afterwards"
	uncheckedReplaced    = "some values were replaced earlier without a search for them in the subject's events"
	uncheckedValues      = "there were too many different values to search for all of them"
	uncheckedPlaces      = "replaced values occurred in more places than are listed"
	uncheckedMore        = "there are more findings than are listed"
	uncheckedUpcasting   = "upcasting fails for some events, so they were checked only as stored"
)

// uncheckedForGood are the reasons that a repetition cannot remove, since the values are gone.
var uncheckedForGood = []string{uncheckedInterrupted, uncheckedReplaced, uncheckedValues, uncheckedPlaces}

type findingKey struct {
	kind              firn.FindingKind
	typ, path, detail string
}

func unchecked(why string) findingKey { return findingKey{kind: firn.FindingUnchecked, detail: why} }

// unlisted returns the finding that replaces those of a kind that exceed the limit.
func unlisted(kind firn.FindingKind) findingKey {
	if kind == firn.FindingValueRemains || kind == firn.FindingValueInActor {
		return findingKey{kind: firn.FindingValueRemains, detail: uncheckedPlaces}
	}
	return unchecked(uncheckedMore)
}

// findingSet counts the events of each finding.
type findingSet map[findingKey]*countedFinding

type countedFinding struct {
	firn.ErasureFinding
	refuted bool // it is about all events of a type, and does not hold for one
}

func (s findingSet) note(k findingKey) *countedFinding {
	if s[k] != nil {
		return s[k]
	}
	f := &countedFinding{ErasureFinding: firn.ErasureFinding{Kind: k.kind, Type: k.typ, Path: k.path, Detail: k.detail}}
	if len(s) < findingsCountedMax || k.kind == firn.FindingUnchecked || k.detail == uncheckedPlaces {
		s[k] = f
	} else {
		s.note(unlisted(k.kind))
	}
	return f
}

func (s findingSet) count(k findingKey, e *firn.Event) *countedFinding {
	f := s.note(k)
	f.Events++
	if i, known := slices.BinarySearch(f.Positions, e.Position); e.Position > 0 && !known {
		f.Positions = slices.Insert(f.Positions, i, e.Position)
		f.Positions = f.Positions[:min(len(f.Positions), findingPositionsMax)]
	}
	return f
}

// countUnless counts an event, or else drops the finding for all events.
func (s findingSet) countUnless(refuted bool, k findingKey, e *firn.Event) {
	if refuted {
		s.note(k).refuted = true
	} else {
		s.count(k, e)
	}
}

// list returns the most important findings.
func (s findingSet) list() []firn.ErasureFinding {
	all := s.sorted()
	if len(all) <= findingsMax {
		return all
	}
	s.note(unlisted(all[findingsMax-1].Kind))
	return slices.Clone(s.sorted()[:findingsMax])
}

func (s findingSet) sorted() (all []firn.ErasureFinding) {
	for _, f := range s {
		if !f.refuted {
			all = append(all, f.ErasureFinding)
		}
	}
	slices.SortFunc(all, func(a, b firn.ErasureFinding) int {
		byKind := slices.Index(findingOrder, a.Kind) - slices.Index(findingOrder, b.Kind)
		return cmp.Or(byKind, cmp.Compare(a.Type, b.Type), cmp.Compare(a.Path, b.Path), cmp.Compare(a.Detail, b.Detail))
	})
	return all
}
