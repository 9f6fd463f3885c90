package main

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/deploy/dependents"
)

// watchDependents notes what is defined before a change. Call the function that it returns once
// the change is made: it says on standard error what depends on the change.
func (s *session) watchDependents(d *definitionChange) (tell func()) {
	find := func() ([]string, error) { return nil, nil }
	var err error
	switch d.class {
	case firn.UpcasterDefinition:
		var change *dependents.UpcasterChange
		change, err = s.upcasterChange(d.name, d.source)
		find = func() ([]string, error) {
			found, err := change.Dependents(s.ctx, s.db)
			return found.Notes(), err
		}
	case firn.UserDefinition, firn.RoleDefinition:
		var before dependents.Users
		before, err = s.users()
		find = func() ([]string, error) {
			after, err := s.users()
			if err != nil {
				return nil, err
			}
			notes, _, err := dependents.UserNotes(s.ctx, s.db, before, after)
			return notes, err
		}
	}
	if err != nil {
		find = func() ([]string, error) { return nil, err }
	}
	return func() { s.noteDependents(find) }
}

// noteDependents prints what find says. Its error does not fail the command, whose change is made.
func (s *session) noteDependents(find func() ([]string, error)) {
	s.print.W.Flush()
	s.patience.Rest() // there may be many schedules
	defer s.patience.Moved()
	notes, err := find()
	s.printNotes(notes)
	if err != nil {
		fmt.Fprintf(s.err, "firn: could not find all schedules and groups that this affects: %v\n", err)
	}
}

func (s *session) printNotes(notes []string) {
	for _, note := range notes {
		fmt.Fprintln(s.err, "firn:", escape.Line(note))
	}
}

func (s *session) users() (dependents.Users, error) {
	users, err := s.db.Definitions(s.ctx, firn.UserDefinition, firn.Point{})
	if err != nil || len(users) == 0 {
		return nil, err
	}
	roles, err := s.db.Definitions(s.ctx, firn.RoleDefinition, firn.Point{})
	if err != nil {
		return nil, err
	}
	return dependents.UsersOf(users, roles)
}

func (s *session) upcasterChange(name string, source []byte) (*dependents.UpcasterChange, error) {
	inForce, err := s.db.Definitions(s.ctx, firn.UpcasterDefinition, firn.Point{})
	if err != nil {
		return nil, err
	}
	return &dependents.UpcasterChange{InForce: inForce, Next: []firn.Definition{{Name: name, Source: source}}, NodesDown: s.nodesDown()}, nil
}

func (s *session) nodesDown() (ids []string) {
	status, _ := s.db.Status(s.ctx, "") // without it, no node is named
	for _, n := range status.Nodes {
		if !n.Up {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
