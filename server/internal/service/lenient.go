package service

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// A definition from before command.VersionCheckedRules keeps its meaning until a deployment moves it,
// or its text changes. See docs/internals/decisions/jq.md.

// rulesOf returns what decides how a stored fold, view or upcaster computes.
func rulesOf(d *engine.Definition) *firn.Definition {
	body := bodyOf(d)
	return body.rules(firn.DefinitionClass(d.Class))
}

func (b *source) rules(class firn.DefinitionClass) *firn.Definition {
	return &firn.Definition{
		Class: class, Source: []byte(b.Source), Numbers: cmp.Or(b.Numbers, firn.BinaryNumbers),
		Lenient: b.Source != "" && !b.Checked, SnapshotsOf: b.SnapshotsOf,
	}
}

// succeeding completes the body of a fold, a view or an upcaster, and returns what the log stores.
func (b *source) succeeding(e *engine.Engine, change *definitionChange) ([]byte, error) {
	versions, err := e.DefinitionVersions(command.Class(change.class), change.name)
	if err != nil && !errors.Is(err, firn.ErrNotFound) {
		return nil, err
	}
	earlier := make([]firn.Definition, len(versions))
	for i := range versions {
		earlier[i] = *rulesOf(&versions[i])
	}
	next := b.rules(change.class)
	dryrun.Succession{BeforeVersion8: e.ClusterVersion() < command.VersionCheckedRules, Moves: change.deployed}.Complete(next, earlier...)
	if next.Lenient {
		if err := checkLenient(next); err != nil {
			return nil, err
		}
	}
	b.Checked, b.SnapshotsOf = !next.Lenient, next.SnapshotsOf
	return json.Marshal(b)
}

// checkLenient refuses a definition that a node of release 0.6 could not read.
func checkLenient(d *firn.Definition) error {
	var programs []*jq.Program
	switch d.Class {
	case firn.FoldDefinition:
		if fold, err := snapshot.ParseStored(d); err == nil {
			programs = fold.Programs()
			for _, constraint := range namecheck.ConstraintsOf(fold) {
				programs = append(programs, constraint.Program)
			}
		}
	case firn.UpcasterDefinition:
		if u, err := upcaster.ParseStored(d); err == nil {
			programs = u.Programs()
		}
	default:
		if view, err := definition.Parse(d.Source, false); err == nil {
			programs = view.OwnPrograms()
		}
	}
	for _, p := range programs {
		if err := p.CheckLenient(); err != nil {
			return err
		}
	}
	return nil
}

// lenientWarnings lists the definitions that wait for the upgrade step.
func (s *Service) lenientWarnings(showNames bool) []string {
	r, err := s.current()
	if err != nil || !showNames || r.Engine.ClusterVersion() < command.VersionCheckedRules {
		return nil
	}
	var names []string
	for _, class := range []command.Class{command.ClassUpcaster, command.ClassFold, command.ClassView} {
		all, _ := r.Engine.Definitions(class)
		for i := range all {
			if !bodyOf(&all[i]).Checked {
				names = append(names, fmt.Sprintf("%s %s", class, all[i].Name))
			}
		}
	}
	if names == nil {
		return nil
	}
	return []string{"these definitions are from before 0.7, and still compute with missing values; run firn apply on their files to move them: " + strings.Join(names, ", ")}
}
