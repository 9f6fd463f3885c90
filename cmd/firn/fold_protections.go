package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/snapshot"
)

// protectingFolds is for warnings, so it returns none if the definitions cannot be read.
func (s *session) protectingFolds() []*snapshot.Declared {
	if s.db == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
	defer cancel()
	all, _ := s.db.Definitions(ctx, firn.FoldDefinition, firn.Point{})
	return deploy.ProtectingFolds(all)
}

// noteUncheckedImport follows a dry run, whose rehearsed appends fail before a fold would see them.
func (s *session) noteUncheckedImport() {
	for _, fold := range s.protectingFolds() {
		fmt.Fprintf(s.err, "firn: the dry run did not check the constraints or permanence of the fold %s, so the import may refuse more events in the category %s\n", fold.Name(), fold.Category())
	}
}

// noteUncheckedErasure warns if the forced plan for a subject reaches streams whose fold has constraints.
func (s *session) noteUncheckedErasure(e *firn.Erasure) {
	if e.Subject == "" {
		return
	}
	for _, fold := range s.protectingFolds() {
		isCovered := func(stream string) bool { return firn.Category(stream) == fold.Category() }
		if fold.Constrained() && !fold.HasOnlyUnique() && slices.ContainsFunc(e.Streams, isCovered) {
			fmt.Fprintf(s.err, "warning: a forced erasure is not checked against the fold %s, which has constraints; if it uses a replaced field, states change permanently, and their streams may refuse appends. To check, do a dry run without --force\n", fold.Name())
		}
	}
}

// withProtections adds fields only for a fold that protects its category, and conserved and unique only for
// one that has either. But all rows of a table have the same columns, so the folds beside it count too.
func (s *session) withProtections(fields []output.Field, d *firn.Definition, beside []*snapshot.Declared) []output.Field {
	fold, names := deploy.ProtectingFold(*d), map[firn.ConstraintType][]string{}
	if isTable := s.print.Format != "json" && s.print.Format != "text"; !isTable {
		beside = nil
	}
	if fold == nil && beside == nil {
		return fields
	}
	for _, c := range fold.AllConstraints() {
		names[c.Type] = append(names[c.Type], c.Name)
	}
	list := func(name string, key firn.ConstraintType) output.Field {
		return output.List(name, append([]string{}, names[key]...))
	}
	fields = append(fields, output.Bool("permanent", fold != nil && fold.Permanent()), list("constraints", ""))
	if spansStreams := fold != nil && fold.SpansStreams(); spansStreams || slices.ContainsFunc(beside, (*snapshot.Declared).SpansStreams) {
		fields = append(fields, list("conserved", firn.ConservedConstraint), list("unique", firn.UniqueConstraint))
	}
	return fields
}
