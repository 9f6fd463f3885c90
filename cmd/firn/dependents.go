package main

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dependents"
)

// watchUsers notes the users before a change. Call the function that it returns once the change is
// made: it says on standard error what depends on the change.
func (s *session) watchUsers() (tell func()) {
	before, err := s.users()
	return func() {
		s.noteDependents(func() ([]string, error) {
			if err != nil {
				return nil, err
			}
			after, err := s.users()
			if err != nil {
				return nil, err
			}
			notes, _, err := dependents.UserNotes(s.ctx, s.db, before, after)
			return notes, err
		})
	}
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

func (s *session) noteUpcasterDependents(name string, source []byte) {
	v := deploy.Previewer{Store: s.db, Options: deploy.Options{NodesDown: s.nodesDown()}}
	s.noteDependents(func() ([]string, error) {
		return v.UpcasterDependents(s.ctx, firn.Definition{Name: name, Source: source})
	})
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
