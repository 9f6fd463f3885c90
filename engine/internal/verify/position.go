package verify

import (
	"context"
	"slices"
)

// Position says how far a check has come, so that it can continue in a later state of the same
// store. The zero value, and any whose Step is not known, is the beginning.
//
// It holds only counts, because keys have users' names. A count cannot skip anything: a store
// never renumbers its layers, and never deletes a key of its index or a state of life. New keys
// only make the check repeat some of its work.
type Position struct {
	Step string `json:"step,omitempty"`
	Done uint64 `json:"done,omitempty"` // layers, streams or states; in stepTables, the next file's number

	// LastTable is the number of the newest file when stepTables began.
	LastTable uint64 `json:"last_table,omitempty"`
}

// Course says where a check begins, and who is told of its progress. The zero value checks everything.
type Course struct {
	From Position

	// Reached is called between two pieces of work, as long as no fault was found. Everything
	// before the position is intact. An error ends the check. It may be nil.
	// If the check must read keys again to find From, it reports From once more afterwards.
	Reached func(Position) error
}

func (c Course) reach(p Position) error {
	if c.Reached == nil {
		return nil
	}
	return c.Reached(p)
}

// The first steps. A step's name is stored, so it is never used for another check.
const (
	stepTables = "tables"
	stepLayers = "layers"
)

// step is one pass over the keys.
type step struct {
	name string // "": later steps need its results, so it is never skipped
	run  func(*verifier, context.Context) error
}

var steps = []step{
	{"", (*verifier).prefixes},
	{"", (*verifier).objects},
	{"", (*verifier).beginTags},
	{"", (*verifier).pendingErased},
	{"", (*verifier).listLayers},
	{stepLayers, (*verifier).layers},
	{"streams", (*verifier).streams},
	{"", (*verifier).loadTail},
	{"lives", (*verifier).lives},
	{"replacements", (*verifier).replacements},
	{"definitions", (*verifier).definitions},
	{"groups", (*verifier).groups},
	{"snapshots", (*verifier).snapshots},
	{"schedules", (*verifier).schedules},
	{"tags", (*verifier).tags},
}

// stepIndex returns the position's place in steps, or -1 if it is before all of them.
func (p Position) stepIndex() int {
	return slices.IndexFunc(steps, func(s step) bool { return s.name != "" && s.name == p.Step })
}

// SkipsEvents reports whether a check that begins here leaves out events. It then cannot
// compare the sums over all of them: the store's totals, and the postings of the tag index.
func (p Position) SkipsEvents() bool {
	if p.Step == stepLayers {
		return p.Done > 0
	}
	return p.stepIndex() >= 0
}

// runSteps runs the steps that are left.
func (v *verifier) runSteps(ctx context.Context) error {
	first := v.course.From.stepIndex()
	v.skippedSome = v.course.From.SkipsEvents()
	for i, s := range steps {
		if s.name != "" && i < first {
			continue
		}
		v.step, v.skip = s.name, 0
		if i == first {
			v.skip = v.course.From.Done
		}
		if s.name != "" {
			if err := v.reach(v.skip); err != nil {
				return err
			}
		}
		if err := s.run(v, ctx); err != nil {
			return err
		}
	}
	return nil
}

// reach reports that so many items of the current step are checked.
func (v *verifier) reach(done uint64) error {
	if err := v.stopped(); err != nil || len(v.report.Faults) > 0 {
		return err
	}
	return v.course.reach(Position{Step: v.step, Done: done})
}
