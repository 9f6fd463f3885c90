package console

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/upcaster"
)

// trial is what a fold, a view or a schema makes of the stored events.
type trial struct {
	Summary        string
	Events, Failed uint64
	Failures       []jsonapi.CheckFailure // the first ones
	Notes          []string
	Plan           *plan // nil: it could not be made
}

// HasObjection reports whether something speaks against saving. Then no verdict is green.
func (e *editor) HasObjection() bool {
	isHarmful := e.Trial != nil && e.Trial.Plan != nil && e.Trial.Plan.Harmful
	return isHarmful || e.Taken != "" || e.Problem != nil
}

// try checks the definition by itself, and then plans it beside the others. It changes nothing.
func (e *editor) try(v *visit) (err error) {
	if err := e.check(v); err != nil {
		return err
	}
	if e.Taken, err = e.takenName(v); err != nil {
		return err
	}
	if e.Trial.Plan, err = e.plan(v); err != nil {
		return err
	}
	if e.Upcaster != nil {
		e.Upcaster.Notes = e.Trial.Plan.withoutRepeats(e.Upcaster.Notes)
	} else {
		e.Trial.Notes = e.Trial.Plan.withoutRepeats(e.Trial.Notes)
	}
	return nil
}

func (e *editor) check(v *visit) error {
	route, request := link("/v1/checks/"+e.Noun(), params{"timeout": workTimeout}), jsonapi.CheckRequest{Source: e.Source}
	switch e.Kind {
	case "upcasters":
		report, err := post[jsonapi.UpcasterCheck](v, route, request)
		if err == nil {
			e.Upcaster, e.Trial = &report, new(trial)
		}
		return err
	case "folds":
		c, err := post[jsonapi.FoldCheck](v, route, request)
		if err == nil {
			summary := fmt.Sprintf("Folded %s of %s", count(c.Events, "event"), count(c.Streams, "stream"))
			e.Trial = &trial{Summary: summary, Events: c.Events, Failed: c.Failed, Failures: c.Failures, Notes: c.Notes}
		}
		return err
	case "views":
		c, err := post[firn.ViewCheck](v, route, request)
		if err == nil {
			e.Trial = viewTrial(&c)
		}
		return err
	}
	t, err := trySchema(v, e.Source)
	e.Trial = t
	return err
}

func viewTrial(c *firn.ViewCheck) *trial {
	t := &trial{Summary: fmt.Sprintf("Made %s from %s", count(c.Rows, "row"), count(c.Events, "event")), Events: c.Events, Failed: c.Failed, Notes: c.Warnings}
	for _, f := range c.Failures {
		t.Failures = append(t.Failures, jsonapi.CheckFailure{Stream: f.Stream, Revision: f.Revision, Position: f.Position, Type: f.Type, Reason: f.Reason})
	}
	t.Notes = append(t.Notes, c.Notes...)
	if !c.Complete {
		t.Notes = append(t.Notes, "the dry run stopped before the last event")
	}
	return t
}

type schemaSource struct {
	Type, Category string
	Version        uint32
	Schema         json.RawMessage
}

func parseSchemaSource(source string) (s schemaSource, err error) {
	const form = `write {"type": …, "version": 1, "category": …, "schema": {…}}`
	decoder := json.NewDecoder(strings.NewReader(source))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&s); err != nil {
		return s, firn.Errorf(firn.ErrInvalid, "the schema cannot be read: %v; %s", err, form)
	}
	if s.Type == "" || s.Version == 0 || s.Schema == nil {
		return s, firn.Errorf(firn.ErrInvalid, "the type, the version or the schema is missing; %s", form)
	}
	return s, nil
}

// trySchema checks the newest stored events. A saved schema checks only new ones,
// but these will probably look the same.
func trySchema(v *visit, source string) (*trial, error) {
	s, err := parseSchemaSource(source)
	if err != nil {
		return nil, err
	}
	schema, err := deploy.CompileSchema(s.Schema)
	if err != nil {
		return nil, err
	}
	if s.Type == upcaster.Undeclared { // only the plan knows which types are declared
		return new(trial), schema.CheckUndeclared(s.Type, uint64(s.Version))
	}
	found, err := v.events(params{"category": s.Category, "type-prefix": s.Type, "raw": true, "backwards": true, "limit": 1000})
	if err != nil {
		return nil, err
	}
	t := new(trial)
	for _, e := range found.Events {
		if e.Type != s.Type || max(e.Schema, 1) != s.Version {
			continue
		}
		t.Events++
		if err := schema.Validate(e.ContentType, e.Data); err != nil {
			if t.Failed++; t.Failed <= eventsPerPage {
				t.Failures = append(t.Failures, jsonapi.CheckFailure{Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type, Reason: err.Error()})
			}
		}
	}
	t.Summary = fmt.Sprintf("Checked %s of this type and version", count(t.Events, "stored event"))
	if found.More {
		t.Notes = []string{"only the newest events were checked"}
	}
	return t, nil
}
