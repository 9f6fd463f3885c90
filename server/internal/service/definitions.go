package service

import (
	"context"
	"encoding/json"
	"slices"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/security"
)

// source is the form of a definition's text in the log, where bodies are JSON.
type source struct {
	Source  string       `json:"source"`
	Rebuild string       `json:"rebuild,omitempty"` // of a view: the id of the last request to rebuild it
	Numbers firn.Numbers `json:"numbers,omitempty"` // "": a binary fold or upcaster, or an inherited view

	// See [firn.Definition]. Both exist since command.VersionCheckedRules.
	Checked     bool   `json:"checked,omitempty"` // it is not lenient
	SnapshotsOf string `json:"snapshots_of,omitempty"`

	command.Protection // of a fold
}

// bodyOf returns what a definition stores. If that is damaged the source is empty, which its parser
// then reports.
func bodyOf(d *engine.Definition) (body source) {
	_ = json.Unmarshal(d.Body, &body)
	return body
}

// definitionChange says which definition is to change.
type definitionChange struct {
	id     firn.ID
	class  firn.DefinitionClass
	name   string
	expect firn.Expectation
	firn.DefineOptions

	rebuild  bool      // of a view
	deployed bool      // it is a part of a deployment
	gate     *planGate // nil: it needs no plan
}

func (c *definitionChange) checkText(text []byte) error {
	if utf8.Valid(text) {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "the definition of the %s %.140q is not UTF-8; save it as UTF-8 and define it again", c.class, c.name)
}

// author is who changes definitions.
type author struct {
	name    string
	account *security.Account // nil: a caller in this process
}

func (a author) mayRead(stream string) bool {
	return a.account == nil || a.account.Covers(firn.RightRead, stream)
}

// withID adds the id by which a change can be repeated to an ErrUnknown.
func withID(err error, id firn.ID) error {
	if e := asError(err); e != nil && e.Kind == firn.ErrUnknown {
		known := *e
		known.IDs = []firn.ID{id}
		return &known
	}
	return err
}

// Define is [firn.Definitions].Define for an actor. The event that records the
// definition gets the id. A retry with the same id changes nothing more.
func (s *Service) Define(ctx context.Context, actor string, id firn.ID, class firn.DefinitionClass, name string, text []byte, expect firn.Expectation) (firn.Definition, error) {
	change := definitionChange{id: id, class: class, name: name, expect: expect}
	change.Force = class == firn.UserDefinition || class == firn.RoleDefinition // a caller in this process has no other way to insist on a prefix
	return s.defineAuthorized(ctx, change, func() (author, []byte, error) { return author{name: actor}, text, nil })
}

// defineAuthorized gets the author and the text from authorize, once all earlier definitions are
// applied. So of two callers who add the first user, the second finds the store closed.
func (s *Service) defineAuthorized(ctx context.Context, change definitionChange, authorize func() (author, []byte, error)) (firn.Definition, error) {
	none, id, class, name := firn.Definition{}, change.id, change.class, change.name
	if err := checkClass(class); err != nil {
		return none, err
	}
	if id.IsZero() {
		return none, firn.Errorf(firn.ErrInvalid, "a change to the %s %.140q requires an id", class, name)
	}
	if change.Numbers != "" && !hasNumbers(class) {
		return none, firn.Errorf(firn.ErrInvalid, "the numbers option applies only to folds and upcasters; omit it for the %s %.140q", class, name)
	}
	// One at a time, so that each definition is compared with the previous ones.
	if err := s.defining.lock(ctx); err != nil {
		return none, err
	}
	defer s.defining.unlock()
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return none, err
	}
	author, text, err := authorize()
	if err != nil {
		return none, err
	}
	if err := change.checkText(text); err != nil {
		return none, err
	}
	item := &command.Define{Actor: []byte(author.name), ID: id, Class: command.Class(class), Name: []byte(name), Expect: change.expectation(r.Engine)}
	switch class {
	case firn.UserDefinition, firn.RoleDefinition:
		text, err = changeAccess(ctx, s, r, item, text, change.Force)
	default:
		if item.Body, err = s.definer.nextBody(ctx, r, &change, text); err != nil {
			return none, err
		}
		if made, _ := sources(r.Engine, change.gate.madeBefore(ctx, r.Engine, item)); len(made) > 0 {
			return made[0], nil
		}
		if err = s.definer.checkTogether(ctx, r.Engine, author, change.Force, *item); err == nil && change.gate != nil {
			err = change.gate.check(r.Engine, &change, item.Body)
		}
		if err == nil && !change.Weaken {
			err = checkWeakening(r.Engine, firn.Definition{Class: class, Name: name, Source: text})
		}
	}
	if err != nil {
		return none, err
	}
	result, err := s.proposeSearched(ctx, item)
	if s.discardedViewsFor(ctx, r.Engine, item, err) {
		result, err = s.proposeSearched(ctx, item)
	}
	if change.wasOvertaken(r.Engine, item, err) {
		return none, firn.Errorf(firn.ErrUnavailable, "the %s %s changed while its new text was being checked; nothing was applied, try again", class, name)
	}
	if err != nil {
		return none, withID(author.hideStream(err), id)
	}
	stored := &engine.Definition{
		Class: item.Class, Name: name, Body: item.Body, Version: result.Version,
		Position: result.Appended.Position, Time: result.Appended.Time, Actor: author.name,
	}
	return shownDefinition(r.Engine, stored, text), nil
}

