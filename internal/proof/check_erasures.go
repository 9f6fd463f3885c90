package proof

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// erasure is what one erasure has done to one stream.
type erasure struct {
	record    // the last, with the revisions of all
	fields    []Field
	requested time.Time // if a restore has repeated it

	changed  Finding // its events, and the fields of their types
	overlaps bool    // another erasure has one of these events too
}

// erasuresOf returns the erasures in a stream's records, by their first revision.
func (x *explanation) erasuresOf(ctx context.Context, records []record) ([]*erasure, error) {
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
		steps, err := x.records.erasure(r.Erased.Erasure)
		if err == nil && steps.Rules == nil && steps.Types != nil { // it was requested before the compared positions
			if err = x.readEarlier(ctx, firn.ErasuresStream); err == nil {
				steps, err = x.records.erasure(r.Erased.Erasure)
			}
		}
		if err != nil {
			return nil, err
		}
		byID[r.Erased.Erasure] = &erasure{record: r, fields: steps.fields(), requested: steps.Requested}
		all = append(all, byID[r.Erased.Erasure])
	}
	slices.SortStableFunc(all, func(a, b *erasure) int { return cmp.Compare(a.Erased.First, b.Erased.First) })
	return all, nil
}

// add counts an event in the erasure's finding. It reports whether the erasure can have changed it.
func (e *erasure) add(o *observation) bool {
	if o.place().position > e.Position && e.Trust != disputedRecord {
		return false
	}
	isOfType := func(f Field) bool { return f.Type == o.stored.typ }
	if !slices.ContainsFunc(e.changed.Fields, isOfType) {
		known := len(e.changed.Fields)
		for _, f := range e.fields {
			if isOfType(f) {
				e.changed.Fields = append(e.changed.Fields, f)
			}
		}
		if o.place().stream == firn.SchedulesStream {
			e.changed.Fields = append(e.changed.Fields, Field{Type: o.stored.typ, Name: "correlation id"}, Field{Type: o.stored.typ, Name: "causation id"})
		}
		if e.Type == firn.TypeMetadata && o.stored.typ == firn.TypeMetadata {
			e.changed.Fields = append(e.changed.Fields, Field{Type: o.stored.typ, Name: "data"})
		}
		if len(e.changed.Fields) == known {
			return false
		}
	}
	e.changed.add(o.place())
	return true
}

// isAfter reports whether the erasure came after a seal. A disputed record's position says nothing.
func (e *erasure) isAfter(sealedAt firn.Position) bool {
	return e.Position > sealedAt || e.Trust == disputedRecord
}

// result returns the erasure's finding. If none of its events was compared, that has all of its fields.
func (e *erasure) result() *Finding {
	f := e.changed
	if f.Events == 0 {
		f.FirstRevision, f.LastRevision, f.Fields = e.Erased.First, e.Erased.Last, e.fields
	}
	f.Subject = e.Erased.Subject
	what := f.Subject
	switch e.Type {
	case typeSchedulesErased:
		what = "the ids of erased or purged schedules"
	case firn.TypeMetadata:
		what = "the metadata of an erased stream"
	case typeFinished:
		what = "one of the erasures that a restore has repeated or resumed"
	}
	detail := what + describeFields(f.Fields) + repetition(e.requested)
	if e.overlaps {
		detail += "; some of these events may be those of another erasure"
	}
	return f.explainedBy(Erased, &e.record, detail)
}

func repetition(requested time.Time) string {
	if requested.IsZero() {
		return ""
	}
	return "; a restore has repeated this erasure of " + jsonline.FormatTime(requested)
}

// describeFields returns a text such as: ; in OrderPlaced: /name = "", tag mail.
func describeFields(fields []Field) string {
	var text strings.Builder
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
