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

// notes names the fields that rules set and the schema lacks, also if no test runs those rules.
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
		for _, name := range slices.Sorted(maps.Keys(namecheck.StateOf(s.fold).Fields)) {
			if declared.Field(name) != nil {
				continue
			}
			note := fmt.Sprintf("%s: fold %s: the schema under state lacks %s, which the fold sets", s.place, s.fold.Name(), jq.FieldSuffix(name))
			if near := spelling.Mistyped(name, names); near != "" {
				notes = append(notes, note+"; did you mean "+jq.FieldSuffix(near)+"?")
			} else if declared.Others.Kind == schematype.Never {
				notes = append(notes, note+"; declare the field, or correct its name")
			}
		}
	}
	return notes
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
