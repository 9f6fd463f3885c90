package scenario

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/internal/schematype"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// stateSchema is a fold that declares its state.
type stateSchema struct {
	place  string
	fold   *snapshot.Declared
	schema *upcaster.Schema
}

type stateSchemas []stateSchema

func stateSchemasOf(set *deploy.Set) (all stateSchemas) {
	for _, item := range set.Present(deploy.Fold) {
		if fold := item.Fold(); fold.StateSchema() != nil {
			schema, _ := upcaster.NewSchema(fold.StateSchema()) // the set has checked it
			all = append(all, stateSchema{item.Place(), fold, schema})
		}
	}
	return all
}

// misfit returns why a state does not match the schema, or "".
func (s *stateSchema) misfit(state []byte) string {
	err := s.schema.Validate("", state)
	if err == nil {
		return ""
	}
	_, faults, _ := strings.Cut(err.Error(), ": ") // its beginning speaks of an event
	return fmt.Sprintf("does not match the schema under state of the fold %s: %s", s.fold.Name(), faults)
}

// initialResults has a failure for each initial state that does not match. A decision on a new stream gets it.
func (all stateSchemas) initialResults() (failed []Result) {
	for _, s := range all {
		if why := s.misfit(s.fold.Initial()); why != "" {
			failed = append(failed, failedResult("the initial state of "+s.fold.Name(), s.place, "it "+why))
		}
	}
	return failed
}

// notes names the fields and values that rules set and the schema lacks, also if no test runs those rules.
func (all stateSchemas) notes() (notes []string) {
	for _, s := range all {
		declared, err := schematype.Parse(s.fold.StateSchema())
		if err != nil || declared.Kind != schematype.Object {
			continue
		}
		var names []string
		for _, f := range declared.Fields {
			names = append(names, f.Name)
		}
		note := func(lacking, advice string) {
			notes = append(notes, fmt.Sprintf("fold %s: it sets %s, which the schema under state lacks; %s (%s)", s.fold.Name(), lacking, advice, s.place))
		}
		set := namecheck.StateOf(s.fold).Fields
		for _, name := range slices.Sorted(maps.Keys(set)) {
			field := declared.Field(name)
			switch near := spelling.Mistyped(name, names); {
			case field == nil && near != "":
				note(jq.FieldSuffix(name), "did you mean "+jq.FieldSuffix(near)+"?")
			case field == nil && declared.Others.Kind == schematype.Never:
				note(jq.FieldSuffix(name), "correct it, or add it to the schema")
			case field != nil && !set[name].AnyText:
				for _, text := range textsOutside(field.Type, set[name].Texts) {
					note(fmt.Sprintf("%s to %q", jq.FieldSuffix(name), text), "correct it, or add it to the enum")
				}
			}
		}
	}
	return notes
}

// textsOutside returns the texts that the enum of a type lacks.
func textsOutside(t *schematype.Type, texts []string) []string {
	for _, option := range t.Alternatives() {
		if option.Values != nil {
			return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return slices.Contains(option.Values, text) })
		}
	}
	return nil
}

// check returns a failure for each stream, at the first event after which its state does not match.
func (all stateSchemas) check(ctx context.Context, db *server.Embedded, stored []dryrun.Example) (failures []Failure, _ error) {
	places := map[firn.Position]string{}
	for i := range stored {
		places[stored[i].Event.Position] = stored[i].Place
	}
	for _, s := range all {
		states := map[string]snapshot.State{} // nil once a stream's check has ended
		for e, err := range db.Read(ctx, firn.Query{Category: s.fold.Category()}) {
			if err != nil {
				return nil, err
			}
			state, begun := states[e.Stream]
			if !begun {
				if state, err = s.fold.Start(nil); err != nil {
					return nil, err
				}
			}
			states[e.Stream] = nil
			if state == nil || e.Fault != nil || state.Apply(ctx, &e) != nil {
				continue // the stream has no state, which a test may be about
			}
			text, err := state.JSON()
			if err != nil {
				return nil, err
			}
			if why := s.misfit(text); why != "" {
				failures = append(failures, Failure{File: places[e.Position], Message: fmt.Sprintf("the state of %s after %s %s", e.Stream, e.Type, why)})
				continue
			}
			states[e.Stream] = state
		}
	}
	return failures, nil
}
