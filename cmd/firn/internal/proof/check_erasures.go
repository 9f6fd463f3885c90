package proof

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// erasureSteps is what the events in [firn.ErasuresStream] say about one erasure.
type erasureSteps struct {
	Erasure firn.ID            `json:"erasure"`
	Rules   json.RawMessage    `json:"rules,omitempty"`
	Types   []firn.ErasureType `json:"types,omitempty"`
}

func erasureKey(id firn.ID) []byte { return append([]byte{erasuresTable}, id[:]...) }

func (b *recordBook) erasure(id firn.ID) (steps erasureSteps, err error) {
	value, err := b.scratch.Get(erasureKey(id))
	if value == nil {
		return steps, err
	}
	return steps, json.Unmarshal(value, &steps)
}

// addErasureStep ignores a step that it cannot read, which then explains nothing.
func (b *recordBook) addErasureStep(e *firn.Event) error {
	var step erasureSteps
	if json.Unmarshal(e.Data, &step) != nil {
		return nil
	}
	all, err := b.erasure(step.Erasure)
	if err != nil {
		return err
	}
	if all.Rules == nil {
		all.Rules = step.Rules
	}
	for _, t := range step.Types {
		i := slices.IndexFunc(all.Types, func(known firn.ErasureType) bool { return known.Type == t.Type })
		if i < 0 {
			i, all.Types = len(all.Types), append(all.Types, firn.ErasureType{Type: t.Type})
		}
		all.Types[i].Fields = slices.Compact(slices.Sorted(slices.Values(append(all.Types[i].Fields, t.Fields...))))
	}
	return b.scratch.Set(erasureKey(step.Erasure), mustJSON(all))
}

// personalRules is the part of an upcaster that says what an erasure puts where.
type personalRules struct {
	Personal []struct {
		Type              string
		Replace, Metadata map[string]json.RawMessage
	}
}

// fields returns what the erasure has replaced, and by what. A replacement can forge a value as well as
// blank it, so an erasure whose rules are not recorded has none.
func (s *erasureSteps) fields() (all []Field) {
	var rules struct{ Upcasters []personalRules } // as those with a prefix are recorded
	if json.Unmarshal(s.Rules, &rules.Upcasters) != nil && json.Unmarshal(s.Rules, &rules) != nil {
		return nil
	}
	for _, t := range s.Types {
		for _, name := range t.Fields {
			all = append(all, Field{Type: t.Type, Name: name, Values: replacements(rules.Upcasters, t.Type, name)})
		}
	}
	return all
}

func replacements(upcasters []personalRules, typ, field string) (values []json.RawMessage) {
	path, isMetadata := strings.CutPrefix(field, "metadata ")
	for _, u := range upcasters {
		for _, rule := range u.Personal {
			value := rule.Replace[path]
			if isMetadata {
				value = rule.Metadata[path]
			}
			isKnown := slices.ContainsFunc(values, func(v json.RawMessage) bool { return bytes.Equal(v, value) })
			if rule.Type == typ && value != nil && !isKnown {
				values = append(values, value)
			}
		}
	}
	return values
}

// erasure is what one erasure has done to one stream.
type erasure struct {
	record  // the last, with the revisions of all
	fields  []Field
	changed Finding // its events, and the fields of their types
}

// erasuresOf returns the erasures in a stream's records, by their first revision.
func (b *recordBook) erasuresOf(records []record) ([]*erasure, error) {
	var all []*erasure
	byID := map[firn.ID]*erasure{}
	for _, r := range records {
		if !r.replacesEvents() {
			continue
		}
		if known := byID[r.Erased.Erasure]; known != nil {
			r.Erased.First, r.Erased.Last = min(r.Erased.First, known.Erased.First), max(r.Erased.Last, known.Erased.Last)
			known.record = r
			continue
		}
		steps, err := b.erasure(r.Erased.Erasure)
		if err != nil {
			return nil, err
		}
		byID[r.Erased.Erasure] = &erasure{record: r, fields: steps.fields()}
		all = append(all, byID[r.Erased.Erasure])
	}
	slices.SortStableFunc(all, func(a, b *erasure) int { return cmp.Compare(a.Erased.First, b.Erased.First) })
	return all, nil
}

// fieldsOf returns what the erasure may have replaced in events of a type.
func (e *erasure) fieldsOf(typ string) []Field {
	if e.Type == typeSchedulesErased {
		return []Field{{Type: typ, Name: "correlation id"}, {Type: typ, Name: "causation id"}}
	}
	return slices.DeleteFunc(slices.Clone(e.fields), func(f Field) bool { return f.Type != typ })
}

// add counts an event in the erasure's finding. It reports whether the erasure can have changed it.
func (e *erasure) add(o *observation) bool {
	fields := e.fieldsOf(o.stored.typ)
	if len(fields) == 0 || o.place().position > e.Position && e.Trust != disputedRecord {
		return false
	}
	if !slices.ContainsFunc(e.changed.Fields, func(f Field) bool { return f.Type == o.stored.typ }) {
		e.changed.Fields = append(e.changed.Fields, fields...)
	}
	e.changed.add(o.place())
	return true
}

// result returns the erasure's finding. If its events are no longer in the store, that has none, and
// all of its fields: readers saw the replacements until then.
func (e *erasure) result() *Finding {
	f := e.changed
	if f.Events == 0 {
		f.FirstRevision, f.LastRevision, f.Fields = e.Erased.First, e.Erased.Last, e.fields
	}
	f.Subject = e.Erased.Subject
	return f.explainedBy(Erased, &e.record, describeErasure(f.Subject, f.Fields))
}

// describeErasure returns a text such as: customer:78, in OrderPlaced: /name = "", tag mail.
func describeErasure(subject string, fields []Field) string {
	var text strings.Builder
	text.WriteString(cmp.Or(subject, "the ids of erased or purged schedules"))
	for i, f := range fields {
		if i == 0 || f.Type != fields[i-1].Type {
			text.WriteString("; in " + f.Type + ": ")
		} else {
			text.WriteString(", ")
		}
		text.WriteString(f.Name)
		separator := " = "
		for _, value := range f.Values {
			text.WriteString(separator + string(value))
			separator = " or "
		}
	}
	return text.String()
}
