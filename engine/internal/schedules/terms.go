package schedules

import (
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/record"
)

// Search selects the schedules to which any of its fields applies.
type Search struct {
	Rules *match.Rules // derive tags, whether or not they are in force

	Stream        string   // it appends to this one; "": none
	EventTags     []string // one of its events has one, stored or derived
	ConditionTags []string // one of its conditions names one
	Set           []firn.Position

	// Straddles is a prefix. The schedule appends both within and outside it, and a condition names a tag.
	Straddles string
}

// term is a hash of something by which a schedule is found. Its lowest byte is 0.
type term uint32

// The kinds of terms.
const (
	termStream = iota
	termEventTag
	termConditionTag
	termBranch // what the names of a schedule's streams have in common, and the next byte of one
)

func newTerm(kind uint64, text string) term { return term(xxhash.Sum64String(text)+kind) << 8 }

// terms returns them sorted.
func (s *Search) terms() (all []term) {
	if s.Stream != "" {
		all = append(all, newTerm(termStream, s.Stream))
	}
	for _, tag := range s.EventTags {
		all = append(all, newTerm(termEventTag, tag))
	}
	for _, tag := range s.ConditionTags {
		all = append(all, newTerm(termConditionTag, tag))
	}
	for i := range len(s.Straddles) {
		all = append(all, newTerm(termBranch, s.Straddles[:i+1]))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// scheduleTerms are the terms of one schedule.
type scheduleTerms struct {
	set      firn.Position
	terms    []term
	namesTag bool // in a condition
}

func (t *scheduleTerms) add(kind uint64, texts ...string) {
	for _, text := range texts {
		t.terms = append(t.terms, newTerm(kind, text))
	}
}

func (t *scheduleTerms) addWrites(writes []command.Write, rules *match.Rules) error {
	for _, w := range writes {
		for _, encoded := range w.Records {
			d, err := record.ParseDraft(encoded)
			if err != nil {
				return err
			}
			t.add(termEventTag, d.Tags.Strings()...)
			for _, derivation := range rules.Derivations {
				t.add(termEventTag, derivation.Tags(string(w.Stream), &d)...)
			}
		}
	}
	for _, c := range command.Conditions(writes) {
		for _, item := range c.FailIfEventsMatch {
			t.add(termConditionTag, item.Tags...)
			t.namesTag = t.namesTag || len(item.Tags) > 0
		}
	}
	streams := streamsOf(writes)
	t.add(termStream, streams...)
	if t.namesTag && len(streams) > 1 {
		t.addBranches(streams)
	}
	return nil
}

func (t *scheduleTerms) addBranches(sorted []string) {
	first, last, common := sorted[0], sorted[len(sorted)-1], 0
	for common < len(first) && first[common] == last[common] {
		common++
	}
	for _, stream := range sorted {
		if len(stream) > common {
			t.add(termBranch, stream[:common+1])
		}
	}
}
