package proof

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// erasureSteps is what one or all events in [firn.ErasuresStream] say about an erasure.
type erasureSteps struct {
	Erasure   firn.ID                           `json:"erasure"`
	Subject   string                            `json:"subject,omitempty"`
	Rules     json.RawMessage                   `json:"rules,omitempty"`
	Requested time.Time                         `json:"requested,omitzero"` // only if a restore has repeated it
	Types     []firn.ErasureType                `json:"types,omitempty"`
	Findings  []struct{ Kind firn.FindingKind } `json:"findings,omitempty"`
}

// erasureStepOf ignores a step that it cannot read, which then explains nothing.
func erasureStepOf(e *firn.Event) (step erasureSteps, ok bool) {
	isStep := e.Stream == firn.ErasuresStream && slices.Contains([]string{typeRequested, typeApplied, typeFinished}, e.Type)
	if !isStep || json.Unmarshal(e.Data, &step) != nil {
		return erasureSteps{}, false
	}
	return step, true
}

// mayLackRecords reports whether a restore may have repeated or resumed the erasure. A backup that is cut
// short has the events as they were erased later, so the erasure finds nothing to replace, and names none.
func (s *erasureSteps) mayLackRecords() bool {
	isUnchecked := slices.ContainsFunc(s.Findings, func(f struct{ Kind firn.FindingKind }) bool { return f.Kind == firn.FindingUnchecked })
	return !s.Requested.IsZero() || isUnchecked
}

// merge adds another step, which may be an earlier one.
func (s *erasureSteps) merge(step *erasureSteps) {
	if s.Rules == nil && s.Requested.IsZero() {
		s.Subject, s.Rules, s.Requested = step.Subject, step.Rules, step.Requested
	}
	if step.Findings != nil {
		s.Findings = step.Findings
	}
	for _, t := range step.Types {
		i := slices.IndexFunc(s.Types, func(known firn.ErasureType) bool { return known.Type == t.Type })
		if i < 0 {
			i, s.Types = len(s.Types), append(s.Types, firn.ErasureType{Type: t.Type})
		}
		s.Types[i].Fields = slices.Compact(slices.Sorted(slices.Values(append(s.Types[i].Fields, t.Fields...))))
	}
}

// upcasterRules is the part of an upcaster that says what an erasure puts where.
type upcasterRules struct {
	Personal []struct {
		Type, Data        string
		Replace, Metadata map[string]json.RawMessage
		Tags              []string
	}
}

// ruledFields adds all that the erasure's rules can replace to a list of fields.
func (s *erasureSteps) ruledFields(all []Field) []Field {
	var rules struct{ Upcasters []upcasterRules } // as those with a prefix are recorded
	if json.Unmarshal(s.Rules, &rules.Upcasters) != nil && json.Unmarshal(s.Rules, &rules) != nil {
		return all
	}
	for _, u := range rules.Upcasters {
		for _, rule := range u.Personal {
			values := map[string]json.RawMessage{}
			maps.Copy(values, rule.Replace)
			for path, value := range rule.Metadata {
				values["metadata "+path] = value
			}
			for _, key := range rule.Tags {
				values["tag "+key] = nil
			}
			if rule.Data != "" {
				values["data"] = nil
			}
			for name, value := range values {
				all = withField(all, Field{Type: rule.Type, Name: name}, value)
			}
		}
	}
	return all
}

func compareFields(a, b Field) int {
	return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name))
}

// withField adds a field to a sorted list, and a value to the field unless that is nil.
func withField(all []Field, f Field, value json.RawMessage) []Field {
	i, found := slices.BinarySearchFunc(all, f, compareFields)
	if !found {
		all = slices.Insert(all, i, f)
	}
	if value != nil && !slices.ContainsFunc(all[i].Values, func(v json.RawMessage) bool { return bytes.Equal(v, value) }) {
		all[i].Values = append(all[i].Values, value)
	}
	return all
}

// fields returns what the erasure has replaced, and by what. A replacement can forge a value as well as
// blank it, so an erasure whose rules are not recorded has none.
func (s *erasureSteps) fields() (all []Field) {
	ruled := s.ruledFields(nil)
	if ruled == nil {
		return nil
	}
	for _, t := range s.Types {
		for _, name := range t.Fields {
			f := Field{Type: t.Type, Name: name}
			if i, found := slices.BinarySearchFunc(ruled, f, compareFields); found {
				f = ruled[i]
			}
			all = append(all, f)
		}
	}
	return all
}
