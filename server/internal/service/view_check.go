package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

const (
	viewCheckLasts   = 5 * time.Second
	checkFailuresMax = 10
)

// finishCheck adds to a view's trial build what an erasure would break, and the notes that a plan has too.
// These are about all events if the build was, and otherwise about a sample.
func (s *Service) finishCheck(caller context.Context, source []byte, mayRead func(prefix string) bool, found *firn.ViewCheck) error {
	local := firn.Consistency{Local: true}
	head, _, err := s.Head(caller, local)
	if err != nil {
		return err
	}
	o := dryrun.Options{Head: head, OneNode: true, Workers: 1, Failures: checkFailuresMax, ParseView: ParseView, MayRead: mayRead}
	o.Definitions = func(class firn.DefinitionClass) ([]firn.Definition, error) {
		return s.Definitions(caller, class, firn.Point{}, local)
	}
	ctx, cancel := context.WithTimeout(caller, viewCheckLasts)
	defer cancel()
	view := firn.Definition{Class: firn.ViewDefinition, Name: found.Name, Source: source}
	effects, err := dryrun.Check(ctx, s, dryrun.Change{Next: []firn.Definition{view}, All: found.Complete}, o)
	if err != nil && caller.Err() == nil && ctx.Err() != nil {
		found.Notes = append(found.Notes, fmt.Sprintf("the check of names and of erased events stopped after %s; firn apply --dry-run checks all events", viewCheckLasts))
		return nil
	}
	if err != nil {
		return err
	}
	for _, note := range effects.NotesOn(&view) {
		if !slices.Contains(found.Warnings, note) {
			found.Warnings = append(found.Warnings, note)
		}
	}
	found.Failed += effects.Report.Erasure.Failed
	for _, f := range effects.Report.Erasure.Failures {
		if e := &f.Event; len(found.Failures) < checkFailuresMax {
			found.Failures = append(found.Failures, firn.ViewFailure{Key: f.Row, Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type, Reason: f.Reason()})
		}
	}
	return nil
}
