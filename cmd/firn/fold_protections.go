package main

import (
	"context"
	"errors"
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
		if fold.Constrained() && slices.ContainsFunc(e.Streams, isCovered) {
			fmt.Fprintf(s.err, "warning: a forced erasure is not checked against the fold %s, which has constraints; if it uses a replaced field, states change permanently, and their streams may refuse appends. To check, do a dry run without --force\n", fold.Name())
		}
	}
}

// withProtections adds fields only for a fold that protects its category. But all rows of a table have
// the same columns, so besideProtecting adds them there too.
func (s *session) withProtections(fields []output.Field, d *firn.Definition, besideProtecting bool) []output.Field {
	fold, names := deploy.ProtectingFold(*d), []string{}
	if needsColumns := besideProtecting && s.print.Format != "json" && s.print.Format != "text"; fold == nil && !needsColumns {
		return fields
	}
	if fold != nil {
		for _, c := range fold.Constraints() {
			names = append(names, c.Name)
		}
	}
	return append(fields, output.Bool("permanent", fold != nil && fold.Permanent()), output.List("constraints", names))
}

// errWeakens ends a change that removes protections, if nobody can be asked.
var errWeakens = errors.New("this would weaken the fold's protections, so nothing was changed; add --yes to accept that")