func shownDefinition(e *engine.Engine, d *engine.Definition, text []byte) firn.Definition {
	shown := firn.Definition{
		Class: firn.DefinitionClass(d.Class), Name: d.Name, Version: d.Version,
		Position: d.Position, Time: d.Time, Actor: d.Actor, Source: text, Numbers: shownNumbers(e, d), Applied: d.Applied,
	}
	if shown.Numbers != "" {
		rules := rulesOf(d)
		shown.Lenient, shown.SnapshotsOf = rules.Lenient, rules.SnapshotsOf
	}
	return shown
}

// Definitions is [firn.Definitions.Definitions].
func (s *Service) Definitions(ctx context.Context, class firn.DefinitionClass, at firn.Point, c firn.Consistency) ([]firn.Definition, error) {
	if err := checkClass(class); err != nil && class != firn.TagsDefinition {
		return nil, err
	}
	r, err := s.consistent(ctx, c)
	if err != nil {
		return nil, err
	}
	if at.IsZero() {
		found, _ := r.Engine.Definitions(command.Class(class))
		if class == firn.TagsDefinition {
			found = slices.DeleteFunc(slices.Clone(found), r.Engine.TagRules().Outdates)
		}
		return sources(r.Engine, found)
	}
	position, _, err := r.Engine.Resolve(at, s.options.Now())
	if err != nil {
		return nil, err
	}
	found, err := r.Engine.DefinitionsAt(command.Class(class), position)
	if err != nil {
		return nil, err
	}
	return sources(r.Engine, found)
}

// DefinitionVersions is [firn.Definitions.DefinitionVersions].
func (s *Service) DefinitionVersions(ctx context.Context, class firn.DefinitionClass, name string, c firn.Consistency) ([]firn.Definition, error) {
	if err := checkClass(class); err != nil && class != firn.GroupDefinition {
		return nil, err
	}
	r, err := s.consistent(ctx, c)
	if err != nil {
		return nil, err
	}
	found, err := r.Engine.DefinitionVersions(command.Class(class), name)
	if err != nil {
		return nil, err
	}
	return sources(r.Engine, found)
}

func checkClass(class firn.DefinitionClass) error {
	switch class {
	case firn.FoldDefinition, firn.UpcasterDefinition, firn.SchemaDefinition, firn.UserDefinition, firn.RoleDefinition, firn.ViewDefinition:
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "unknown definition class %d; use %d (fold), %d (upcaster), %d (schema), %d (user), %d (role) or %d (view)",
		class, firn.FoldDefinition, firn.UpcasterDefinition, firn.SchemaDefinition, firn.UserDefinition, firn.RoleDefinition, firn.ViewDefinition)
}

func sources(e *engine.Engine, found []engine.Definition) ([]firn.Definition, error) {
	list := make([]firn.Definition, len(found))
	for i := range found {
		d := &found[i]
		text, err := sourceOf(d)
		if err != nil {
			return nil, err
		}
		list[i] = shownDefinition(e, d, text)
	}
	return list, nil
}

// sourceOf returns the text of a definition; nil if this version ended it.
func sourceOf(d *engine.Definition) ([]byte, error) {
	if len(d.Body) == 0 {
		return nil, nil
	}
	if d.Class == command.ClassRole || d.Class == command.ClassTags || d.Class == command.ClassGroup {
		return d.Body, nil
	}
	if d.Class == command.ClassUser {
		u, err := security.ParseUser(d.Name, d.Body)
		if err != nil {
			return nil, err
		}
		return firn.UserSource(u.Shown()), nil
	}
	var body source
	if err := json.Unmarshal(d.Body, &body); err != nil || body.Source == "" {
		return nil, firn.Errorf(firn.ErrDamaged, "version %d of the %s %s is corrupt; restore this node from another replica or a backup", d.Version, d.Class, d.Name)
	}
	return []byte(body.Source), nil
}
