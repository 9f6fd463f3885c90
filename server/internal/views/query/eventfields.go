package query

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/internal/noevents"
)

// A statement fails if it reads a field of the data that the definitions rule out. Some events may have
// the field all the same, such as those that are older than their schema. So it answers if an event that
// it has read has the field, or one of the oldest.
const oldestEventsChecked = 1000

// absentField is such a field, which no event has shown so far.
type absentField struct {
	*namecheck.Absence
	path, types, categories []string
}

// findAbsentFields asks at each run, since cached statements outlive definitions and arguments.
func (r *run) findAbsentFields() {
	for _, read := range r.rewritten.DataReads {
		types, categories := read.Selected(r.SQLQuery)
		for _, path := range read.Paths {
			var proof *namecheck.Absence
			isPossible := slices.ContainsFunc(types, func(typ string) bool {
				proof = r.who.Absence(r.engine, categories, typ, path)
				return proof == nil || r.ctx.Err() != nil
			})
			isMeant := func(other []string) bool { return proof.Renamed && slices.Equal(other, proof.Meant) }
			if !isPossible && proof != nil && !slices.ContainsFunc(read.Paths, isMeant) { // with both names, it provides for both
				r.absent = append(r.absent, absentField{proof, path, types, categories})
			}
		}
	}
}

// noteFields forgets the absent fields that an event has.
func (r *run) noteFields(e *firn.Event) {
	if len(r.absent) == 0 {
		return
	}
	data, err := rawjson.Parse(e.Data, len(e.Data))
	r.absent = slices.DeleteFunc(r.absent, func(f absentField) bool {
		var text strings.Builder
		for _, name := range f.path {
			text.WriteString("/" + rawjson.EscapeToken(name))
		}
		pointer, _ := rawjson.ParsePointer(text.String()) // its names are escaped
		return err == nil && slices.Contains(f.types, e.Type) && data.Get(pointer) != nil
	})
}

func (r *run) checkAbsentFields() error {
	for len(r.absent) > 0 {
		f := r.absent[0]
		q := firn.Query{All: true, Types: f.types, Limit: oldestEventsChecked}
		if len(f.categories) == 1 && firn.CheckCategory(f.categories[0]) == nil {
			q.All, q.Category = false, f.categories[0]
		}
		for e, err := range r.who.Read(r.ctx, r.store, q) {
			if err != nil && !noevents.Is(err) {
				return r.failScan(err)
			}
			if e.Fault == nil {
				r.noteFields(&e)
			}
			if len(r.absent) == 0 {
				return nil
			}
		}
		if r.absent[0].Absence == f.Absence {
			return f.refusal()
		}
	}
	return nil
}

func (f *absentField) refusal() error {
	advice := "correct the path, or remove it"
	if f.Meant != nil {
		advice = "use " + extraction(f.Meant)
	}
	return firn.Errorf(firn.ErrInvalid, "%s is always NULL in events of type %.200s, because %s; %s", extraction(f.path), strings.Join(f.types, " or "), f.Why, advice)
}

// extraction writes how a statement reads a field.
func extraction(path []string) string {
	text := "data"
	for i, name := range path {
		if text += "->"; i == len(path)-1 {
			text += ">"
		}
		if strings.Trim(name, "0123456789") != "" {
			name = fmt.Sprintf("'%.64s'", strings.ReplaceAll(name, "'", "''"))
		}
		text += name
	}
	return text
}
